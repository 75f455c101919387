package redact

import (
	"errors"
	"testing"
)

func TestEndpoint(t *testing.T) {
	for endpoint, want := range map[string]string{
		"https://me:secret@example.com:8443/secret?secret#secret": "https://example.com:8443",
		"https://me:12/secret@example.com":                        Mask,
		"arn:aws:lambda:us-east-1:000000000000:function:f":        "arn:aws:lambda:us-east-1:000000000000:function:f",
		"someone@example.com":                                     Mask,
		"+15555550100":                                            Mask,
	} {
		if got := Endpoint(endpoint); got != want {
			t.Errorf("%s: got %q, want %q", endpoint, got, want)
		}
	}
}

func TestURLs(t *testing.T) {
	for text, want := range map[string]string{
		"use --admin http://127.0.0.1:4567, or https://n2/.": "use --admin http://127.0.0.1:4567, or https://n2/.",
		`Post "https://h/secret?k=secret": refused`:          `Post "https://h/****": refused`,
		"t -> HTTP://h/secret: invalid":                      "t -> http://h/****: invalid",
		"smtp://me:****@h:25":                                "smtp://me:****@h:25",
		"smtp://me:secret@h:25":                              "smtp://h:25/****",
		"a=http://h:1,b=http://h:2/?x=1,key=secret":          "a=http://h:1,b=http://h:2/****",
		"https://me:se/cret@h":                               Mask,
	} {
		if got := URLs(text); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestPanic(t *testing.T) {
	var empty []int
	for want, panics := range map[string]func(){
		"entry 7":                    func() { panic(PublicError{errors.New("entry 7")}) },
		"**** (string)":              func() { panic("content") },
		"**** (*errors.errorString)": func() { panic(errors.New("content")) },
		"runtime error: index out of range [3] with length 0": func() { _ = empty[3] },
	} {
		func() {
			defer func() {
				if got := Panic(recover()); got != want {
					t.Errorf("got %q, want %q", got, want)
				}
			}()
			panics()
		}()
	}
}
