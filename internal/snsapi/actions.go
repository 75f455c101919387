package httpapi

// The versions of the two APIs of the Query protocol.
const (
	snsVersion = "2010-03-31"
	sqsVersion = "2012-11-05"
)

// snsActions are all actions of SNS.
var snsActions = table(snsNamespace,
	action{name: "AddPermission", run: addTopicPermission},
	action{name: "CheckIfPhoneNumberIsOptedOut", run: checkIfPhoneNumberIsOptedOut, output: true},
	action{name: "ConfirmSubscription", run: confirmSubscription, output: true, open: true},
	action{name: "CreatePlatformApplication", run: refusePush, output: true},
	action{name: "CreatePlatformEndpoint", run: refusePush, output: true},
	action{name: "CreateSMSSandboxPhoneNumber", run: refuseSandbox, output: true},
	action{name: "CreateTopic", run: createTopic, output: true},
	action{name: "DeleteEndpoint", run: refusePush},
	action{name: "DeletePlatformApplication", run: refusePush},
	action{name: "DeleteSMSSandboxPhoneNumber", run: refuseSandbox, output: true},
	action{name: "DeleteTopic", run: deleteTopic},
	action{name: "GetDataProtectionPolicy", run: getDataProtectionPolicy, output: true},
	action{name: "GetEndpointAttributes", run: refusePush, output: true},
	action{name: "GetPlatformApplicationAttributes", run: refusePush, output: true},
	action{name: "GetSMSAttributes", run: getSMSAttributes, output: true},
	action{name: "GetSMSSandboxAccountStatus", run: getSMSSandboxAccountStatus, output: true},
	action{name: "GetSubscriptionAttributes", run: getSubscriptionAttributes, output: true},
	action{name: "GetTopicAttributes", run: getTopicAttributes, output: true},
	action{name: "ListEndpointsByPlatformApplication", run: refusePush, output: true},
	action{name: "ListOriginationNumbers", run: listNothing("PhoneNumbers"), output: true},
	action{name: "ListPhoneNumbersOptedOut", run: listNothing("phoneNumbers"), output: true}, // AWS spells it so
	action{name: "ListPlatformApplications", run: listNothing("PlatformApplications"), output: true},
	action{name: "ListSMSSandboxPhoneNumbers", run: listNothing("PhoneNumbers"), output: true},
	action{name: "ListSubscriptions", run: listSubscriptions, output: true},
	action{name: "ListSubscriptionsByTopic", run: listSubscriptionsByTopic, output: true},
	action{name: "ListTagsForResource", run: listTagsForResource, output: true},
	action{name: "ListTopics", run: listTopics, output: true},
	action{name: "OptInPhoneNumber", run: optInPhoneNumber, output: true},
	action{name: "Publish", run: publish, output: true},
	action{name: "PublishBatch", run: publishBatch, output: true},
	action{name: "PutDataProtectionPolicy", run: putDataProtectionPolicy},
	action{name: "RemovePermission", run: removeTopicPermission},
	action{name: "SetEndpointAttributes", run: refusePush},
	action{name: "SetPlatformApplicationAttributes", run: refusePush},
	action{name: "SetSMSAttributes", run: setSMSAttributes, output: true},
	action{name: "SetSubscriptionAttributes", run: setSubscriptionAttributes},
	action{name: "SetTopicAttributes", run: setTopicAttributes},
	action{name: "Subscribe", run: subscribe, output: true},
	action{name: "TagResource", run: tagResource, output: true},
	action{name: "Unsubscribe", run: unsubscribe, open: true},
	action{name: "UntagResource", run: untagResource, output: true},
	action{name: "VerifySMSSandboxPhoneNumber", run: refuseSandbox, output: true},
)

// isSNS tells the requests of SNS from those of SQS: by their version, else by the
// action, and for an action that both or neither of them has by what the request
// was signed for. The links in SNS messages have no version.
func (r *request) isSNS(name string) bool {
	switch version, _ := r.in.Text("Version"); version {
	case snsVersion:
		return true
	case sqsVersion:
		return false
	}
	if one, other := snsActions[name] != nil, sqsActions[name] != nil; one != other {
		return one
	}
	return r.path.Name == "" && isScopedTo(r.credential, serviceSNS)
}

// findAction finds an action of SNS, IAM or STS.
func (r *request) findAction(name string, actions map[string]*action, version string) error {
	if name == "" {
		return &snsWireError{Code: snsMissingAction, Message: "The request must contain the parameter Action."}
	}
	a := actions[name]
	if a == nil {
		return &snsWireError{Code: snsInvalidAction, Message: "Could not find operation " + name + " for version " + version}
	}
	r.name, r.action = a.name, a
	return nil
}
