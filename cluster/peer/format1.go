package peer

import "errors"

var errFormat1 = errors.New("it runs an older Holdfast that uses format 1, and this node uses format 2")

// refuseFormat1 is the answer to a hello of format 1, in that format. Such a node knows no
// verdict for it, but shows its operator the name.
func refuseFormat1(cluster, name string) []byte {
	b := append([]byte(magic), 1, byte(refusedFormat))
	return appendString(appendString(b, cluster), name+", a newer Holdfast that speaks format 2, where this one speaks format 1")
}

// noteFormat remembers whether a node's last hello was of format 1. Such a node hangs up on
// this one's without a word, so only its own calls tell why.
func (p *Port) noteFormat(name string, format1 bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !format1 {
		delete(p.format1, name)
	} else if len(p.format1) < maxStrangers {
		p.format1[name] = true
	}
}

func (p *Port) speaksFormat1(name string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.format1[name]
}
