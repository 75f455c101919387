package sns

// Size estimates the compiled pattern's memory in bytes, excluding the source text, which the pattern keeps alive. It
// overestimates, except for case-insensitive operands, which can take twice the estimate. The result is the same on
// every platform, and must not change between releases because a replicated limit depends on it.
func (p *EventPattern) Size() int { return p.size }

// The sizes of a pattern's parts on a 64-bit platform. Sizes of slice elements are doubled to allow for spare capacity.
const (
	patternBytes    = 64
	keyBytes        = 2 * 24
	branchBytes     = 2 * 32
	termBytes       = 20 // not doubled: terms are in a cloned slice, whose capacity is only rounded up
	conditionsBytes = 128
	matcherBytes    = 2 * 128
	textBytes       = 2 * 16
	numberBytes     = 2 * 32
	addressBytes    = 2 * 16
	wildcardBytes   = 2 * 24
	boundsBytes     = 2 * 48
)

func (p *EventPattern) estimateSize(root *filterObject) int {
	size := patternBytes + root.size()
	for _, key := range p.keys {
		size += keyBytes + sizeOfTexts(key)
	}
	for _, b := range p.branches {
		size += branchBytes + termBytes*len(b.terms)
	}
	return size
}

// size estimates the memory of the object's conditions, which the compiled pattern retains after parsing.
func (o *filterObject) size() (size int) {
	for _, m := range o.members {
		for _, alternative := range m.alternatives {
			size += alternative.size()
		}
		if m.object != nil {
			size += m.object.size()
		}
		if m.conditions != nil {
			size += m.conditions.size()
		}
	}
	return size
}

func (c *conditions) size() int {
	size := conditionsBytes + sizeOfTexts(c.texts) + numberBytes*len(c.numbers) + addressBytes*len(c.addresses)
	for i := range c.matchers {
		m := &c.matchers[i]
		size += matcherBytes + sizeOfTexts(m.texts) + numberBytes*len(m.numbers)
		if m.kind == between {
			size += boundsBytes
		}
		for _, w := range m.wildcards {
			size += wildcardBytes + sizeOfTexts(w.parts)
		}
	}
	return size
}

// sizeOfTexts estimates the memory of strings, assuming that each is a separate allocation with a rounded-up size.
func sizeOfTexts(texts []string) (size int) {
	for _, text := range texts {
		size += textBytes + len(text) + len(text)/4
	}
	return size
}

// size estimates the memory of the compiled policy in bytes, without the text that it was compiled from,
// which it keeps alive. It is the same on every platform, and 0 for nil.
func (p *FilterPolicy) size() int {
	if p == nil {
		return 0
	}
	const policyBytes = 144
	size, next := policyBytes, int32(0)
	for _, key := range p.keys {
		size += keyBytes + sizeOfTexts(key)
	}
	for _, b := range p.branches {
		size += branchBytes + termBytes*len(b.terms)
		for _, t := range b.terms {
			if t.conditions.index == next { // count shared conditions once; they are numbered in order of first use
				size += t.conditions.size()
				next++
			}
		}
	}
	return size
}
