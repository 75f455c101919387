package adminclient

import (
	"cmp"
	"fmt"
	"os"
	"strings"

	"gopkg.in/ini.v1"

	"holdfast.internal/internal/cli/cmdutil"
)

// profileSection is the part of an AWS CLI profile that one file holds.
type profileSection struct {
	path   string
	values map[string]string
}

// readProfile returns the sections of a profile in order of precedence: the credentials file, then the config file.
func readProfile(name string) (sections []profileSection, err error) {
	for _, path := range []string{
		cmp.Or(os.Getenv("AWS_SHARED_CREDENTIALS_FILE"), "~/.aws/credentials"), cmp.Or(os.Getenv("AWS_CONFIG_FILE"), "~/.aws/config"),
	} {
		path, err := cmdutil.ExpandHome(path)
		if err != nil {
			return sections, err
		}
		options := ini.LoadOptions{Loose: true, InsensitiveKeys: true, SkipUnrecognizableLines: true, SpaceBeforeInlineComment: true}
		file, err := ini.LoadSources(options, path)
		if err != nil {
			return sections, fmt.Errorf("read %s: %w", path, err)
		}
		for _, section := range []string{name, "profile " + name} {
			sections = append(sections, profileSection{path, file.Section(section).KeysHash()})
		}
	}
	return sections, nil
}

// SelectedProfile returns the profile name in AWS_PROFILE, or "" if it is unset.
func SelectedProfile() string { return strings.TrimSpace(os.Getenv("AWS_PROFILE")) }

// profileSetting returns an optional setting of the selected profile. Unreadable files are
// skipped here and reported when the profile's key is needed.
func profileSetting(key string) string {
	if SelectedProfile() == "" {
		return ""
	}
	sections, _ := readProfile(SelectedProfile())
	for _, section := range sections {
		if value := section.values[key]; value != "" {
			return value
		}
	}
	return ""
}
