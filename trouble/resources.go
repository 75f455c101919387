package trouble

import "fmt"

// examineResources reports the part of a node's resources file that is not applied.
func (r *Report) examineResources(n Node) {
	if len(n.ResourceErrors) == 0 {
		return
	}
	r.seen(resourceRejected, nodeSubject(n.Name), "", func(shell) (string, string) {
		text := fmt.Sprintf("The node could not apply its resources file (%s).", n.ResourceErrors[0])
		if len(n.ResourceErrors) > 1 {
			text += " The node's log lists the lines of further errors."
		}
		return text + " Fix the file or the cause; the node rereads the file and retries at least every 30 seconds.", ""
	})
}
