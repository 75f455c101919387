package console

import (
	"fmt"
	"net/http"
	"time"

	"holdfast.internal/httpapi/admin"
)

// clusterData is the template data for cluster.html.
type clusterData struct {
	admin.Cluster
	Findings   []findingRow
	Settings   map[string]string
	Overrides  map[string]string // effective values that differ from the configured ones, by setting name
	NoSettings string            // why the settings cannot be shown
	Admin      string            // address of the admin port, for the CLI commands on the page

	nowMS int64
	cells map[string]string
}

func clusterPage(v *request) error {
	c := &clusterData{Admin: v.adminArgument(), nowMS: v.session.NowMS}
	if err := v.get("/cluster", &c.Cluster); err != nil {
		return err
	}
	c.Findings = v.findingRows(c.Cluster.Findings)
	err := v.may(http.MethodGet, "/settings") // check first, because a denied call would be audit-logged
	if err == nil {
		err = v.get("/settings", &c.Settings)
	}
	if err != nil {
		c.NoSettings = err.Error()
	}
	c.Overrides = admin.SettingOverrides(c.Settings)
	values := c.live()
	c.cells = values.Cells
	return v.render(view{
		Template: "cluster.html", Title: "Cluster", Section: "cluster", Data: c, Every: overviewEvery, Live: func() live { return values },
	})
}

// Cell returns the live (polled) value with the given key.
func (c *clusterData) Cell(key ...string) liveCell { return cellOf(c.cells, key...) }

// DaysLeft returns the number of whole days, in cluster time, until a certificate expires.
func (c *clusterData) DaysLeft(of admin.Certificate) int {
	return int(of.NotAfter.Sub(utc(c.nowMS)) / (24 * time.Hour))
}

// StateKey returns a key that changes whenever the page's static text would, so that polling detects the change.
func (c *clusterData) StateKey() string {
	state := []any{c.Restart, c.Self.Leader, c.Self.Format.Current}
	for _, m := range c.Members {
		state = append(state, m.Name, m.Up, m.Ready, m.Version, m.Standby)
		if s := m.Status; s != nil {
			state = append(state, s.Role, s.Reasons, s.SendsHeld, s.NearLimit, s.Disk.State, s.Certificates,
				s.Backup != nil && s.Backup.Error != "", s.Audit != nil && s.Audit.Error != "")
		}
	}
	for _, f := range c.Findings {
		state = append(state, f.Kind, f.Subject)
	}
	return fmt.Sprint(state)
}

func (c *clusterData) live() live {
	l := live{Cells: map[string]string{"term": number(c.Self.Term)}, Rows: []string{c.StateKey()}}
	for _, m := range c.Members {
		l.set(m.Name, map[string]string{
			"applied": number(m.Applied), "lag": number(m.LagEntries), "silence": age(m.LastContactMS), "clock": fmt.Sprintf("%+d ms", m.ClockOffsetMS),
		})
		if m.Standby {
			l.set(m.Name, map[string]string{"standby-lag": age(m.StandbyLagMS + 999)}) // rounded up, because it is an upper bound
		}
		s := m.Status
		if s == nil {
			continue
		}
		var logBytes int64
		for _, g := range s.Groups {
			logBytes += g.LogBytes
		}
		resident := "unknown"
		if s.Memory.RSSBytes > 0 {
			resident = size(s.Memory.RSSBytes)
		}
		l.set(m.Name, map[string]string{
			"uptime": age(s.UptimeMS), "free": size(s.Disk.FreeBytes), "log": size(logBytes), "bodies": size(s.Disk.SegmentBytes),
			"heap": size(s.Memory.HeapBytes), "rss": resident,
			"p50": rate(float64(s.Disk.FsyncP50US) / 1000), "p99": rate(float64(s.Disk.FsyncP99US) / 1000),
		})
		if s.Backup != nil {
			l.set(m.Name, map[string]string{"backup": age(s.Backup.AgeMS)})
		}
	}
	return l
}
