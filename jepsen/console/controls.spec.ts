import type { Page } from "@playwright/test";
import { account, expect, picture, queueARN, test } from "./fixtures/index.ts";

const follow = (page: Page, name: string) => page.getByRole("main").getByRole("link", { name, exact: true }).first().click();
const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();
const outcome = (page: Page) => page.getByRole("main").getByRole("status");

const punctuation = "-!\"#$%&'()*+,./:;<=>?@[\\]^_`{|}~";

test("a pause outlasts a settings form that was already open", async ({ page, node, newBrowser }) => {
  await node.createQueue("orders");
  await node.send("orders", "one");
  const settings = await newBrowser();
  await settings.goto(node.queuePage("orders", "/edit"));

  await page.goto(node.queuePage("orders"));
  await follow(page, "Pause…");
  await page.getByLabel("Duration").selectOption("1 hour");
  await press(page, "Pause queue");
  await expect(outcome(page)).toHaveText("Paused orders.");

  await settings.getByLabel("Visibility timeout").fill("90");
  await press(settings, "Save");
  await expect(settings.locator("#done")).toHaveText("Queue updated.");
  expect(await node.receive("orders")).toEqual([]);

  await follow(page, "View queue");
  await picture(page, "queue-paused");
  await follow(page, "Resume…");
  await press(page, "Resume queue");
  await expect(outcome(page)).toHaveText("Resumed orders.");
  expect(await node.receive("orders")).toMatchObject([{ Body: "one" }]);
});

test("the form sets both attributes", async ({ page, node }) => {
  await node.createQueue("orders.fifo", { FifoQueue: "true" });
  await page.goto(node.queuePage("orders.fifo", "/edit"));
  await page.getByLabel("Paused until").fill("2099-01-01T00:00:00Z");
  await page.getByLabel("Park a group after receives").fill("3");
  await press(page, "Save");
  await expect(page.locator("#done")).toHaveText("Queue updated.");
  expect(await node.admin("GET", `/queues/${account}/orders.fifo`)).toMatchObject({
    attributes: { PausedUntil: "4070908800", ParkAfterReceives: "3" },
  });
});

for (const javaScriptEnabled of [true, false]) {
  test(`a group is parked and unparked ${javaScriptEnabled ? "with" : "without"} JavaScript`, async ({ node, newBrowser }) => {
    const page = await newBrowser({ javaScriptEnabled });
    const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: queueARN("dead.fifo"), maxReceiveCount: 5 });
    await node.createQueue("dead.fifo", { FifoQueue: "true" });
    await node.createQueue("orders.fifo", { FifoQueue: "true", ContentBasedDeduplication: "true", RedrivePolicy });
    for (const body of ["first", "second"]) await node.send("orders.fifo", body, { MessageGroupId: punctuation });

    await page.goto(node.queuePage("orders.fifo"));
    await follow(page, "Parked groups");
    await page.getByLabel("Message group ID").fill(punctuation);
    await press(page, "Park group");
    await expect(outcome(page)).toHaveText("Parked 1 group of orders.fifo.");
    expect(await node.receive("orders.fifo")).toEqual([]);

    await follow(page, "View parked groups");
    await follow(page, punctuation);
    const row = page.getByRole("row").filter({ hasText: "second" });
    await expect(row).toContainText("parked");
    await row.getByRole("link").click();
    await follow(page, "its group is parked");
    if (javaScriptEnabled) await picture(page, "parked-groups");
    await follow(page, "Unpark…");
    await page.getByLabel("Action for the first message").selectOption("dead-letter");
    if (javaScriptEnabled) await picture(page, "unpark-group");
    await press(page, "Unpark group");
    await expect(outcome(page)).toHaveText("Unparked 1 group of orders.fifo.");
    expect(await node.receive("dead.fifo")).toMatchObject([{ Body: "first" }]);
    expect(await node.receive("orders.fifo")).toMatchObject([{ Body: "second" }]);
  });
}
