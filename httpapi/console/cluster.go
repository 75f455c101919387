package console

import (
	"fmt"
	"net/http"
	"time"

	"holdfast.internal/httpapi/admin"
)

// clusterData is the dot of cluster.html.
type clusterData struct {
	admin.Cluster
	Findings   []findingRow
	Settings   map[string]string
	Overrides  map[string]string // by setting: its effective value, where that differs
	NoSettings string            // why they are not shown
	Admin      string            // the address of the port, for commands

	nowMS int64
	cells map[string]string
}

func clusterPage(v *request) error {
	c := &clusterData{Admin: v.adminArgument(), nowMS: v.session.NowMS}
	if err := v.get("/cluster", &c.Cluster); err != nil {
		return err
	}
	c.Findings = v.findingRows(c.Cluster.Findings)
	err := v.may(http.MethodGet, "/settings") // a denial would go to the audit log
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

// Cell is a live value by the parts of its key.
func (c *clusterData) Cell(key ...string) liveCell { return cellOf(c.cells, key...) }

// DaysLeft counts whole ones, by cluster time.
func (c *clusterData) DaysLeft(of admin.Certificate) int {
	return int(of.NotAfter.Sub(utc(c.nowMS)) / (24 * time.Hour))
}

// StateKey changes with all that the page tells in words and not as a live number.
func (c *clusterData) StateKey() string {
	state := []any{c.Restart, c.Self.Leader, c.Self.Format.Current}
	for _, m := range c.Members {
		state = append(state, m.Name, m.Up, m.Ready, m.Version)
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
