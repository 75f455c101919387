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
	"holdfast.internal/trouble"
)

// redactor hides two things from a caller that may only monitor a topic.
//
// The first is the endpoint's response to a failed delivery, which can echo the message. The second is the subscription
// ID, because the subscription ARN is all that an unsubscribe link needs. The caller sees an alias instead: the
// encrypted ID, which the admin port accepts and the API does not.
//
// Lists are sorted by ID, so a caller that could start a page at any ID could find the real IDs by binary search. Such
// a caller's cursors must therefore hold aliases, and an ID that the caller supplies is never encrypted.
type redactor struct {
	server      *server
	httpRequest *http.Request
	scope       arns.Scope
	aliases     cipher.Block
	showsID     map[sns.TopicKey]bool
}

const (
	aliasPrefix    = "alias-"
	withheldDetail = "(details require the sns:Subscribe permission)"
)

// idActions are the permissions that make hiding subscription IDs pointless: each one lets the caller read a
// subscription's ARN or stop its deliveries.
var idActions = []string{"sns:ListSubscriptionsByTopic", "sns:SetSubscriptionAttributes", "sns:Unsubscribe"}

func (s *server) redactor(r *http.Request) *redactor {
	return &redactor{s, r, s.Node.Settings().ARNs(), s.aliasCipher(), map[sns.TopicKey]bool{}}
}

// aliasCipher returns the cipher for subscription ID aliases. Every member derives the same key.
func (s *server) aliasCipher() cipher.Block {
	var secret []byte
	if keys := s.Node.Settings().HandleKeys; len(keys) > 0 { // no topics can exist before these keys do
		secret = keys[0].Key[:]
	}
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte("holdfast subscription alias"))
	block, _ := aes.NewCipher(mac.Sum(nil)) // cannot fail: the key is 32 bytes
	return block
}

func (d *redactor) may(action string, topic sns.TopicKey) bool {
	c := callerOf(d.httpRequest)
	return c.isOperator() || c.user != nil && d.server.permitCall(d.httpRequest, c, action, trouble.SubjectOfTopic(topic)) == nil
}

// seesMessages reports whether the caller could receive the topic's messages.
func (d *redactor) seesMessages(topic sns.TopicKey) bool { return d.may("sns:Subscribe", topic) }

func (d *redactor) seesIDs(topic sns.TopicKey) bool {
	if isInternal(topic) { // an EventBridge target has no unsubscribe link
		return true
	}
	sees, known := d.showsID[topic]
	if !known {
		sees = slices.ContainsFunc(idActions, func(action string) bool { return d.may(action, topic) })
		d.showsID[topic] = sees
	}
	return sees
}

// id returns the ID of a subscription, or its alias if the caller may not see the ID.
func (d *redactor) id(key sns.SubscriptionKey) string {
	if d.seesIDs(key.Topic) {
		return key.ID.String()
	}
	d.aliases.Encrypt(key.ID[:], key.ID[:]) // an ID is exactly one AES block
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

// parseSubscriptionID parses a subscription ID, or decrypts an alias to the ID.
func (s *server) parseSubscriptionID(text string) (sns.SubscriptionID, bool) {
	text, isAlias := strings.CutPrefix(text, aliasPrefix)
	id, ok := sns.ParseSubscriptionID(text)
	if isAlias {
		s.aliasCipher().Decrypt(id[:], id[:])
	}
	return id, ok
}

// parseCursorID parses the subscription ID in a cursor. A caller that may not see real IDs must supply an alias.
func (d *redactor) parseCursorID(topic sns.TopicKey, text string) (sns.SubscriptionID, bool) {
	id, ok := d.server.parseSubscriptionID(text)
	return id, ok && (strings.HasPrefix(text, aliasPrefix) || d.seesIDs(topic))
}
