import type { Page } from "@playwright/test";
import { account, expect, picture, signIn, test, topicARN } from "./fixtures/index.ts";

const follow = (page: Page, name: string) => page.getByRole("main").getByRole("link", { name, exact: true }).click();
const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();
const field = (page: Page, label: string) => page.getByLabel(label, { exact: true });
const outcome = (page: Page) => page.locator("#done");

for (const javaScriptEnabled of [true, false]) {
  test(`a queue is created and edited ${javaScriptEnabled ? "with" : "without"} JavaScript`, async ({ node, newBrowser, watch }) => {
    watch.allow(400);
    const page = await newBrowser({ javaScriptEnabled });
    const attributes = () => node.admin<{ attributes: object }>("GET", `/queues/${account}/orders.fifo`);
    await page.goto(node.url());
    await follow(page, "Create queue");
    await expect(field(page, "Content-based deduplication")).toBeHidden();
    await field(page, "Name").fill("orders.fifo");
    await field(page, "Type").selectOption("FIFO");
    await field(page, "Content-based deduplication").check();
    await field(page, "Dead-letter queue").fill("dead.fifo");
    await page.getByText("Policies").click();
    await field(page, "Redrive allow policy").fill('{\n  "redrivePermission": "denyAll"\n}');
    await press(page, "Create queue");

    await expect(page.getByRole("alert")).toContainText(/does not exist.*Nothing was changed/s);
    await expect(field(page, "Content-based deduplication")).toBeChecked();
    await expect(field(page, "Redrive allow policy")).toBeVisible();
    if (javaScriptEnabled) await picture(page, "create-queue-rejected");
    await node.createQueue("dead.fifo", { FifoQueue: "true" });
    await press(page, "Create queue");
    await expect(outcome(page)).toHaveText("Queue created.");
    expect(await attributes()).toMatchObject({
      dead_letter_queue: `${account}/dead.fifo`,
      attributes: { ContentBasedDeduplication: "true" },
    });

    await follow(page, "Edit");
    await field(page, "Visibility timeout (seconds)").fill("90");
    await field(page, "Content-based deduplication").uncheck();
    const concurrent = { DelaySeconds: "5", RedriveAllowPolicy: '{"redrivePermission":"allowAll"}' };
    await node.sqs("SetQueueAttributes", { QueueUrl: node.queueURL("orders.fifo"), Attributes: concurrent });
    await press(page, "Save");
    await expect(outcome(page)).toContainText("updated");
    expect(await attributes()).toMatchObject({
      attributes: { ...concurrent, VisibilityTimeout: "90", ContentBasedDeduplication: "false" },
    });
  });
}

test("a topic is created, edited and subscribed to under access enforce", async ({ page, start, watch }) => {
  watch.allow(400);
  const node = await start.node({ signIn: true });
  await node.command("settings", "set", "access", "enforce");
  await node.createQueue("orders");
  const publish = (Message: string) => node.sns("Publish", { TopicArn: topicARN("events"), Message });
  await page.goto(node.url("/topics"));
  await signIn(page);
  await follow(page, "Create topic");
  await field(page, "Name").fill("events");
  await page.getByRole("button", { name: "Create topic" }).dblclick();
  await follow(page, "Edit");
  await field(page, "Display name").fill("<b>Events</b>");
  await press(page, "Save");
  await expect(page.getByText("<b>Events</b>")).toBeVisible();

  await follow(page, "Create subscription");
  await field(page, "Endpoint").fill("orders");
  await field(page, "Enable raw message delivery").check();
  await field(page, "Filter policy").fill("{");
  await press(page, "Create subscription");
  await expect(page.getByRole("alert")).toContainText(/FilterPolicy.*Already saved: the access policy of queue orders/s);
  await field(page, "Filter policy").clear();
  await press(page, "Create subscription");
  await expect(outcome(page)).toContainText("Subscription created");
  await publish("first");
  expect(await node.receive("orders")).toMatchObject([{ Body: "first" }]);

  await page
    .getByRole("row", { name: /orders/ })
    .getByRole("link", { name: "Edit" })
    .click();
  await field(page, "Filter policy scope").selectOption("Message body");
  await field(page, "Filter policy").fill('{"order": {"paid": [true]}}');
  await press(page, "Save");
  await expect(outcome(page)).toContainText("updated");
  for (const paid of [false, true]) await publish(JSON.stringify({ order: { paid } }));
  expect(await node.receive("orders")).toMatchObject([{ Body: '{"order":{"paid":true}}' }]);
});
