package importer

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws/arn"

	"holdfast.internal/internal/pure/arns"
)

// renaming maps the partition, region and accounts of an export to those of the target broker. It learns the mapping
// from the ARNs of the queues and topics on the target.
type renaming struct {
	from, to arns.Scope
	accounts map[string]string // target account ID by exported account ID
	names    map[string]string // exported queue or topic name by target ARN
}

func newRenaming(from arns.Scope, region string) renaming {
	to := arns.Scope{Partition: from.Partition, Region: region}
	return renaming{from: from, to: to, accounts: map[string]string{}, names: map[string]string{}}
}

// learn records text as the ARN that the named queue or topic of an exported account has on the target broker.
func (r *renaming) learn(account, name, text string) error {
	made, err := arn.Parse(text)
	if err != nil {
		return fmt.Errorf("the broker returned the invalid ARN %q: %w", text, err)
	}
	if other, taken := r.names[text]; taken {
		return fmt.Errorf("its ARN at the target, %s, collides with that of %s; rename one of them", text, other)
	}
	r.to = arns.Scope{Partition: arns.Partition(made.Partition), Region: made.Region}
	r.accounts[account], r.names[text] = made.AccountID, name
	return nil
}

var (
	// arnPrefix matches an ARN through its account ID, or only through its service if it has no 12-digit or * account.
	arnPrefix = regexp.MustCompile(`arn:[\w*-]+:(sqs|sns|iam|\*)(:[\w*-]*:(\d{12}|\*))?`)
	// These patterns match whole JSON strings, including the quotes.
	accountID    = regexp.MustCompile(`"\d{12}"`)
	snsPrincipal = regexp.MustCompile(`"sns\.[\w.-]+"`)
)

// rename rewrites an ARN or a policy for the target broker. ARNs in other regions are external and stay unchanged.
func (r *renaming) rename(text string) string {
	text = arnPrefix.ReplaceAllStringFunc(text, r.renameARN)
	text = accountID.ReplaceAllStringFunc(text, func(found string) string { return `"` + r.account(strings.Trim(found, `"`)) + `"` })
	return snsPrincipal.ReplaceAllStringFunc(text, r.renamePrincipal)
}

func (r *renaming) account(id string) string { return cmp.Or(r.accounts[id], id) }

func (r *renaming) renameARN(prefix string) string {
	parts := strings.Split(prefix, ":")
	if parts[1] == r.from.Partition.String() {
		parts[1] = r.to.Partition.String()
	}
	if len(parts) > 3 {
		if region := parts[3]; region == r.from.Region {
			parts[3] = r.to.Region
		} else if region != "" && !strings.Contains(region, "*") {
			return prefix
		}
		parts[4] = r.account(parts[4])
	}
	return strings.Join(parts, ":")
}

// renamePrincipal rewrites an SNS service principal when the partition changes. It replaces the source partition's
// domain, which other partitions do not recognize, with amazonaws.com, which all partitions accept.
func (r *renaming) renamePrincipal(quoted string) string {
	if name, ok := strings.CutSuffix(quoted, "."+r.from.Partition.Domain()+`"`); ok && r.from.Partition != r.to.Partition {
		return name + "." + arns.Default.Domain() + `"`
	}
	return quoted
}
