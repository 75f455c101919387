package wal

// unsyncedFiles skips fsyncs, for data that does not outlive its process. truncate and settle still sync, because they
// repair data from an earlier process.
type unsyncedFiles struct{ files }

func (u unsyncedFiles) create(path string) (file, error) {
	f, err := u.files.create(path)
	if err != nil {
		return nil, err
	}
	return unsyncedFile{f}, nil
}

func (unsyncedFiles) syncDir(string) error { return nil }

type unsyncedFile struct{ file }

func (unsyncedFile) Sync() error { return nil }

// unsyncedEngine neither syncs nor zero-fills the log. tidwall still syncs a segment when it closes one, which cannot
// be disabled.
type unsyncedEngine struct{ engine }

func openUnsynced(dir string, segments []segment, last uint64, segmentSize int, f files) (engine, error) {
	e, err := openTidwall(dir, segments, last, segmentSize, f)
	if err != nil {
		return nil, err
	}
	return unsyncedEngine{e}, nil
}

func (unsyncedEngine) sync() error { return nil }
