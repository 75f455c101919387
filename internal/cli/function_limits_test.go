package cli

import (
	"slices"
	"testing"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

func TestLambdaTimeoutTakesEverySpellingOfATime(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir(), "--lambda-timeout", "45, resize = 2M")
	testenv.Contains(t, command(t, 0, "settings", "get", "lambda-timeout", "--admin", s.Admin), "45s,resize=2m0s")
	for typed, want := range map[string]string{"60": "1m0s", "1m 30s": "1m30s", "30s,resize=120": "30s,resize=2m0s", "2m": "2m"} {
		testenv.Contains(t, command(t, 0, "settings", "set", "lambda-timeout", typed, "--admin", s.Admin), "lambda-timeout is "+want+"\n")
	}
	testenv.Contains(t, command(t, cmdutil.ExitNo, "settings", "set", "lambda-timeout", "resize=soon", "--admin", s.Admin), `"resize=soon": expected a duration`)
}

func TestFunctionLimitsWithoutEffectAreNamed(t *testing.T) {
	settings := map[string]string{
		"lambda": "resize=http://f/?a=b,mail:live=http://g", "sns-http-timeout": "15s",
		"lambda-timeout": "30s,resise=2m,resize=1s,mail=20s,mail:live=1m", "lambda-concurrency": "4,Resize=2,resize=3",
	}
	for setting, want := range map[string][]string{
		"lambda-timeout":     {`resise=2m has no effect: the lambda setting has no function "resise"`},
		"lambda-concurrency": {`Resize=2 has no effect: the lambda setting has no function "Resize"`},
		"lambda":             nil,
	} {
		if got := cmdutil.FunctionLimitWarnings(setting, settings); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", setting, got, want)
		}
	}
}
