package admin

import (
	"fmt"
	"io"
	"net/http"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/raftfsm"
)

func (s *server) getSettings(w http.ResponseWriter, _ *http.Request) {
	s.respond(w, settingValues(s.Node.Settings()))
}

// putSetting changes a cluster-wide setting and responds with the resulting values of all settings.
func (s *server) putSetting(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(http.MaxBytesReader(w, r.Body, raftfsm.MaxSettingSize))
	if err != nil {
		s.refuse(w, http.StatusBadRequest, "the setting's value is incomplete or too long")
		return
	}
	name := r.PathValue("name")
	if err := checkDeliverySetting(name, string(value), s.Node.Settings().Version); err != nil {
		s.refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	if name == AccessSetting && !s.maySetAccess(w, r, raftfsm.PolicyMode(value)) {
		return
	}
	outcome, err := s.Node.Do(r.Context(), raftfsm.SetSetting{Name: name, Value: string(value)})
	if err != nil {
		s.refuseCondition(w, err)
		return
	}
	if outcome.Err != nil {
		s.refuse(w, http.StatusBadRequest, outcome.Err.Error())
		return
	}
	settings := s.Node.Settings()
	_ = settings.Set(name, string(value)) // a follower's state may not include the change yet
	values := settingValues(settings)
	note(r, "value", redact.URLs(values[name]))
	s.Logger.Info("setting changed", "name", name, "value", values[name], "index", outcome.Index)
	s.respond(w, values)
}

// checkDeliverySetting validates a delivery setting, which the state machine cannot (see raftfsm.DeliverySettings).
func checkDeliverySetting(name, value string, version uint32) error {
	settings := raftfsm.DefaultSettings()
	_ = settings.Set(name, value) // the state machine rejects the values that Set rejects
	d := settings.Delivery
	if err := delivery.Rules(d).Check(); err != nil {
		return err
	}
	if version < binding.Version && binding.NeedsVersion(d.Functions, d.FunctionTimeout, d.FunctionConcurrency) {
		return fmt.Errorf("setting %s: an entry with an account or * needs state version %d; upgrade all members, and set state-version-limit to 0 if it is set", name, binding.Version)
	}
	return nil
}

func settingValues(settings raftfsm.Settings) map[string]string {
	values := map[string]string{}
	for _, setting := range settings.List() {
		values[setting.Name] = setting.Value
	}
	return values
}
