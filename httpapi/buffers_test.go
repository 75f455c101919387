package httpapi_test

import (
	"context"
	"crypto/md5"
	"encoding/json"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/internal/lib/bufpool"
	"holdfast.internal/internal/testutil/poison"
	"holdfast.internal/raftfsm"
)

// poisoningBroker overwrites the idle buffers before each command with bodies. It makes every third of them start over,
// so that the request is read again.
type poisoningBroker struct {
	httpapi.Broker
	overwrite func()
	calls     atomic.Int64
}

func (b *poisoningBroker) Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error) {
	if len(bodies) > 0 {
		b.overwrite()
		if b.calls.Add(1)%3 == 0 {
			return raftfsm.Outcome{Err: raftfsm.ErrOutdated}, nil
		}
	}
	return b.Broker.Do(ctx, c, bodies...)
}

// poisoningListener returns connections that overwrite the idle buffers before each write.
type poisoningListener struct {
	net.Listener
	overwrite func()
}

func (l poisoningListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return poisoningConn{c, l.overwrite}, err
}

type poisoningConn struct {
	net.Conn
	overwrite func()
}

func (c poisoningConn) Write(p []byte) (int, error) {
	c.overwrite()
	return c.Conn.Write(p)
}

func TestConcurrentLargeBodiesStayApart(t *testing.T) {
	overwrite := poison.Start(t)
	w := newWorld(t, func(c *cluster.Config, _ *httpapi.Config) { c.Seed.Access = raftfsm.PoliciesOpen })
	e := serveOn(t, poisoningListener{listen(t), overwrite}, nil, &poisoningBroker{Broker: w.node, overwrite: overwrite}, httpapi.Config{})
	var clients sync.WaitGroup
	for client := range 4 {
		clients.Go(func() {
			queue := fmt.Sprint("q", client)
			e.json("CreateQueue", `{"QueueName":"`+queue+`"}`)
			var sent []string
			body := func(size int) string {
				unit := fmt.Sprintf(`{"%d":"%02d"}`, client, len(sent))
				sent = append(sent, strings.Repeat(unit, size/len(unit)))
				return sent[len(sent)-1]
			}
			post := func(action string, members map[string]any) response {
				members["QueueUrl"] = queue
				text, _ := json.Marshal(members)
				return e.json(action, string(text))
			}
			for _, size := range []int{poison.MaxSize * 3 / 10, poison.MaxSize * 4 / 10} {
				wantResponse(t, post("SendMessage", map[string]any{"MessageBody": body(size)}), 200, "MessageId")
				wantResponse(t, e.query("Action=SendMessage&Version=2012-11-05&QueueUrl="+queue+"&MessageBody="+url.QueryEscape(body(size))), 200, "MessageId")
				var entries []map[string]string
				for i := range 4 { // together they exceed a block of the request's arena
					entries = append(entries, map[string]string{"Id": fmt.Sprint(i), "MessageBody": body(size / 4)})
				}
				wantResponse(t, post("SendMessageBatch", map[string]any{"Entries": entries}), 200, "MessageId")
			}
			for len(sent) > 0 {
				var got struct {
					Messages []struct{ Body, MD5OfBody string }
				}
				r := post("ReceiveMessage", map[string]any{"VisibilityTimeout": 600})
				if err := json.Unmarshal([]byte(r.body), &got); err != nil || len(got.Messages) != 1 {
					t.Errorf("%s: got %.100s, %v, want a message", queue, r.body, err)
					return
				}
				m := got.Messages[0]
				i := slices.Index(sent, m.Body)
				if i < 0 || m.MD5OfBody != fmt.Sprintf("%x", md5.Sum([]byte(m.Body))) {
					t.Errorf("%s: got %.100s, which was not sent", queue, m.Body)
					return
				}
				sent = slices.Delete(sent, i, i+1)
			}
		})
	}
	clients.Wait()
}

func TestBodyIsChargedByTheCapacityOfItsBuffer(t *testing.T) {
	const size = 1<<20 + 100
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.request("SendMessage", length(size), strings.Repeat("x", size-1))
	awaitLeased(t, e.server, bufpool.Capacity(size), size+size/8)
}
