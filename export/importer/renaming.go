package importer

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws/arn"
)

// renaming turns the region and accounts of an export into those of the target, which it
// learns from the ARNs of what is made there.
type renaming struct {
	from, to string            // regions
	accounts map[string]string // by those of the export
	names    map[string]string // of queues and topics in the export, by their ARN at the target
}

func newRenaming(from, to string) renaming {
	return renaming{from: from, to: to, accounts: map[string]string{}, names: map[string]string{}}
}

// learn takes the ARN that a queue or topic of an account has at the target.
func (r *renaming) learn(account, name, text string) error {
	made, err := arn.Parse(text)
	if err != nil {
		return fmt.Errorf("the broker returned the invalid ARN %q: %w", text, err)
	}
	if other, taken := r.names[text]; taken {
		return fmt.Errorf("its ARN at the target, %s, collides with that of %s; rename one of them", text, other)
	}
	r.to, r.accounts[account], r.names[text] = made.Region, made.AccountID, name
	return nil
}

// reference matches an ARN up to its account, and a JSON string that is an account.
var reference = regexp.MustCompile(`arn:[\w*-]+:(sqs|sns|iam|\*):[\w*-]*:(\d{12}|\*)|"\d{12}"`)

// rename rewrites an ARN or a policy. ARNs of other regions are not of the exported broker, and stay.
func (r *renaming) rename(text string) string {
	return reference.ReplaceAllStringFunc(text, func(found string) string {
		if account := strings.Trim(found, `"`); account != found {
			return `"` + cmp.Or(r.accounts[account], account) + `"`
		}
		parts := strings.Split(found, ":")
		region, account := parts[3], parts[4]
		if region == r.from {
			region = r.to
		} else if region != "" && !strings.Contains(region, "*") {
			return found
		}
		return strings.Join(append(parts[:3], region, cmp.Or(r.accounts[account], account)), ":")
	})
}
