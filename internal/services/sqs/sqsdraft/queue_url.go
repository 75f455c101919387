package sqsdraft

import (
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sqs"
)

// ParseQueueURL reads the account and queue name from the last two segments of a URL's path. As in AWS, the scheme and
// host are ignored, and a bare queue name is accepted, in which case the account is empty.
func ParseQueueURL(text string) (sqs.QueueKey, bool) {
	if scheme, rest, ok := strings.Cut(text, "://"); ok && !strings.Contains(scheme, "/") {
		_, path, _ := strings.Cut(rest, "/")
		return ParseQueuePath(path)
	}
	if !strings.Contains(text, "/") {
		return sqs.QueueKey{Name: text}, sqs.ValidQueueName(text)
	}
	return ParseQueuePath(text)
}

// ParseQueuePath reads the account and queue name from the last two segments of a URL path.
func ParseQueuePath(path string) (sqs.QueueKey, bool) {
	path = strings.TrimSuffix(path, "/")
	slash := strings.LastIndexByte(path, '/')
	if slash < 0 {
		return sqs.QueueKey{}, false
	}
	name, account := path[slash+1:], path[:slash]
	account = account[strings.LastIndexByte(account, '/')+1:]
	if !arns.IsAccountID(account) || !sqs.ValidQueueName(name) {
		return sqs.QueueKey{}, false
	}
	return sqs.QueueKey{Account: account, Name: name}, true
}
