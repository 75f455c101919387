package peer

import "errors"

var errFormat1 = errors.New("it runs an older Holdfast that uses format 1, and this node uses format 2")

// refuseFormat1 encodes a rejection for a node that uses format 1. Such a node has no verdict for a format mismatch,
// but shows the name field to its operator, so the explanation goes there.
func refuseFormat1(cluster, name string) []byte {
	b := append([]byte(magic), 1, byte(refusedFormat))
	return appendString(appendString(b, cluster), name+", a newer Holdfast that speaks format 2, where this one speaks format 1")
}

// noteFormat records whether a node's last hello used format 1. Such a node closes this node's connections without
// responding, so only its own hellos reveal the cause.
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
