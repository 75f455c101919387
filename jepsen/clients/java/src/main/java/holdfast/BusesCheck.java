package holdfast;

import static holdfast.CloudWatchCheck.configure;
import static holdfast.CloudWatchCheck.equal;
import static holdfast.CloudWatchCheck.fails;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.protocols.jsoncore.JsonNode;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequestEntry;
import software.amazon.awssdk.services.eventbridge.model.ResourceAlreadyExistsException;
import software.amazon.awssdk.services.eventbridge.model.Target;
import software.amazon.awssdk.services.scheduler.SchedulerClient;
import software.amazon.awssdk.services.scheduler.model.ResourceNotFoundException;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;

/** Routes an event through a bus and fires a schedule with the AWS SDK for Java v2. */
public final class BusesCheck {
  private static final String NAME = "java-buses";
  private static final String QUEUE_ARN = "arn:aws:sqs:us-east-1:000000000000:" + NAME;

  private final SqsClient sqs;
  private final String queueUrl;

  private BusesCheck(String endpoint) {
    sqs = configure(SqsClient.builder(), endpoint).build();
    queueUrl =
        sqs.createQueue(r -> r.queueName(NAME).attributesWithStrings(Map.of("VisibilityTimeout", "3600")))
            .queueUrl();
  }

  /** The only argument is the endpoint. */
  public static void main(String[] args) {
    BusesCheck check = new BusesCheck(args[0]);
    check.event(configure(EventBridgeClient.builder(), args[0]).build());
    check.schedule(configure(SchedulerClient.builder(), args[0]).build());
    System.out.println("java for buses and schedules: ok");
  }

  private void event(EventBridgeClient events) {
    events.createEventBus(r -> r.name(NAME));
    fails(ResourceAlreadyExistsException.class, () -> events.createEventBus(r -> r.name(NAME)));
    events.putRule(r -> r.eventBusName(NAME).name("orders").eventPattern("{\"source\":[\"shop\"]}"));
    Target target = Target.builder().id("queue").arn(QUEUE_ARN).build();
    events.putTargets(r -> r.eventBusName(NAME).rule("orders").targets(target));

    PutEventsRequestEntry.Builder entry =
        PutEventsRequestEntry.builder()
            .eventBusName(NAME)
            .detailType("order")
            .detail("{}")
            .time(Instant.parse("2030-01-31T09:00:00.500Z"));
    String id =
        events
            .putEvents(r -> r.entries(entry.source("other").build(), entry.source("shop").build()))
            .entries()
            .get(1)
            .eventId();
    Map<String, JsonNode> event = JsonNode.parser().parse(nextBody()).asObject();
    equal(event.get("id").asString(), id);
    equal(event.get("time").asString(), "2030-01-31T09:00:00Z");
  }

  private void schedule(SchedulerClient scheduler) {
    String input = "Grüße <&> 1";
    Instant end = Instant.parse("2199-01-01T00:00:00Z");
    scheduler.createScheduleGroup(r -> r.name(NAME));
    fails(ResourceNotFoundException.class, () -> scheduler.getSchedule(r -> r.groupName(NAME).name("daily")));
    scheduler.createSchedule(
        r ->
            r.groupName(NAME)
                .name("daily")
                .scheduleExpression("rate(1 day)")
                .endDate(end)
                .flexibleTimeWindow(w -> w.mode("OFF"))
                .target(t -> t.arn(QUEUE_ARN).roleArn("arn:aws:iam::000000000000:role/unused").input(input)));
    equal(nextBody(), input);
    equal(scheduler.getSchedule(r -> r.groupName(NAME).name("daily")).endDate(), end);
    scheduler.deleteSchedule(r -> r.groupName(NAME).name("daily"));
  }

  private String nextBody() {
    List<Message> messages =
        sqs.receiveMessage(r -> r.queueUrl(queueUrl).maxNumberOfMessages(10).waitTimeSeconds(20)).messages();
    equal(messages.size(), 1);
    return messages.get(0).body();
  }
}
