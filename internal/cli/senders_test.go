package cli

import (
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

func TestFirstPolicyKeepsSubscriptionsOfOtherAccounts(t *testing.T) {
	s := serve(t, t.TempDir())
	own := s.operatorClients()
	topic, queue := own.TopicARN("earlier"), own.QueueARN("dead")
	createQueue(t, s, "dead", nil)
	snsCall(t, s, "CreateTopic", "Name", "earlier")
	snsCall(t, s, "AddPermission", "TopicArn", topic, "Label", "l", "AWSAccountId.member.1", "222222222222", "ActionName.member.1", "Subscribe")
	other, err := adminclient.AWSClients(&cmdutil.Console{Ctx: t.Context()}, s.Admin, "222222222222")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := other.SNS.Subscribe(t.Context(), &sns.SubscribeInput{
		TopicArn: &topic, Protocol: new("sqs"), Endpoint: new(other.QueueARN("inbox")),
		Attributes: map[string]string{"RedrivePolicy": `{"deadLetterTargetArn":"` + queue + `"}`},
	}); err != nil {
		t.Fatal(err)
	}
	s.apply(0, subscribing("later", "dead"))
	checkSaid(t, s.queuePolicy("dead"), topic)
}
