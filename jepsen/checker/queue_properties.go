package checker

// queueProperties returns the promises of queues.
func queueProperties() []Property {
	return []Property{
		{Name: "P1-loss", Text: "an acknowledged message stays until somebody deletes it", check: checkLoss},
		{Name: "P2-phantom", Text: "what is handed out was sent, unchanged, to this queue, under the acknowledged id", check: checkPhantom},
		{Name: "P3-copies", Text: "one send is stored once", check: checkCopies},
		{Name: "P4-lease", Text: "a message in flight is handed out to nobody else before its visibility deadline", check: checkLease},
		{Name: "P4b-stuck", Text: "a message whose deadline has passed is available", check: checkStuck},
		{Name: "P5-handle", Text: "a receipt handle acts as long as its message exists; in FIFO queues while its lease lasts, and not after", check: checkHandle},
		{Name: "P6-count", Text: "receive counts rise by one with each hand-out and never start again", check: checkCount},
		{Name: "P8-order", Text: "a message of a FIFO group comes after those before it, and not while one of them is in flight", check: checkOrder},
		{Name: "P9-dedup", Text: "within the window a deduplication id stands for one message, and after it for a new one", check: checkDedup},
		{Name: "P10-delay", Text: "a delayed message appears at its time", check: checkDelay},
		{Name: "P11-delete", Text: "a deleted message never comes back", check: checkDelete},
		{Name: "P13-residue", Text: "an emptied queue counts no messages", check: checkResidue},
		{Name: "P17-sequence", Text: "sequence numbers are unique and rise in the order of sends", check: checkSequence},
		{Name: "P20-time", Text: "the timestamps of a message never change", check: checkTime},
	}
}
