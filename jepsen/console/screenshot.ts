// Regenerates docs/console.png: the overview of a three-node cluster after enough traffic to fill the charts.
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { type Broker, expect, queueARN, signIn, test, topicARN } from "./fixtures/index.ts";
import { wide } from "./fixtures/looks.ts";

const minute = 60_000;
const duration = 14.5 * minute; // just within the shortest time axis
const rates = { orders: 24, payments: 17, emails: 9 }; // messages per second

async function produce(node: Broker, queue: string, count: number): Promise<void> {
  for (let left = count; left > 0; left -= 10) {
    const Entries = Array.from({ length: Math.min(left, 10) }, (_, i) => ({ Id: `${i}`, MessageBody: `{"order":${10_000 + left + i}}` }));
    await node.sqs("SendMessageBatch", { QueueUrl: node.queueURL(queue), Entries });
  }
}

/** Receives up to count messages, and returns the function that deletes them. */
async function consume(node: Broker, queue: string, count: number): Promise<() => Promise<unknown>> {
  const batches: object[][] = [];
  for (let left = count; left > 0; left -= 10) {
    const messages = await node.receive(queue, { MaxNumberOfMessages: Math.min(left, 10) });
    if (messages.length === 0) break;
    batches.push(messages.map(({ ReceiptHandle }, i) => ({ Id: `${i}`, ReceiptHandle })));
  }
  return () => Promise.all(batches.map((Entries) => node.sqs("DeleteMessageBatch", { QueueUrl: node.queueURL(queue), Entries })));
}

test("screenshot for the manual", async ({ page, start }) => {
  test.setTimeout(duration + 5 * minute);
  const [node] = await start.cluster({ signIn: true });
  const began = Date.now();
  await node.deadLetter("refunds", '{"order":10472}');
  await node.createQueue("dead-letters", { MessageRetentionPeriod: "1209600" });
  const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: queueARN("dead-letters"), maxReceiveCount: 5 });
  for (const queue of [...Object.keys(rates), "shipping", "analytics"]) await node.createQueue(queue, { RedrivePolicy });
  await node.sns("CreateTopic", { Name: "order-events" });
  for (const queue of ["shipping", "analytics"]) {
    await node.command("topic", "subscribe", "order-events", "--queue", queue);
  }
  await node.sns("Publish", { TopicArn: topicARN("order-events"), Message: '{"event":"paid"}' });
  await expect.poll(() => node.count("analytics")).toBe(1);

  let deletions: (() => Promise<unknown>)[] = [];
  for (let progress = 0; progress < 1; progress = (Date.now() - began) / duration) {
    const second = sleep(1000);
    const load = 0.9 + 0.1 * Math.sin(progress * 17) + 0.8 * Math.exp(-(((progress - 0.45) / 0.12) ** 2)); // a peak that consumers fall behind
    await Promise.all(deletions.map((run) => run()));
    await Promise.all(Object.entries(rates).map(([queue, rate]) => produce(node, queue, Math.round(rate * load))));
    await node.sns("Publish", { TopicArn: topicARN("order-events"), Message: '{"event":"paid"}' });
    deletions = await Promise.all(
      Object.entries({ ...rates, shipping: 2 }).map(([queue, rate]) => consume(node, queue, Math.round(rate * 1.25))),
    );
    await second;
  }

  await page.setViewportSize(wide);
  await page.goto(node.url());
  await signIn(page);
  await expect(page.getByRole("list", { name: "Findings" })).toContainText("refunds-dead");
  await page.mouse.move(0, 0);
  await page.screenshot({ path: fileURLToPath(new URL("../../docs/console.png", import.meta.url)) });
});
