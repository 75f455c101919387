package store

// IsEmpty reports whether a node that starts on dir would begin with nothing: dir is
// missing, has neither log nor snapshot, or is that of a member which has never been of a
// cluster. One that cannot be read is not empty, and Open says what is wrong with it.
func IsEmpty(dir string) bool {
	id, known, err := loadIdentity(dir)
	return err == nil && (!known || id.ClusterID == "" || checkEmpty(dir) == nil)
}
