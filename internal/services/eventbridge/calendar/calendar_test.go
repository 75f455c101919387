package calendar

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
)

func mustParse(t *testing.T, expression, zone string) Schedule {
	t.Helper()
	s, err := Parse(Scheduler, expression, zone)
	if err != nil {
		t.Fatalf("%s: %v", expression, err)
	}
	return s
}

func utc(t *testing.T, text string) time.Time {
	t.Helper()
	parsed, err := time.Parse("2006-01-02T15:04", text)
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}

func TestOccurrences(t *testing.T) {
	for _, c := range []struct{ expression, zone, from, want string }{ // all times in UTC
		{"at(2030-07-01T12:00:00)", "Asia/Kolkata", "2027-01-01T00:00", "2030-07-01T06:30 end"},
		{"at(2020-01-01T00:00:00)", "", "2027-01-01T00:00", "2020-01-01T00:00 end"},
		{"at(2027-03-28T02:30:00)", "Europe/Berlin", "2027-01-01T00:00", "2027-03-28T01:30 end"},
		{"at(2027-10-31T02:30:00)", "Europe/Berlin", "2027-01-01T00:00", "2027-10-31T00:30 end"},
		{"rate(90 minutes)", "", "2027-01-01T00:07", "2027-01-01T00:07 2027-01-01T01:37 2027-01-01T03:07"},
		{"rate(1 days)", "Europe/Berlin", "2027-03-27T12:00", "2027-03-27T12:00 2027-03-28T12:00"},
		{"cron(30 2 * * ? *)", "Europe/Berlin", "2027-03-27T00:00", "2027-03-27T01:30 2027-03-29T00:30"},
		{"cron(30 2 * * ? *)", "Europe/Berlin", "2027-10-30T00:00", "2027-10-30T00:30 2027-10-31T00:30 2027-11-01T01:30"},
		{"cron(30 2 * * ? *)", "Europe/Berlin", "2027-10-31T01:00", "2027-11-01T01:30"},
		{"cron(15 2 * * ? *)", "Australia/Lord_Howe", "2027-10-01T00:00", "2027-10-01T15:45 2027-10-03T15:15"},
		{"cron(0 12 * * ? *)", "Pacific/Apia", "2011-12-29T00:00", "2011-12-29T22:00 2011-12-30T22:00 2011-12-31T22:00"},
		{"cron(0 12 30 12 ? 2011)", "Pacific/Apia", "2011-01-01T00:00", "end"},
		{"cron(0 0 ? * 1 *)", "", "2027-01-01T00:00", "2027-01-03T00:00 2027-01-10T00:00"},
		{"cron(0 0 ? * fri-mon *)", "", "2027-01-03T00:00", "2027-01-03T00:00 2027-01-04T00:00 2027-01-08T00:00"},
		{"cron(0 22-2/2 1 * ? *)", "", "2027-01-01T00:00", "2027-01-01T00:00 2027-01-01T02:00 2027-01-01T22:00 2027-02-01T00:00"},
		{"cron(0 0 L * ? *)", "", "2028-02-01T00:00", "2028-02-29T00:00 2028-03-31T00:00"},
		{"cron(0 0 L-2 * ? *)", "", "2027-02-01T00:00", "2027-02-26T00:00 2027-03-29T00:00"},
		{"cron(0 0 LW * ? *)", "", "2027-01-01T00:00", "2027-01-29T00:00 2027-02-26T00:00 2027-03-31T00:00"},
		{"cron(0 0 1W * ? *)", "", "2027-04-02T00:00", "2027-05-03T00:00 2027-06-01T00:00"},
		{"cron(0 0 31W * ? *)", "", "2027-04-01T00:00", "2027-05-31T00:00 2027-07-30T00:00"},
		{"cron(0 0 ? * L *)", "", "2027-01-01T00:00", "2027-01-02T00:00 2027-01-09T00:00"},
		{"cron(0 0 ? * 6L *)", "", "2027-01-01T00:00", "2027-01-29T00:00 2027-02-26T00:00"},
		{"cron(0 0 ? FEB MON#5 *)", "", "2027-01-01T00:00", "2044-02-29T00:00 2072-02-29T00:00 2112-02-29T00:00"},
		{"cron(0 0 30 2 ? *)", "", "2027-01-01T00:00", "end"},
		{"cron(59 23 31 12 ? 2198/1)", "", "2027-01-01T00:00", "2198-12-31T23:59 2199-12-31T23:59 end"},
		{"cron(15 10 ? * 6L 2002-2005)", "", "2027-01-01T00:00", "end"},
	} {
		s, from := mustParse(t, c.expression, c.zone), utc(t, c.from)
		var got []string
		for next, ok := s.Next(from); len(got) < len(strings.Fields(c.want)); next, ok = s.After(from, next) {
			if !ok {
				got = append(got, "end")
				break
			}
			got = append(got, next.UTC().Format("2006-01-02T15:04"))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s in %q from %s: got %s, want %s", c.expression, c.zone, c.from, got, c.want)
		}
	}
}

// The spellings come from recordings of PutRule and CreateSchedule.
func TestUndocumentedSpellingsNeedStateVersion6(t *testing.T) {
	from := utc(t, "2027-01-01T00:01")
	occurrences := func(s Schedule) (list []time.Time) {
		for next, ok := s.Next(from); ok && len(list) < 200; next, ok = s.After(from, next) {
			list = append(list, next)
		}
		return list
	}
	const never = "cron(0 0 1 1 ? 1970)"
	for _, c := range []struct {
		dialect      Dialect
		given, plain string
	}{
		{Rule, "cron(5, 0, 1, *, ?, *)", "cron(5 0 1 * ? *)"},
		{Rule, "cron(0/5, 9-18, ?, *, MON-FRI, *)", "cron(0/5 9-18 ? * MON-FRI *)"},
		{Rule, "cron(,0,,30 0 L, * ? *,)", "cron(0,30 0 L * ? *)"},
		{Rule, "cron(0/0 * * * ? *)", "cron(0 * * * ? *)"},
		{Rule, "cron(7/0 1/0 ? * MON/0 *)", "cron(7 1 ? * MON *)"},
		{Rule, "cron(0/61 * * * ? *)", "cron(0/60 * * * ? *)"},
		{Rule, "cron(*/120 0/48 * * ? *)", "cron(0 0 * * ? *)"},
		{Rule, "cron(0 0 1 1 ? 2200)", never},
		{Rule, "cron(0 0 1 1 ? 9999/2)", never},
		{Rule, "cron(0 0 1 1 ? 2030-9999)", "cron(0 0 1 1 ? 2030/1)"},
		{Scheduler, "cron(0 12 * * ?)", "cron(0 12 * * ? *)"},
		{Scheduler, "cron(0 12 ? * MON)", "cron(0 12 ? * MON *)"},
		{Scheduler, "CRON(0 12 * * ? *)", "cron(0 12 * * ? *)"},
		{Scheduler, "Rate(5 minutes)", "rate(5 minutes)"},
		{Scheduler, "rate(1 Day)", "rate(1 day)"},
		{Scheduler, "rate(1minutes)", "rate(1 minutes)"},
		{Scheduler, "AT(2030-01-01T00:00:00)", "at(2030-01-01T00:00:00)"},
		{Scheduler, "at(2030-01-01T09:30)", "at(2030-01-01T09:30:00)"},
		{Scheduler, "at(2030-02-28T24:00:00)", "at(2030-03-01T00:00:00)"},
	} {
		given, err := Parse(c.dialect, c.given, "")
		plain := mustParse(t, c.plain, "")
		if err != nil || given.Since() != 6 || plain.Since() != 0 || !slices.EqualFunc(occurrences(given), occurrences(plain), time.Time.Equal) {
			t.Errorf("%s: got %v and the versions %d and %d, want the occurrences of %s", c.given, err, given.Since(), plain.Since(), c.plain)
		}
	}
}

func TestRateKeepsItsRhythm(t *testing.T) {
	s, first, now := mustParse(t, "rate(7 minutes)", ""), utc(t, "2027-01-01T00:00"), utc(t, "2027-01-01T01:00")
	if next, _ := s.After(first, now); !next.Equal(utc(t, "2027-01-01T01:03")) || s.Count(first, now) != 8 {
		t.Errorf("got %v after %d occurrences, want 01:03 after 8", next, s.Count(first, now))
	}
}

func TestCountCoversACentury(t *testing.T) {
	first, last := utc(t, "2000-01-01T00:00"), utc(t, "2100-01-01T00:00")
	minutes := uint64(last.Sub(first) / time.Minute)
	for zone, want := range map[string]uint64{"UTC": minutes, "Europe/Berlin": minutes - 100*60} { // the hour that repeats each autumn counts only once
		if got := mustParse(t, "cron(* * * * ? *)", zone).Count(first, last); got != want {
			t.Errorf("%s: got %d, want %d", zone, got, want)
		}
	}
}

func TestInvalidExpressionsAreRejected(t *testing.T) {
	reject := func(d Dialect, expressions ...string) {
		for _, expression := range expressions {
			if _, err := Parse(d, expression, ""); !errors.Is(err, ErrExpression) {
				t.Errorf("dialect %d, %q: got %v, want %v", d, expression, err, ErrExpression)
			}
		}
	}
	reject(Rule, "at(2030-01-01T00:00:00)", "rate(1 hours)", "rate(2 day)",
		"rate(5 DAYS)", "rate(5days)", "Rate(5 days)", "cron(0 0 * * ?)")
	reject(Scheduler, "", "every(day)", " rate(5 minutes)", "rate(5 minutes)\n",
		"at(2030-02-30T00:00:00)", "at(2030-01-01T00:00:00Z)", "at(2030-01-01T00:00:00.5)", "at(2030-01-01T1:00:00)",
		"at(2030-01-01T24:30:00)", "at(2030-01-01t00:00)", "EVERY",
		"rate()", "rate(5)", "rate(0 days)", "rate(-1 days)", "rate(5 seconds)", "rate( 5 days )", "rate(999999 days)")
	for _, fields := range []string{
		"", "0 0 * * *", "0 0 0 * * ? *", "0 0 * * * *", "0 0 ? * ? *", "0 0 1 * MON *", "? 0 * * ? *", "60 0 * * ? *", "0 24 * * ? *",
		"0 0 0 * ? *", "0 0 32 * ? *", "0 0 * 13 ? *", "0 0 ? * 0 *", "0 0 ? * 8 *", "0 0 * * ? 1969", "0 0 * * ? 10000", "0 0 * * ? 2030-2029",
		"*/0 0 * * ? *", "1-5/0 0 * * ? *", "0/x 0 * * ? *", ", 0 * * ? *", "0, 30 12 * * ? *", "1-2-3 0 * * ? *", "+1 0 * * ? *", "0 0 W * ? *", "0 0 1,2W * ? *", "0 0 1,L * ? *", "0 0 L-31 * ? *",
		"0 0 ? * 2#6 *", "0 0 ? * 2#1,3#2 *", "0 0 ? * 1-2L *", "0 0 ? * JAN *",
	} {
		reject(Scheduler, "cron("+fields+")")
	}
}

func TestOnlyIANAZonesAreAccepted(t *testing.T) {
	for _, zone := range []string{"UTC", "Etc/GMT+5", "America/Argentina/Buenos_Aires", "America/Port-au-Prince", "EST5EDT"} {
		mustParse(t, "rate(1 day)", zone)
	}
	for _, zone := range []string{"Local", "localtime", "posix/UTC", "Europe//Berlin", "Europe", "Mars/Olympus", "+02:00"} {
		if _, err := Parse(Scheduler, "rate(1 day)", zone); !errors.Is(err, ErrZone) {
			t.Errorf("%q: got %v, want %v", zone, err, ErrZone)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, seed := range []string{"at(2030-01-01T00:00:00)", "rate(5 days)", "cron(1,5-9/2 22-2 L-3W JAN/2 ? 2030-2040)", "cron(* * ? * 6#5 *)"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, expression string) {
		s, err := Parse(Scheduler, expression, "America/Santiago")
		if err != nil {
			return
		}
		first, ok := s.Next(utc(t, "2027-01-01T00:00"))
		if second, more := s.After(first, first); ok && more && s.Count(first, second) != 1 {
			t.Errorf("got %d occurrences after %v up to the next, %v", s.Count(first, second), first, second)
		}
	})
}
