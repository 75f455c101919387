package history

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// Command is one line of the output of "holdfast wal dump". A log entry holds one or more commands.
type Command struct {
	Index       uint64 `json:"index"`
	Term        uint64 `json:"term"`
	ClusterTime int64  `json:"t,omitempty"` // ms since the Unix epoch; 0 in Raft's own entries
	Kind        string `json:"kind"`
	Queue       string `json:"queue,omitempty"`
	Topic       string `json:"topic,omitempty"`
	Result      string `json:"result,omitempty"` // "" if the dump cannot determine the result
}

// ReadLog reads the output of "holdfast wal dump".
func ReadLog(r io.Reader) ([]Command, error) {
	var log []Command
	for lines := json.NewDecoder(r); ; {
		var c Command
		err := lines.Decode(&c)
		if errors.Is(err, io.EOF) {
			return log, nil
		}
		if err != nil {
			return nil, fmt.Errorf("read line %d of the dumped log: %w", len(log)+1, err)
		}
		log = append(log, c)
	}
}
