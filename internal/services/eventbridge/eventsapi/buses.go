package eventsapi

import (
	"cmp"
	"strings"
	"time"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/targetapi"
	"holdfast.internal/pure/clustertime"
)

const maxKMSKey = 2048

var kmsKeyPattern = awsshape.MustPattern(`^[a-zA-Z0-9_\-/:]*$`)

func readBusConfig(in input) events.BusConfig {
	log, _ := in.Structure("LogConfig")
	return events.BusConfig{
		Description:   in.Text("Description", 0, maxDescription),
		KMSKey:        in.Matching("KmsKeyIdentifier", 0, maxKMSKey, kmsKeyPattern),
		DeadLetterARN: readDeadLetterARN(in.Input),
		LogDetail:     log.Enum("IncludeDetail", "NONE", "FULL"),
		LogLevel:      log.Enum("Level", "OFF", "ERROR", "INFO", "TRACE"),
	}
}

func writeBusConfig(out awsshape.Output, c events.BusConfig) {
	out.OptionalText("Description", c.Description)
	out.OptionalText("KmsKeyIdentifier", c.KMSKey)
	writeDeadLetterARN(out, c.DeadLetterARN)
	if c.LogDetail != "" || c.LogLevel != "" {
		out.Structure("LogConfig", func() {
			out.OptionalText("IncludeDetail", c.LogDetail)
			out.OptionalText("Level", c.LogLevel)
		})
	}
}

func readDeadLetterARN(in awsshape.Input) string {
	config, _ := in.Structure("DeadLetterConfig")
	return config.Text("Arn", 1, maxARN)
}

func writeDeadLetterARN(out awsshape.Output, arn string) {
	if arn != "" {
		out.Structure("DeadLetterConfig", func() { out.Text("Arn", arn) })
	}
}

func writeBusName(r *awsapi.Request, key events.BusKey) {
	r.Out.Text("Name", key.Name)
	r.Out.Text("Arn", key.ARN(r.Settings.ARNs()))
}

func writeBusTimes(out awsshape.Output, b events.Bus) {
	write := func(name string, t clustertime.Time) {
		if t != 0 {
			out.Time(name, time.UnixMilli(int64(t)))
		}
	}
	write("CreationTime", b.Created)
	write("LastModifiedTime", b.Modified)
}

func readCreateBus(in input) (events.CreateBus, error) {
	c := events.CreateBus{Config: readBusConfig(in), Tags: in.Tags()}
	s, err := in.subject()
	switch c.BusKey = s.Bus; {
	case err != nil:
		return c, err
	case in.Has("EventSourceName"):
		return c, targetapi.Unsupported("EventSourceName", "")
	case strings.HasPrefix(c.Name, "aws."):
		return c, validationError("EventBus name starting with 'aws.' is not valid.")
	case strings.Contains(c.Name, "/"):
		return c, validationError("Event bus name must not contain '/'.")
	}
	return c, awsshape.CheckTags(c.Tags, errValidation)
}

func createEventBus(r *awsapi.Request) error {
	c, err := readCreateBus(inputOf(r))
	if err != nil {
		return err
	}
	if _, err := awsapi.Do[any](r, c); err != nil {
		return err
	}
	r.Out.Text("EventBusArn", c.ARN(r.Settings.ARNs()))
	writeBusConfig(awsshape.Write(r), c.Config)
	return nil
}

func describeEventBus(r *awsapi.Request) error {
	s, err := inputOf(r).subject()
	if err != nil {
		return err
	}
	b, err := awsapi.Do[events.Bus](r, events.GetBus{BusKey: s.Bus})
	if err != nil {
		return err
	}
	writeBusName(r, b.BusKey)
	writeBusConfig(awsshape.Write(r), b.BusConfig)
	writeBusTimes(awsshape.Write(r), b)
	return nil
}

// updateEventBus leaves omitted members unchanged, except for the KMS key: in AWS, omitting it selects the default key.
func updateEventBus(r *awsapi.Request) error {
	in := inputOf(r)
	config := readBusConfig(in)
	s, err := in.subject()
	if err != nil {
		return err
	}
	b, err := awsapi.Do[events.Bus](r, events.UpdateBus{
		BusKey: s.Bus, Config: config,
		KeepDescription: !in.Has("Description"), KeepDeadLetter: !in.Has("DeadLetterConfig"), KeepLog: !in.Has("LogConfig"),
	})
	if err != nil {
		return err
	}
	writeBusName(r, b.BusKey)
	writeBusConfig(awsshape.Write(r), b.BusConfig)
	return nil
}

func deleteEventBus(r *awsapi.Request) error {
	s, err := inputOf(r).subject()
	if err == nil {
		_, err = awsapi.Do[any](r, events.DeleteBus{BusKey: s.Bus})
	}
	return err
}

func listEventBuses(r *awsapi.Request) error {
	in := inputOf(r)
	wanted, err := in.page(in.Matching("NamePrefix", 1, maxBusName, busNamePattern))
	if err := cmp.Or(in.Err(), err); err != nil {
		return err
	}
	page, err := awsapi.Do[events.BusPage](r, events.ListBuses{Account: in.account, Range: wanted})
	if err != nil {
		return err
	}
	out := awsshape.Write(r)
	awsshape.WriteList(out, "EventBuses", page.Buses, func(b events.Bus) {
		writeBusName(r, b.BusKey)
		out.OptionalText("Description", b.Description)
		writeBusTimes(out, b)
	})
	if page.More {
		writeNextToken(r, page.Buses[len(page.Buses)-1].Name)
	}
	return nil
}
