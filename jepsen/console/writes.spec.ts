import type { Page } from "@playwright/test";
import { account, expect, picture, test } from "./fixtures/index.ts";

const outcome = (page: Page) => page.getByRole("main").getByRole("status");

async function purge(page: Page, name: string) {
  await page.getByLabel("type the queue name").fill(name);
  await page.getByRole("button", { name: "Purge 1 message" }).click();
}

for (const javaScriptEnabled of [true, false]) {
  test(`a purge wants the name, ${javaScriptEnabled ? "with" : "without"} scripts`, async ({ node, newBrowser, watch }) => {
    watch.allow(400);
    const page = await newBrowser({ javaScriptEnabled });
    await node.deadLetter("orders", "one");
    await page.goto(node.queuePage("orders-dead", "/purge"));
    await purge(page, "orders");
    await expect(page.getByRole("alert")).toContainText("Nothing was changed");
    expect(await node.count("orders-dead")).toBe(1);
    if (javaScriptEnabled) await picture(page, "purge-refused");
    await purge(page, "orders-dead");
    await expect(outcome(page)).toHaveText("Purged orders-dead.");
    expect(await node.count("orders-dead")).toBe(0);
  });
}

test("a purge spares a queue that was made anew meanwhile", async ({ page, node, watch }) => {
  watch.allow(409);
  await node.command("settings", "set", "delete-wait", "0s");
  await node.createQueue("orders");
  await node.send("orders", "old");
  await page.goto(node.queuePage("orders", "/purge"));
  await node.sqs("DeleteQueue", { QueueUrl: node.queueURL("orders") });
  await node.createQueue("orders");
  await node.send("orders", "new");
  await Promise.all([page.waitForResponse((r) => r.status() === 409), purge(page, "orders")]);
  await expect(page.getByRole("main")).toContainText("recreated");
  expect(await node.receive("orders")).toMatchObject([{ Body: "new" }]);
});

test("ticked messages are moved after one confirmation", async ({ page, node }) => {
  for (const body of ["first", "second", "third"]) await node.deadLetter("orders", body);
  await page.goto(node.queuePage("orders-dead"));
  for (const hasText of ["first", "third"]) await page.getByRole("row").filter({ hasText }).getByRole("checkbox").check();
  await page.getByRole("button", { name: "Redrive 2" }).click();
  await expect(page.getByRole("heading", { name: "Redrive 2 messages?" })).toBeVisible();
  await picture(page, "move-ticked");
  await page.getByRole("button", { name: "Redrive 2" }).click();
  await expect(outcome(page)).toContainText("Redrove 2 messages");
  expect(await node.receive("orders-dead")).toMatchObject([{ Body: "second" }]);
});

test("move all leaves the dead letter that came after the page", async ({ page, node }) => {
  for (const body of ["one", "two", "three"]) await node.deadLetter("orders", body);
  await page.goto(node.queuePage("orders-dead", "/redrive"));
  await picture(page, "move-all");
  await node.deadLetter("orders", "four");
  await page.getByRole("button", { name: "Redrive 3" }).click();
  await expect(outcome(page)).toContainText("3 messages");
  await picture(page, "move-started");
  await expect.poll(() => node.admin("GET", `/queues/${account}/orders-dead/tasks`)).toMatchObject([{ status: "completed", moved: 3 }]);
  expect(await node.count("orders")).toBe(3);
  expect(await node.receive("orders-dead")).toMatchObject([{ Body: "four" }]);
});

test("a double click sends one message, also if its requests reach several nodes", async ({ page, start }) => {
  const nodes = await start.cluster();
  const [node] = nodes;
  await node.createQueue("orders");
  for (const member of nodes) await member.caughtUp(`/queues/${account}/orders`);
  await page.goto(node.queuePage("orders", "/send"));
  await page.getByLabel("Body").fill("one\ntwo");
  await picture(page, "send-filled");
  const [sent] = await Promise.all([
    page.waitForRequest((r) => r.method() === "POST"),
    page.getByRole("button", { name: "Send" }).dblclick(),
  ]);
  await expect(outcome(page)).toContainText("Sent 1 message");

  // A browser may merge the two clicks, so the form goes once more to each node.
  for (const other of nodes) {
    const again = await fetch(other.queuePage("orders", "/send"), { method: "POST", body: new URLSearchParams(sent.postData() ?? "") });
    expect(new URL(again.url).search).toBe(new URL(page.url()).search);
  }
  expect(await node.receive("orders")).toMatchObject([{ Body: "one\ntwo" }]);
});
