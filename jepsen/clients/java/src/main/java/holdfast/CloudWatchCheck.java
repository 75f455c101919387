package holdfast;

import java.net.URI;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.CloudWatchException;
import software.amazon.awssdk.services.cloudwatch.model.Datapoint;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.GetMetricStatisticsRequest;
import software.amazon.awssdk.services.cloudwatch.model.InvalidParameterCombinationException;
import software.amazon.awssdk.services.cloudwatch.model.InvalidParameterValueException;
import software.amazon.awssdk.services.cloudwatch.model.Metric;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataResult;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;
import software.amazon.awssdk.services.cloudwatch.model.ResourceNotFoundException;
import software.amazon.awssdk.services.cloudwatch.model.Statistic;
import software.amazon.awssdk.services.cloudwatch.model.Tag;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;

/**
 * Calls every CloudWatch operation with the AWS SDK for Java v2. The broker's minute lasts one
 * second. CLOUDWATCH_PROTOCOL names the protocol that the SDK must speak.
 */
public final class CloudWatchCheck implements ExecutionInterceptor {
  private static final String ALARM = "orders waiting";
  private static final String PROTOCOL = System.getenv("CLOUDWATCH_PROTOCOL");

  private final List<SdkHttpRequest> requests = new ArrayList<>();
  private final CloudWatchClient cloudWatch;
  private final SnsClient sns;
  private final SqsClient sqs;

  private CloudWatchCheck(String endpoint) {
    cloudWatch =
        configure(CloudWatchClient.builder(), endpoint)
            .overrideConfiguration(c -> c.addExecutionInterceptor(this))
            .build();
    sns = configure(SnsClient.builder(), endpoint).build();
    sqs = configure(SqsClient.builder(), endpoint).build();
  }

  /** The only argument is the endpoint. */
  public static void main(String[] args) {
    CloudWatchCheck check = new CloudWatchCheck(args[0]);
    check.metrics();
    check.alarms();
    String type = PROTOCOL.equals("query") ? "application/x-www-form-urlencoded" : "application/cbor";
    for (SdkHttpRequest request : check.requests) {
      equal(request.firstMatchingHeader("Content-Type").orElseThrow().split(";")[0], type);
    }
    System.out.printf("java for cloudwatch (%s): ok%n", PROTOCOL);
  }

  static <B extends AwsClientBuilder<B, ?>> B configure(B builder, String endpoint) {
    return builder
        .endpointOverride(URI.create(endpoint))
        .region(Region.US_EAST_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")));
  }

  @Override
  public void beforeTransmission(Context.BeforeTransmission context, ExecutionAttributes unused) {
    requests.add(context.httpRequest());
  }

  private void metrics() {
    Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS).minusSeconds(5);
    Instant end = start.plusSeconds(60);
    Dimension till = Dimension.builder().name("Till").value("<1> & 2").build();
    Metric latency = Metric.builder().namespace("Shop").metricName("Latency").dimensions(till).build();
    MetricDatum.Builder datum =
        MetricDatum.builder().metricName("Latency").dimensions(till).timestamp(start).unit("Seconds");
    List<MetricDatum> data = IntStream.range(0, 400).mapToObj(i -> datum.value(i / 2.0).build()).toList();
    cloudWatch.putMetricData(r -> r.namespace("Shop").metricData(data));
    equal(requests.get(0).firstMatchingHeader("Content-Encoding").orElse(""), "gzip");
    equal(cloudWatch.listMetrics(r -> r.namespace("Shop")).metrics(), List.of(latency));

    GetMetricStatisticsRequest.Builder request =
        GetMetricStatisticsRequest.builder()
            .namespace("Shop")
            .metricName("Latency")
            .dimensions(till)
            .startTime(start)
            .endTime(end)
            .period(60);
    fails(InvalidParameterCombinationException.class, () -> cloudWatch.getMetricStatistics(request.build()));
    request.statistics(Statistic.SAMPLE_COUNT, Statistic.MINIMUM, Statistic.AVERAGE);
    Datapoint.Builder point = Datapoint.builder().timestamp(start).unit("Seconds");
    equal(
        cloudWatch.getMetricStatistics(request.build()).datapoints(),
        List.of(point.sampleCount(400.0).minimum(0.0).average(99.75).build()));
    fails(InvalidParameterValueException.class, () -> cloudWatch.getMetricStatistics(request.period(61).build()));

    List<MetricDataResult> results =
        cloudWatch
            .getMetricData(
                r ->
                    r.startTime(start)
                        .endTime(end)
                        .metricDataQueries(
                            q -> q.id("m").returnData(false).metricStat(s -> s.metric(latency).period(60).stat("Maximum")),
                            q -> q.id("e").expression("m * 2").label("Twice")))
            .metricDataResults();
    MetricDataResult.Builder result = MetricDataResult.builder().id("e").label("Twice").statusCode("Complete");
    equal(results, List.of(result.timestamps(start).values(399.0).build()));
  }

  private void alarms() {
    Instant start = Instant.now().minusSeconds(5);
    String orders = sqs.createQueue(r -> r.queueName("orders")).queueUrl();
    String inbox = sqs.createQueue(r -> r.queueName("inbox")).queueUrl();
    String topic = sns.createTopic(r -> r.name("alarms")).topicArn();
    sns.subscribe(r -> r.topicArn(topic).protocol("sqs").endpoint("arn:aws:sqs:us-east-1:000000000000:inbox"));
    String visible = "ApproximateNumberOfMessagesVisible";
    Dimension queue = Dimension.builder().name("QueueName").value("orders").build();
    cloudWatch.putMetricAlarm(
        r ->
            r.alarmName(ALARM)
                .namespace("AWS/SQS")
                .metricName(visible)
                .dimensions(queue)
                .statistic(Statistic.MAXIMUM)
                .period(60)
                .evaluationPeriods(1)
                .comparisonOperator("GreaterThanThreshold")
                .threshold(0.5)
                .alarmActions(topic)
                .tags(Tag.builder().key("a").value("1").build()));
    sqs.sendMessage(r -> r.queueUrl(orders).messageBody("order"));
    List<Message> messages = List.of();
    for (int i = 0; i < 15 && messages.isEmpty(); i++) {
      messages = sqs.receiveMessage(r -> r.queueUrl(inbox).waitTimeSeconds(20)).messages();
    }
    equal(messages.size(), 1);
    equal(messages.get(0).body().contains("ALARM: \\\"" + ALARM + "\\\""), true);

    MetricAlarm alarm = describe().get(0);
    equal(List.of(alarm.stateValueAsString(), alarm.threshold()), List.of("ALARM", 0.5));
    Instant updated = alarm.stateUpdatedTimestamp();
    equal(updated.isAfter(start) && updated.isBefore(Instant.now().plusSeconds(5)), true);
    equal(
        cloudWatch.describeAlarmsForMetric(r -> r.namespace("AWS/SQS").metricName(visible).dimensions(queue)).metricAlarms(),
        List.of(alarm));

    cloudWatch.disableAlarmActions(r -> r.alarmNames(ALARM));
    equal(describe().get(0).actionsEnabled(), false);
    cloudWatch.enableAlarmActions(r -> r.alarmNames(ALARM));
    equal(describe().get(0).actionsEnabled(), true);
    Runnable setState = () -> cloudWatch.setAlarmState(r -> r.alarmName(ALARM).stateValue("OK").stateReason("a drill"));
    setState.run();
    equal(
        cloudWatch.describeAlarmHistory(r -> r.alarmName(ALARM).startDate(start)).alarmHistoryItems().stream()
            .anyMatch(item -> item.historySummary().equals("Alarm updated from ALARM to OK")),
        true);

    Tag tag = Tag.builder().key("b").value("2").build();
    cloudWatch.tagResource(r -> r.resourceARN(alarm.alarmArn()).tags(tag));
    cloudWatch.untagResource(r -> r.resourceARN(alarm.alarmArn()).tagKeys("a"));
    equal(cloudWatch.listTagsForResource(r -> r.resourceARN(alarm.alarmArn())).tags(), List.of(tag));
    cloudWatch.deleteAlarms(r -> r.alarmNames(ALARM));
    equal(describe(), List.of());
    fails(ResourceNotFoundException.class, () -> cloudWatch.tagResource(r -> r.resourceARN(alarm.alarmArn()).tags(tag)));
    // This SDK has no class for the code ResourceNotFound.
    equal(fails(CloudWatchException.class, setState).awsErrorDetails().errorCode(), "ResourceNotFound");
  }

  private List<MetricAlarm> describe() {
    return cloudWatch.describeAlarms(r -> r.alarmNames(ALARM)).metricAlarms();
  }

  static void equal(Object got, Object want) {
    if (!Objects.equals(got, want)) {
      throw new AssertionError("got " + got + ", want " + want);
    }
  }

  static <E extends RuntimeException> E fails(Class<E> type, Runnable call) {
    try {
      call.run();
    } catch (RuntimeException e) {
      if (type.isInstance(e)) {
        return type.cast(e);
      }
      throw e;
    }
    throw new AssertionError("succeeded, want " + type.getSimpleName());
  }
}
