package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
)

// phaseJSONCycle is the NewLoad phase that is like cycle, but whose bodies are JSON documents. They need an escape
// every few bytes in requests and responses, whereas the letters of the other phases need none.
const phaseJSONCycle = "json-cycle"

// minDocument is the size of a document that contains only a stamp.
const minDocument = len(`{"pad":""}`) + stampSize

func newJSONLoad(ctx context.Context, o Options) (Load, error) {
	o, err := o.withDefaults()
	if err != nil {
		return Load{}, err
	}
	if len(o.Endpoints) == 0 || o.Floor || o.Protocol != JSON || o.Groups > 0 || o.Body < minDocument {
		return Load{}, fmt.Errorf("load %q: needs an endpoint and a body of at least %d bytes, "+
			"and supports only the JSON protocol, standard queues and no floor", phaseJSONCycle, minDocument)
	}
	t, cleanup, err := o.loadTarget(ctx, phaseCycle)
	if err != nil {
		return Load{}, err
	}
	workers := newWorkers(t, phaseCycle, o)
	load := Load{Close: func() { closeAll(workers); cleanup() }}
	for _, w := range workers {
		r := w.requests[callSend]
		r.reset()
		r.text(`{"QueueUrl":"` + w.shape.queueURL + `","MessageBody":"`).document(o.Body).text(`"}`).finish()
		load.Steps = append(load.Steps, w.cycleOnce)
	}
	return load, nil
}

// document adds a JSON object of size bytes, escaped for a JSON string. Its members are in a random but fixed order,
// because a repeating pattern would let the CPU predict where the escapes are.
func (r *request) document(size int) *request {
	keys := []string{"id", "status", "createdAt", "description", "sku", "quantity", "name"}
	words := []string{"shipped", "customer order", "warehouse-7", "2026-03-01T10:15:00Z", "Jane Doe", "eu/orders/new"}
	random := rand.New(rand.NewPCG(1, 2))
	r.text("{")
	left := size - minDocument
	for {
		value := `"` + words[random.IntN(len(words))] + `"`
		if random.IntN(4) == 0 {
			value = fmt.Sprint(random.IntN(100_000))
		}
		member := `"` + keys[random.IntN(len(keys))] + `":` + value + ","
		if len(member) > left {
			return r.text(`\"pad\":\"`).message(stampSize + left).text(`\"}`)
		}
		r.text(strings.ReplaceAll(member, `"`, `\"`))
		left -= len(member)
	}
}
