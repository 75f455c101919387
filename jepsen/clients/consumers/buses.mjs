// Routes an event through a bus and fires a schedule with the AWS SDK for JavaScript v3: node buses.mjs ENDPOINT.
import assert from "node:assert/strict";
import { EventBridge, ResourceAlreadyExistsException } from "@aws-sdk/client-eventbridge";
import { ResourceNotFoundException, Scheduler } from "@aws-sdk/client-scheduler";
import { SQS } from "@aws-sdk/client-sqs";

const endpoint = process.argv[2];
assert.ok(endpoint, "usage: node buses.mjs ENDPOINT");
const options = { endpoint, region: "us-east-1", credentials: { accessKeyId: "test", secretAccessKey: "test" }, maxAttempts: 1 };
const events = new EventBridge(options);
const scheduler = new Scheduler(options);
const sqs = new SQS(options);

const { QueueUrl } = await sqs.createQueue({ QueueName: "javascript-buses", Attributes: { VisibilityTimeout: "3600" } });
const Arn = "arn:aws:sqs:us-east-1:000000000000:javascript-buses";

/** @returns {Promise<string>} */
async function nextBody() {
  const { Messages = [] } = await sqs.receiveMessage({ QueueUrl, MaxNumberOfMessages: 10, WaitTimeSeconds: 20 });
  assert.equal(Messages.length, 1);
  return Messages[0].Body ?? "";
}

const EventBusName = "javascript";
await events.createEventBus({ Name: EventBusName });
await assert.rejects(events.createEventBus({ Name: EventBusName }), ResourceAlreadyExistsException);
assert.ok((await events.describeEventBus({ Name: EventBusName })).CreationTime instanceof Date);
await events.putRule({ EventBusName, Name: "orders", EventPattern: JSON.stringify({ source: ["shop"] }) });
await events.putTargets({ EventBusName, Rule: "orders", Targets: [{ Id: "queue", Arn }] });
const entry = { EventBusName, DetailType: "order", Detail: '{"total":101}', Time: new Date("2030-01-31T09:00:00.500Z") };
const put = await events.putEvents({ Entries: [{ ...entry, Source: "other" }, { ...entry, Source: "shop" }] });
const event = JSON.parse(await nextBody());
assert.deepEqual([event.id, event.time, event.detail], [put.Entries?.[1].EventId, "2030-01-31T09:00:00Z", { total: 101 }]);

const schedule = { GroupName: "javascript", Name: "daily" };
const EndDate = new Date("2199-01-01T00:00:00Z");
await scheduler.createScheduleGroup({ Name: schedule.GroupName });
await assert.rejects(scheduler.getSchedule(schedule), ResourceNotFoundException);
await scheduler.createSchedule({
  ...schedule,
  ScheduleExpression: "rate(1 day)",
  EndDate,
  FlexibleTimeWindow: { Mode: "OFF" },
  Target: { Arn, RoleArn: "arn:aws:iam::000000000000:role/unused", Input: "Grüße <&> 1" },
});
assert.equal(await nextBody(), "Grüße <&> 1");
assert.deepEqual((await scheduler.getSchedule(schedule)).EndDate, EndDate);
await scheduler.deleteSchedule(schedule);
console.log("javascript for buses and schedules: ok");
