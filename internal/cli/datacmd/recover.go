package datacmd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/cluster/recovery"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/servecmd"
	"holdfast.internal/internal/services"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// RecoverCommand is the command holdfast recover.
type RecoverCommand struct {
	cmdutil.JSONFlag
	MasterKeyFlag
	DryRun    bool     `env:"-" help:"Compare the directories and report what may be missing, without changing anything."`
	Supersede bool     `env:"-" help:"Fence the old cluster, as in a failover to a standby: its members stop serving for good once they reach the recovered node."`
	Dirs      []string `arg:"" name:"dir" type:"path" help:"Data directories of stopped members. The first is recovered unless another is newer; the others are only read."`
}

// Run turns the first directory into a single-node cluster. With --dry-run it only checks that this is possible.
func (c *RecoverCommand) Run(out *cmdutil.Console) error {
	keys, err := servecmd.ReadMasterKeyFile(c.MasterKeyFile)
	if err != nil {
		return err
	}
	directories, err := c.survey(out, keys)
	if err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	chosen, others := directories[0], directories[1:]
	report, refusal := newRecoverReport(directories), recovery.Check(chosen, others)
	if refusal == nil && c.Supersede {
		refusal = checkSupersede(chosen)
	}
	switch {
	case refusal != nil:
		report.Outcome = recoverRefused
		refusal = fmt.Errorf("%w; nothing was changed", refusal)
	case !recovery.Needed(chosen):
		report.Outcome = recoverNeedless
		report.noteFence(chosen.Identity)
		if c.Supersede && len(chosen.Identity.Unfenced) > 0 {
			report.Outcome = recoverPossible
		}
		if report.needs, err = readStartNeeds(out.Ctx, dataDirectory(chosen.Dir, keys)); err != nil {
			return fmt.Errorf("%w; nothing was changed", err)
		}
	case !chosen.Unfinished:
		report.Loss = new(recovery.Assess(chosen, others))
		report.unfenced = !c.Supersede && !chosen.Identity.Removed && !slices.Contains(chosen.Voters, chosen.Identity.RaftID)
	}
	// Print the findings first, because recovery destroys the evidence for them and may be interrupted.
	findings := out.Stdout
	if c.JSON {
		findings = out.Stderr
	}
	if err := report.writeFindings(findings); err != nil {
		return err
	}
	if report.Outcome == recoverPossible && !c.DryRun {
		if err := c.recover(out, chosen, keys, report); err != nil {
			return fmt.Errorf("%w; the recovery is not finished, and it is safe to run this command again", err)
		}
	}
	if c.JSON {
		return errors.Join(refusal, cmdutil.WriteJSON(out.Stdout, report))
	}
	_, err = fmt.Fprint(out.Stdout, report.conclusion())
	return errors.Join(refusal, err)
}

// checkSupersede rejects --supersede if there is no old cluster, or if the operator probably means an earlier one than the
// directory's own, which would be fenced too.
func checkSupersede(dir store.SurveyedDir) error {
	switch id := dir.Identity; {
	case !recovery.Needed(dir) && len(id.Supersedes)+len(id.Unfenced) == 0:
		return fmt.Errorf("%q is the only voter of its cluster and was not recovered from another, so it has no old cluster to supersede", dir.Dir)
	case len(id.Unfenced) > 0 && len(dir.Voters) > 1 && !dir.Unfinished:
		return fmt.Errorf("%q was recovered without --supersede and has other voters now, which that flag would fence: keep the old members stopped instead. "+
			"If the present cluster has lost its quorum, run this command without the flag, and then with it", dir.Dir)
	}
	return nil
}

// recover recovers a directory, or only adds --supersede to an earlier recovery, and completes the report.
func (c *RecoverCommand) recover(out *cmdutil.Console, dir store.SurveyedDir, keys *keyring.Ring, report *recoverReport) (err error) {
	made := store.NewCluster{Needs: report.needs}
	if recovery.Needed(dir) {
		_, _ = fmt.Fprintf(out.Stderr, "recovering %q\n", dir.Dir)
		minority := report.Loss == nil || len(report.Loss.Unseen) > 0 // Loss is unknown when resuming an interrupted recovery, so assume a minority
		made, err = store.ForceNew(out.Ctx, dir.Dir, store.ForceNewOptions{
			Minority: minority, Supersede: c.Supersede, MasterKeys: keys, Services: services.All().Registry(),
		})
	} else {
		made.Identity, err = store.Supersede(dir.Dir, keys)
	}
	report.Outcome, report.ClusterID, report.needs = recoverDone, made.Identity.ClusterID, made.Needs
	report.noteFence(made.Identity)
	return err
}

func readStartNeeds(ctx context.Context, dir store.Directory) (needs store.StartNeeds, err error) {
	key, err := dir.DataKey()
	if err != nil {
		return needs, err
	}
	err = dir.ReadState(ctx, func(v raftfsm.View, _ error) error {
		needs = store.StartNeedsOf(v)
		return nil
	})
	needs.Encrypted = key != nil
	return needs, err
}

func (c *RecoverCommand) survey(out *cmdutil.Console, keys *keyring.Ring) (directories []store.SurveyedDir, err error) {
	for i, dir := range c.Dirs {
		if dir == "" { // probably an unset shell variable; do not treat it as the working directory
			return nil, cmdutil.UsageError("directory %d is an empty string", i+1)
		}
		dir = cmdutil.WholePath(dir)
		_, _ = fmt.Fprintf(out.Stderr, "reading %q (%d of %d)\n", dir, i+1, len(c.Dirs))
		directory, err := surveyDir(out.Ctx, dataDirectory(dir, keys))
		switch {
		case errors.Is(err, wal.ErrLocked):
			return nil, fmt.Errorf("a node is running on %q: stop all members first", dir)
		case errors.Is(err, wal.ErrCorrupt) && len(c.Dirs) == 1:
			return nil, fmt.Errorf("%q is damaged: %w. Recover another member's directory if there is one. Otherwise save what is "+
				"readable with holdfast export and load it into a new cluster with holdfast import, or use holdfast snapshot restore on a backup", dir, err)
		case errors.Is(err, wal.ErrCorrupt):
			return nil, fmt.Errorf("%q is damaged, so omit it: %w", dir, err)
		case err != nil:
			return nil, err
		case directory.CoveredDamage != nil:
			_, _ = fmt.Fprintf(out.Stderr, "the log in %q is damaged, but only in entries that its snapshot covers: check the disk\n", dir)
		}
		directories = append(directories, directory)
	}
	return directories, nil
}

// surveyDir runs dir.Survey, which may take minutes. It is read-only, so it is simply abandoned when ctx is done.
func surveyDir(ctx context.Context, dir store.Directory) (store.SurveyedDir, error) {
	var directory store.SurveyedDir
	done := make(chan error, 1)
	go func() {
		var err error
		directory, err = dir.Survey()
		done <- err
	}()
	select {
	case err := <-done:
		return directory, err
	case <-ctx.Done():
		return store.SurveyedDir{}, context.Cause(ctx)
	}
}
