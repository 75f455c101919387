package admin

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sns"
)

// redactor hides two things from a caller who may only monitor a topic.
//
// One is the response to a failed delivery, which can repeat the message. The other is the ID of a
// subscription, because its ARN is all that an unsubscribe link contains. The caller sees an alias
// instead: the encrypted ID, which this port accepts and the API does not.
//
// Lists are sorted by ID, so a caller who could start a page at any ID would find the real ones by
// bisection. Therefore its cursors must hold aliases, and an ID that it supplies is never encrypted.
type redactor struct {
	server  *server
	request *http.Request
	scope   arns.Scope
	aliases cipher.Block
	showsID map[sns.TopicKey]bool
}

const (
	aliasPrefix    = "alias-"
	withheldDetail = "(details require the sns:Subscribe permission)"
)

// idActions are those that would reveal a subscription's ARN, or let the caller stop its deliveries, anyway.
var idActions = []string{"sns:ListSubscriptionsByTopic", "sns:SetSubscriptionAttributes", "sns:Unsubscribe"}

func (s *server) redactor(r *http.Request) *redactor {
	return &redactor{s, r, s.Node.Settings().ARNs(), s.aliasCipher(), map[sns.TopicKey]bool{}}
}

// aliasCipher returns a cipher that all members derive alike.
func (s *server) aliasCipher() cipher.Block {
	var secret []byte
	if keys := s.Node.Settings().HandleKeys; len(keys) > 0 { // without them there are no topics either
		secret = keys[0].Key[:]
	}
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte("holdfast subscription alias"))
	block, _ := aes.NewCipher(mac.Sum(nil)) // the size is valid
	return block
}

func (d *redactor) may(action string, topic sns.TopicKey) bool {
	c := callerOf(d.request)
	return c.isOperator() || c.user != nil && d.server.permitCall(d.request, c, action, topic.Account, topic.Name) == nil
}

// seesMessages reports whether the caller could receive the topic's messages.
func (d *redactor) seesMessages(topic sns.TopicKey) bool { return d.may("sns:Subscribe", topic) }

func (d *redactor) seesIDs(topic sns.TopicKey) bool {
	if isInternal(topic) { // a target has no unsubscribe link
		return true
	}
	sees, known := d.showsID[topic]
	if !known {
		sees = slices.ContainsFunc(idActions, func(action string) bool { return d.may(action, topic) })
		d.showsID[topic] = sees
	}
	return sees
}

// id returns the ID of a subscription, or its alias.
func (d *redactor) id(key sns.SubscriptionKey) string {
	if d.seesIDs(key.Topic) {
		return key.ID.String()
	}
	d.aliases.Encrypt(key.ID[:], key.ID[:]) // an ID is one block
	return aliasPrefix + key.ID.String()
}

func (d *redactor) arn(key sns.SubscriptionKey) string {
	return d.scope.Topic(key.Topic) + ":" + d.id(key)
}

func (d *redactor) failure(topic sns.TopicKey, f sns.Failure) Failure {
	if f.Detail != "" && !d.seesMessages(topic) {
		f.Detail = withheldDetail
	}
	return Failure{AtMS: int64(f.At), Status: f.Status, Detail: f.Detail}
}

// parseSubscriptionID reads an ID or an alias.
func (s *server) parseSubscriptionID(text string) (sns.SubscriptionID, bool) {
	text, isAlias := strings.CutPrefix(text, aliasPrefix)
	id, ok := sns.ParseSubscriptionID(text)
	if isAlias {
		s.aliasCipher().Decrypt(id[:], id[:])
	}
	return id, ok
}

// parseCursorID reads the ID in a cursor, which must be in the form that the caller sees.
func (d *redactor) parseCursorID(topic sns.TopicKey, text string) (sns.SubscriptionID, bool) {
	id, ok := d.server.parseSubscriptionID(text)
	return id, ok && (strings.HasPrefix(text, aliasPrefix) || d.seesIDs(topic))
}
