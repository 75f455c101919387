package sqs

import "slices"

// pace is the rate limiter of a move task. It allows exactly rate messages per second on average. A task that falls
// behind may catch up by at most one second's worth, and never exceeds 110% of the rate in any second.
type pace struct {
	rate   int    // messages per second
	earned int    // unused allowance as of p.at, in thousandths of a message
	at     Time   // time at which the task last ran
	recent []turn // batches moved in the second before p.at, oldest first
}

// turn is a batch of messages that a task moved in one tick.
type turn struct {
	at    Time
	count int
}

// turnsPerSecond is the maximum number of batches per second. More would cost more Raft log entries, and fewer would
// make the moves bursty.
const turnsPerSecond = 20

// second is the length of the rate limiter's sliding window, in milliseconds.
const second Time = 1000

// newPace returns the rate limiter of a task that starts now and may move one batch at once. Rate 0 means unlimited.
func newPace(now Time, rate int) pace {
	p := pace{rate: rate, at: now}
	if rate > 0 {
		p.earned = p.batch() * 1000
	}
	return p
}

// batch returns the smallest number of messages for which it is worth running the task.
func (p *pace) batch() int { return (p.rate + turnsPerSecond - 1) / turnsPerSecond }

// most returns the maximum number of messages that may be moved in any second: 110% of the rate.
func (p *pace) most() int { return p.rate + p.rate/10 }

// due returns the time at which the next batch may be moved.
func (p *pace) due() Time {
	at := p.at
	if missing := p.batch()*1000 - p.earned; missing > 0 {
		at += Time((missing + p.rate - 1) / p.rate)
	}
	used := 0
	for _, t := range slices.Backward(p.recent) {
		if used += t.count; used > p.most()-p.batch() {
			return max(at, t.at+second)
		}
	}
	return at
}

// advance accrues allowance up to now, and returns how many messages may be moved.
func (p *pace) advance(now Time) int {
	worth := int64(now-p.at)*int64(p.rate) + int64(p.earned)
	p.earned = int(min(worth, int64(p.rate)*1000))
	p.at = now
	room := p.most()
	p.recent = slices.DeleteFunc(p.recent, func(t turn) bool { return t.at <= now-second })
	for _, t := range p.recent {
		room -= t.count
	}
	return min(p.earned/1000, room)
}

// spend records that count messages were moved. Call it after advance.
func (p *pace) spend(count int) {
	if count > 0 {
		p.earned -= count * 1000
		p.recent = append(p.recent, turn{at: p.at, count: count})
	}
}
