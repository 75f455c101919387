package datacmd

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"holdfast.internal/cluster/backup"
	"holdfast.internal/cluster/keyring"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/servecmd"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/services"
	"holdfast.internal/raftfsm"
)

// SnapshotCommand is the command holdfast snapshot.
type SnapshotCommand struct {
	Save    snapshotSave    `cmd:"" help:"Save a backup of a running cluster from any member."`
	Verify  snapshotVerify  `cmd:"" help:"Verify a backup file and summarize its contents."`
	Restore snapshotRestore `cmd:"" help:"Restore a backup into the data directory of a new single-node cluster."`
}

// backupFile is embedded in the commands that have a backup file as their argument.
type backupFile struct {
	cmdutil.JSONFlag
	File string `arg:"" type:"path" help:"Path of the backup file."`
}

// read opens the backup file and calls use with a reader that decrypts it if necessary.
func (c *backupFile) read(out *cmdutil.Console, masterKeyFile string, use func(*backup.Reader, *keyring.Ring) error) error {
	keys, err := servecmd.ReadMasterKeyFile(masterKeyFile)
	if err != nil {
		return err
	}
	f, err := os.Open(c.File)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // read-only
	r, err := backup.NewReader(f)
	if err == nil {
		err = r.Unlock(keys)
	}
	if err == nil {
		r.Services, r.Progress = services.All().Registry(), backupProgress(out, r.Header.Bytes)
		err = use(r, keys)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", c.File, err)
	}
	return nil
}

// tell prints response as JSON if --json is set, and text otherwise.
func (c *backupFile) tell(out *cmdutil.Console, response any, text string) error {
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, response)
	}
	_, err := fmt.Fprintln(out.Stdout, text)
	return err
}

const backupProgressEvery = 2 * time.Second

// backupProgress returns a callback that prints to stderr how much of a backup has been read, and fails on Ctrl-C.
func backupProgress(out *cmdutil.Console, total int64) func(done int64) error {
	told := time.Now()
	return func(done int64) error {
		if out.Ctx.Err() != nil {
			return errors.New("interrupted")
		}
		if time.Since(told) >= backupProgressEvery {
			told = time.Now()
			_, _ = fmt.Fprintf(out.Stderr, "%s of %s\n", cmdutil.SizeText(done), cmdutil.SizeText(total))
		}
		return nil
	}
}

func backupOrigin(h backup.Header) string {
	text := fmt.Sprintf("cluster %s as of %s, entry %d, %s", h.ClusterID, h.Time.Format(time.RFC3339), h.Index, cmdutil.SizeText(h.Bytes))
	if h.Encrypted() {
		text += ", encrypted"
	}
	return text
}

type snapshotVerify struct {
	backupFile
	MasterKeyFlag
}

// Run succeeds only if everything in the backup can be restored.
func (c *snapshotVerify) Run(out *cmdutil.Console) error {
	return c.read(out, c.MasterKeyFile, func(r *backup.Reader, keys *keyring.Ring) error {
		others, othersText, secretsKey := map[string]int{}, "", ""
		r.Inspect = func(v raftfsm.View) {
			secretsKey = v.Identities().MasterKey()
			for _, other := range usage.Others(v.Usage()) {
				if other.Kind.Name == "pending invocations" { // already counted in backup.Contents.Jobs
					continue
				}
				others[strings.ReplaceAll(other.Kind.Name, " ", "_")] = other.Count
				othersText += fmt.Sprintf("; %d %s", other.Count, other.Kind.Name)
			}
		}
		found, err := backup.Verify(r)
		if err != nil {
			return err
		}
		var problem error
		if keys != nil && lacksKey(keys, secretsKey) { // an unencrypted backup can be verified without any key
			problem = errors.New(lackingKeyText(secretsKey))
		}
		if found.Lost > 0 {
			problem = errors.Join(problem,
				fmt.Errorf("the bodies of %d messages were damaged before the backup was taken; everything else can be restored", found.Lost))
		}
		response := struct {
			OK bool `json:"ok"`
			backup.Header
			backup.Contents
			Others     map[string]int `json:"other_resources,omitempty"`
			SecretsKey string         `json:"secrets_master_key,omitempty"`
		}{problem == nil, r.Header, found, others, secretsKey}
		text := fmt.Sprintf("%s\n%d queues with %d messages; %d topics with %d subscriptions, %d pending deliveries and %d archived messages%s",
			backupOrigin(r.Header), found.Queues, found.Messages, found.Topics, found.Subscriptions, found.Jobs, found.Archived, othersText)
		if secretsKey != "" {
			text += "\na restored node needs master key " + secretsKey + " for its secret access keys"
		}
		if response.OK {
			return c.tell(out, response, text+"\nok")
		}
		return errors.Join(c.tell(out, response, text), problem)
	})
}

type snapshotRestore struct {
	backupFile
	Data string `required:"" type:"path" placeholder:"DIR" help:"Data directory to create. It must not contain the data of a node."`
	Node string `default:"n1" placeholder:"NAME" help:"Name of the new node (default: ${default})."`
	MasterKeyFlag
	Encrypt bool `help:"Encrypt the new data directory with the keys in --master-key-file. This is implied if the backup is encrypted."`
}

// Validate checks the flags. Kong calls it after parsing.
func (c *snapshotRestore) Validate() error {
	if c.Encrypt && c.MasterKeyFile == "" {
		return servecmd.ErrEncryptNeedsKey
	}
	return servecmd.CheckNodeFlags(c.Data, c.Node)
}

func (c *snapshotRestore) Run(out *cmdutil.Console) error {
	return c.read(out, c.MasterKeyFile, func(r *backup.Reader, keys *keyring.Ring) error {
		restore := backup.Restore
		if c.Encrypt {
			restore = backup.RestoreEncrypted
		}
		made, err := restore(out.Ctx, r, c.Data, c.Node)
		if err != nil {
			return fmt.Errorf("not restored: %w", err)
		}
		_, _ = fmt.Fprintln(out.Stderr, revocationWarning("after "+r.Header.Time.Format(time.RFC3339)))
		if keys != nil && lacksKey(keys, made.Needs.MasterKey) {
			_, _ = fmt.Fprintln(out.Stderr, "Warning: "+lackingKeyText(made.Needs.MasterKey)+".")
		}
		response := struct {
			ClusterID string        `json:"cluster_id"`
			Node      string        `json:"node"`
			Paused    int           `json:"paused"`    // number of paused subscriptions, targets, schedules and event source mappings
			Encrypted bool          `json:"encrypted"` // whether the new data directory is encrypted
			Backup    backup.Header `json:"backup"`
		}{made.Identity.ClusterID, c.Node, made.Paused, made.Needs.Encrypted, r.Header}
		text := fmt.Sprintf("Restored %s.\n", backupOrigin(r.Header))
		if !response.Encrypted { // for an encrypted directory, startCommand adds its own note
			text += "The directory is not encrypted. To encrypt it, restore to a new directory with --encrypt.\n"
		}
		text += fmt.Sprintf("Start the new cluster %s with:\n%s", response.ClusterID, startCommand(c.Node, c.Data, made.Needs))
		if made.Paused > 0 {
			text += fmt.Sprintf("Deliveries of %d subscriptions, targets, schedules and event source mappings are paused. Once the old cluster has stopped, resume them with:\n"+
				"  holdfast topic resume --all%s\n", made.Paused, localAdminFlag())
		}
		return c.tell(out, response, strings.TrimSuffix(text, "\n"))
	})
}

// lacksKey reports whether keys lacks needed, the master key that encrypts the secret access keys. Between a restart
// with a new master key and a reseal, it can differ from the key that opens the backup or data directory.
func lacksKey(keys *keyring.Ring, needed string) bool {
	return needed != "" && !slices.Contains(keys.Fingerprints(), needed)
}

func lackingKeyText(needed string) string {
	return fmt.Sprintf("secret access keys are encrypted with master key %s, which is not in --master-key-file; a node is not ready without it", needed)
}
