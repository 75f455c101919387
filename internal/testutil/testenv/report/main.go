// Report summarizes the output of go test -json for make test and make test-all.
//
//	report FILE...       print the reasons for skips, the failures and the counts
//	report -all FILE...  print the same, and expect every test of make test-all to have run
//	report -more FILE    print the go test arguments that select the tests that make test-all must rerun
//
// It exits with status 1 if a test failed or none passed. With CI=true, an unexpected skip also causes status 1.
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
