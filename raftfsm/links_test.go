package raftfsm

import (
	"encoding/json"
	"strings"
	"testing"

	"holdfast.internal/sns"
)

func TestLinksNameTheRenderingNodeUnlessConfigured(t *testing.T) {
	const own, chosen = "http://n2.test:4566", "https://chosen.test"
	seeded := DefaultSettings().SNSURL
	for _, tt := range []struct {
		setting      SetSetting
		afterPublish bool
		link, cert   string
	}{
		{SetSetting{"public-url", ""}, false, own, own},
		{SetSetting{"public-url", chosen}, false, chosen, chosen},
		{SetSetting{"public-url", chosen}, true, own, own},
		{SetSetting{"public-url", seeded}, false, seeded, seeded},
		{SetSetting{"sns-url", chosen}, false, chosen, chosen},
		{SetSetting{"sns-cert-url", chosen}, false, own, chosen},
		{SetSetting{"sns-cert-url", seeded}, false, own, seeded},
	} {
		m := newTestMachine(t)
		m.SetAPIURL(own)
		m.must(AddSigningKey{Key: testSigningKey()})
		m.subscribeEndpoint(1, sns.HTTP)
		m.subscribe(2, "hooks", "q")
		if !tt.afterPublish {
			m.must(tt.setting)
		}
		m.now++
		m.publishTexts("hooks", 1)
		m.must(tt.setting)
		for _, body := range [][]byte{m.attemptAll(sns.Succeeded)[0], m.contents("q")[0].Body} {
			var e struct{ UnsubscribeURL, SigningCertURL string }
			err := json.Unmarshal(body, &e)
			if err != nil || !strings.HasPrefix(e.UnsubscribeURL, tt.link+"/") || !strings.HasPrefix(e.SigningCertURL, tt.cert+"/") {
				t.Errorf("%+v: got %+v, %v", tt, e, err)
			}
		}
	}
}
