// Report summarizes the output of go test -json for make test and make test-all.
//
//	report FILE...       print the reasons for skips, the failures and the counts
//	report -all FILE...  the same, where every test of make test-all should have run
//	report -more FILE    print the arguments of go test for what make test left to make test-all
//
// It exits with 1 if a test failed or none passed, and with CI=true also for an unexpected skip.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

func main() {
	all := flag.Bool("all", false, "expect that every test of make test-all has run")
	more := flag.Bool("more", false, "print the arguments of go test for the tests that make test-all runs again")
	flag.Parse()
	r := results{}
	for _, path := range flag.Args() {
		if err := readFile(r, path); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
	var text string
	ok := true
	if *more {
		text = r.moreArguments()
	} else {
		text, ok = r.summary(*all, os.Getenv("CI") == "true")
		text = "The names and output of all tests are in " + filepath.Dir(flag.Arg(0)) + ".\n" + text
	}
	if _, err := io.WriteString(os.Stdout, text); err != nil || !ok {
		os.Exit(1)
	}
}

func readFile(r results, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	if err := errors.Join(r.read(file), file.Close()); err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	return nil
}
