package clustercmd

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/sys/unix"
)

const (
	defaultWidth   = 80 // table width when the output is not a terminal
	columnGap      = 2
	minColumnWidth = 16
)

// outputWidth returns the number of columns that a table may use: $COLUMNS if set, else the width of the terminal.
func outputWidth(w io.Writer) int {
	if columns, err := strconv.Atoi(os.Getenv("COLUMNS")); err == nil && columns > 0 {
		return columns
	}
	if file, ok := w.(*os.File); ok {
		if size, err := unix.IoctlGetWinsize(int(file.Fd()), unix.TIOCGWINSZ); err == nil && size.Col > 0 {
			return int(size.Col)
		}
	}
	return defaultWidth
}

// tableRow is a label and one cell for each node.
type tableRow struct {
	label string
	cells []string
}

// fitTable lays out rows within width columns. Nodes that do not fit side by side get a further table.
func fitTable(rows []tableRow, width int) string {
	labelWidth := 0
	for _, row := range rows {
		labelWidth = max(labelWidth, len(row.label))
	}
	nodes, perTable := len(rows[0].cells), max(1, (width-labelWidth)/(minColumnWidth+columnGap))
	var tables []string
	for from := 0; from < nodes; from += perTable {
		part := make([]tableRow, len(rows))
		for i, row := range rows {
			part[i] = tableRow{row.label, row.cells[from:min(from+perTable, nodes)]}
		}
		tables = append(tables, layOutTable(part, labelWidth, width-labelWidth))
	}
	return strings.Join(tables, "\n")
}

// layOutTable shares the available width among the nodes. A value that is too wide for its column
// wraps, or spans the columns if all nodes report it.
func layOutTable(rows []tableRow, labelWidth, available int) string {
	nodes, columnWidth := len(rows[0].cells), 0
	for _, row := range rows {
		for _, cell := range row.cells {
			columnWidth = max(columnWidth, utf8.RuneCountInString(cell))
		}
	}
	columnWidth = min(columnWidth, max(minColumnWidth, available/nodes-columnGap))
	var table strings.Builder
	for _, row := range rows {
		cells, cellWidth := row.cells, columnWidth
		if same := slices.Compact(slices.Clone(cells)); nodes > 1 && len(same) == 1 && utf8.RuneCountInString(same[0]) > columnWidth {
			cells, cellWidth = []string{"all: " + same[0]}, available-columnGap
		}
		wrapped, height := make([][]string, len(cells)), 1
		for i, cell := range cells {
			wrapped[i] = wrapCell(cell, cellWidth)
			height = max(height, len(wrapped[i]))
		}
		for y, label := 0, row.label; y < height; y, label = y+1, "" {
			line := fmt.Appendf(nil, "%-*s", labelWidth+columnGap, label)
			for _, lines := range wrapped {
				text := ""
				if y < len(lines) {
					text = lines[y]
				}
				line = fmt.Appendf(line, "%-*s", cellWidth+columnGap, text)
			}
			table.WriteString(strings.TrimRight(string(line), " ") + "\n")
		}
	}
	return table.String()
}

// wrapCell breaks text into lines of at most width characters: after a comma if possible, else at a space.
func wrapCell(text string, width int) (lines []string) {
	for utf8.RuneCountInString(text) > width {
		runes := []rune(text)
		head, end := string(runes[:width+1]), len(string(runes[:width]))
		if i := strings.LastIndex(head, ", "); i > 0 {
			end = i + 1
		} else if i := strings.LastIndex(head, " "); i > 0 {
			end = i
		}
		lines, text = append(lines, text[:end]), strings.TrimLeft(text[end:], " ")
	}
	return append(lines, text)
}
