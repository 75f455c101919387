package sns

// ListTopics lists the names of an account's topics in ascending order.
type ListTopics struct {
	Account string
	After   string // list only names greater than this; empty for the first page
	Limit   int    // maximum number of names; 1–MaxPage
}

// ListTopicsResult lists names in ascending order.
type ListTopicsResult struct {
	Names []string
	More  bool // more names follow this page
}

// Target implements Command.
func (c ListTopics) Target() TopicKey { return TopicKey{Account: c.Account} }

func (ListTopics) readOnly() {}

func (ListTopicsResult) snsResult() {}

func (c ListTopics) apply(s *State, _ Moment) (Result, *Error) {
	var r ListTopicsResult
	for t := range s.directory.From(&topic{header: header{key: TopicKey{Account: c.Account, Name: c.After}}}) {
		switch {
		case t.key.Account != c.Account:
			return r, nil
		case t.key.Name == c.After:
			continue
		case len(r.Names) >= c.Limit:
			r.More = true
			return r, nil
		}
		r.Names = append(r.Names, t.key.Name)
	}
	return r, nil
}
