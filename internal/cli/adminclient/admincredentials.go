package adminclient

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/identityfile"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/httpapi/rolesession"
	"holdfast.internal/sigv4"
)

// Environment variables for the admin token. There is no flag, because all users of a machine can read command lines.
const (
	TokenVariable     = cmdutil.EnvPrefix + "_TOKEN"
	TokenFileVariable = cmdutil.EnvPrefix + "_TOKEN_FILE"
)

// signingRegion is the region used for SigV4 signatures. The admin port accepts any region.
const signingRegion = "us-east-1"

// clockTolerance is the clock skew from which an authentication failure is blamed on the clock, as in the AWS SDKs.
const clockTolerance = 4 * time.Minute

var errNoCredentials = errors.New("set " + TokenVariable + ", or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE")

// adminCredentials holds either a bearer token or an access key.
type adminCredentials struct {
	token   string
	key     sigv4.Credentials
	session string // the session token that came with key, if any
	source  string // where the credentials were found, for error messages
}

// sendToNode sends a request to one admin port with the credentials found in the environment. The credentials may be
// meant for AWS, so a problem with them is reported only if the port requires authentication.
func sendToNode(request *http.Request) (*http.Response, error) {
	credentials, problem := findCredentials()
	if problem == nil {
		problem = credentials.present(request, time.Now())
	}
	response, err := doWithCABundle(request)
	if err == nil && problem == nil {
		response, err = credentials.correctClock(request, response)
	}
	if err != nil {
		return nil, unreached(request, err)
	}
	if response.StatusCode != http.StatusUnauthorized {
		return response, nil
	}
	defer response.Body.Close() //nolint:errcheck // the body is only read
	data, _ := io.ReadAll(io.LimitReader(response.Body, MaxResponseSize))
	if problem != nil {
		return nil, &StatusError{fmt.Errorf("%w: %w", ResponseError(response, data), problem), response.StatusCode}
	}
	return nil, &StatusError{fmt.Errorf("%s: %w", credentials.source, ResponseError(response, data)), response.StatusCode}
}

// findCredentials returns the first credentials that are configured. The root key variables exist on a node's own host.
func findCredentials() (c adminCredentials, err error) {
	env := func(name string) string { return strings.TrimSpace(os.Getenv(name)) }
	const rootID, rootSecretFile = cmdutil.EnvPrefix + "_ROOT_ACCESS_KEY", cmdutil.EnvPrefix + "_ROOT_SECRET_KEY_FILE"
	switch {
	case env(TokenVariable) != "":
		c.source, c.token = TokenVariable, env(TokenVariable)
	case env(TokenFileVariable) != "":
		c.source = TokenFileVariable
		c.token, err = readSecretAt(env(TokenFileVariable))
	case env("AWS_ACCESS_KEY_ID") != "":
		c.source, c.key = "AWS_ACCESS_KEY_ID", sigv4.Credentials{ID: env("AWS_ACCESS_KEY_ID"), Secret: env("AWS_SECRET_ACCESS_KEY")}
		c.session = env("AWS_SESSION_TOKEN")
	case env("AWS_PROFILE") != "":
		return profileCredentials(env("AWS_PROFILE"))
	case env(rootID) != "" && env(rootSecretFile) != "":
		c.source, c.key.ID = rootID, env(rootID)
		c.key.Secret, err = readSecretAt(env(rootSecretFile))
	default:
		if c, err = profileCredentials("default"); err != nil {
			err = errNoCredentials
		}
	}
	return c, err
}

func readSecretAt(path string) (string, error) {
	path, err := cmdutil.ExpandHome(path)
	if err != nil {
		return "", err
	}
	return identityfile.ReadSecret(path)
}

// profileCredentials reads an access key from the AWS CLI's files. It does not run a credential process or call a
// credential service, because the credentials that they return are for AWS.
func profileCredentials(name string) (adminCredentials, error) {
	sections, err := readProfile(name)
	for _, section := range sections {
		if key := (sigv4.Credentials{ID: section.values["aws_access_key_id"], Secret: section.values["aws_secret_access_key"]}); key.ID != "" {
			return adminCredentials{key: key, session: section.values["aws_session_token"], source: fmt.Sprintf("profile %q in %s", name, section.path)}, nil
		}
	}
	if err != nil {
		return adminCredentials{}, err
	}
	return adminCredentials{}, fmt.Errorf("there is no profile %q with aws_access_key_id", name)
}

// present adds the token or a SigV4 signature to a request. On error the request is unchanged.
func (c adminCredentials) present(request *http.Request, now time.Time) error {
	switch {
	case request.URL.User != nil: // proxy credentials, which also use the Authorization header
		return errors.New("an access key or token cannot be used with a URL that contains a password: both need the Authorization header")
	case strings.ContainsFunc(c.token+c.key.ID, cmdutil.IsUnprintable):
		return fmt.Errorf("%s contains an unprintable character", c.source)
	case c.token != "":
		request.Header.Set("Authorization", "Bearer "+c.token)
		return nil
	case c.key.Secret == "":
		return fmt.Errorf("%s has no matching secret access key", c.source)
	}
	body, err := copyOfBody(request)
	if err != nil {
		return err
	}
	if _, ours := rolesession.Parse([]byte(c.session)); ours { // any other token is meant for AWS, and is not disclosed
		request.Header.Set(rolesession.Header, c.session)
	}
	sigv4.Sign(request, body, c.key, signingRegion, admin.Service, now)
	return nil
}

// correctClock retries a request, signed with the node's time, if clock skew may have caused a 401 response. Operators
// need access even when clocks are wrong.
func (c adminCredentials) correctClock(request *http.Request, first *http.Response) (*http.Response, error) {
	there, err := http.ParseTime(first.Header.Get("Date"))
	if first.StatusCode != http.StatusUnauthorized || err != nil || time.Since(there).Abs() < clockTolerance {
		return first, nil
	}
	_ = first.Body.Close()
	again := request.Clone(request.Context())
	if again.GetBody != nil {
		if again.Body, err = again.GetBody(); err != nil {
			return nil, err
		}
	}
	if err := c.present(again, there); err != nil {
		return nil, err
	}
	return doWithCABundle(again)
}

func copyOfBody(request *http.Request) ([]byte, error) {
	if request.GetBody == nil {
		return nil, nil
	}
	body, err := request.GetBody()
	if err != nil {
		return nil, err
	}
	return io.ReadAll(body)
}
