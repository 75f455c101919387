import { readFile } from "node:fs/promises";
import { Agent, request } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "@playwright/test";
import { type Broker, expect, long, picture, queueARN, test } from "./fixtures/index.ts";

const names = (page: Page) => page.locator("[data-row] th a");

/** Calls an action many times, unsigned and without fetch, which would take most of the time. */
async function callMany(node: Broker, action: string, count: number, input: (i: number) => object): Promise<void> {
  const agent = new Agent({ keepAlive: true, maxSockets: 64 });
  const headers = { "Content-Type": "application/x-amz-json-1.0", "X-Amz-Target": `AmazonSQS.${action}` };
  const call = (i: number) =>
    new Promise((resolve, reject) => {
      const sent = request(node.apiURL, { method: "POST", agent, headers }, (answer) => resolve(answer.resume().statusCode));
      sent.on("error", reject).end(JSON.stringify(input(i)));
    });
  const statuses = await Promise.all(Array.from({ length: count }, (_, i) => call(i)));
  agent.destroy();
  expect([...new Set(statuses)]).toEqual([200]);
}

/** Checks the size of the page. The long form also prints its load time. */
async function expectSmall(page: Page): Promise<void> {
  await page.waitForLoadState();
  const took = await page.evaluate(() => {
    const entry = performance.getEntriesByType("navigation")[0] as PerformanceNavigationTiming;
    return { firstByte: entry.responseStart - entry.requestStart, whole: entry.domComplete, bytes: entry.decodedBodySize };
  });
  expect(took.bytes).toBeLessThanOrEqual(60_000);
  if (!long) return;
  console.log(`${page.url()}: first byte ${took.firstByte.toFixed()} ms, whole ${took.whole.toFixed()} ms, ${took.bytes} bytes`);
}

/** The sum of utime and stime, which proc_pid_stat(5) counts in hundredths. */
async function processorSeconds(node: Broker): Promise<number> {
  const stat = await readFile(`/proc/${node.program.pid}/stat`, "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[11]) + Number(fields[12])) / 100;
}

test("ten thousand queues are ordered, filtered, shared and watched", async ({ page, context, node, newBrowser }) => {
  await callMany(node, "CreateQueue", 10_000, (i) => ({ QueueName: `team${String(i % 50).padStart(2, "0")}-orders-${i}` }));
  for (const queue of ["team49-orders-9999", "team49-orders-9999", "team07-orders-9957"]) await node.send(queue, "x");

  await test.step("a page has a hundred, and the right total", async () => {
    await page.goto(node.url("/queues"));
    await expect(names(page)).toHaveCount(100);
    await expect(page.getByText("10,000 queues")).toBeVisible();
    await expectSmall(page);
    await page.getByRole("link", { name: "Messages available" }).click();
    await expect(names(page).first()).toHaveText("team49-orders-9999");
    await expectSmall(page);
    await page.getByLabel("Filter by name").fill("team07");
    await page.keyboard.press("Enter");
    await expect(page.getByText("200 queues")).toBeVisible();
    await expect(names(page)).toHaveCount(100);
    await expect(names(page).first()).toHaveText("team07-orders-9957");
    await expectSmall(page);
  });

  await test.step("its address gives another browser the same view", async () => {
    const other = await newBrowser();
    await other.goto(page.url());
    await expect(names(other)).toHaveText(await names(page).allTextContents());
    await expect(other.getByLabel("Filter by name")).toHaveValue("team07");
    await expect(other.locator("[aria-sort=descending]")).toHaveText("Messages available");
    await other.close();
  });

  await test.step("twenty tabs load, and keep polling", async () => {
    await page.close();
    for (let i = 0; i < 20; i++) {
      const tab = await context.newPage();
      await tab.goto(node.url("/queues?sort=visible&order=desc"));
      expect(await tab.evaluate(() => [document.visibilityState, document.querySelectorAll("[data-row]").length])).toEqual([
        "visible",
        100,
      ]);
    }
    if (!long) return;
    let polls = 0;
    context.on("response", () => polls++);
    const before = await processorSeconds(node);
    await sleep(60_000);
    const share = ((await processorSeconds(node)) - before) / 60;
    console.log(`${polls} polls in a minute: ${(100 * share).toFixed(1)} % of a core`);
    await expect.poll(() => polls).toBeGreaterThanOrEqual(200);
  });
});

test("looking at a message does not receive it", async ({ page, node }) => {
  await node.createQueue("dead");
  await node.createQueue("orders", { RedrivePolicy: JSON.stringify({ deadLetterTargetArn: queueARN("dead"), maxReceiveCount: 1 }) });
  const id = await node.send("orders", "an apple");
  await page.goto(node.queuePage("orders"));
  await page.getByRole("link", { name: id }).click();
  await page.waitForURL(/messages/);
  for (let i = 1; i < 20; i++) await page.reload();
  await expect(page.locator("#receives")).toHaveText("0");
  expect(await node.receive("orders")).toMatchObject([{ MessageId: id, Attributes: { ApproximateReceiveCount: "1" } }]);
});

test("a body of 1 MiB is cut in the list, and whole on its page and as a file", async ({ page, node }) => {
  const body = "the end".padStart(2 ** 20, "0123456789,");
  await node.createQueue("orders");
  const id = await node.send("orders", body);
  await page.goto(node.queuePage("orders"));
  await expect(page.locator(".excerpt")).toHaveText(`${body.slice(0, 200)}…`);
  await expectSmall(page);
  await page.getByRole("link", { name: id }).click();
  await page.waitForURL(/messages/);
  expect((await page.locator("main").textContent())?.includes(body)).toBe(true);
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name: "Download" }).click()]);
  expect((await readFile(await download.path())).equals(Buffer.from(body))).toBe(true);
});

test("updates leave ticks, focus, selected text and rows as they are", async ({ page, node }) => {
  for (const body of ["apple", "berry", "cherry"]) await node.deadLetter("orders", body);
  await page.goto(node.queuePage("orders-dead"));
  const ticks = page.getByRole("checkbox");
  await ticks.nth(0).check();
  await ticks.nth(2).check();
  await page.getByText("berry").evaluate((text) => getSelection()?.selectAllChildren(text));
  const place = await ticks.nth(2).boundingBox();

  const [first] = await node.receive("orders-dead", { MaxNumberOfMessages: 1 });
  await node.sqs("DeleteMessage", { QueueUrl: node.queueURL("orders-dead"), ReceiptHandle: first?.ReceiptHandle });
  for (const body of ["date", "elder"]) await node.send("orders-dead", body);
  await expect(page.locator("[data-live=visible]")).toHaveText("4");

  const bodies = page.locator(".excerpt code");
  await expect(bodies).toHaveText(["apple", "berry", "cherry"]);
  await expect(page.getByRole("checkbox", { checked: true })).toHaveCount(2);
  await expect(page.getByRole("button", { name: "Redrive 2" })).toBeVisible();
  await expect(ticks.nth(2)).toBeFocused();
  expect(await ticks.nth(2).boundingBox()).toEqual(place);
  expect(await page.evaluate(() => String(getSelection()))).toBe("berry");
  await page.getByRole("link", { name: "3 changes" }).click();
  await expect(bodies).toHaveText(["berry", "cherry", "date", "elder"]);
});

test("a long search goes on by itself, unless it is stopped", async ({ page, node }) => {
  await node.createQueue("orders");
  const hay = Array.from({ length: 10 }, (_, i) => ({ Id: String(i), MessageBody: "hay" }));
  await callMany(node, "SendMessageBatch", 1000, () => ({ QueueUrl: node.queueURL("orders"), Entries: hay }));
  await node.send("orders", "a needle");
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(3_600_000);
  await page.goto(node.queuePage("orders", "?text=needle"));
  await page.getByRole("button", { name: "Stop" }).click();
  await page.clock.runFor(1000);
  await expect(page.getByText("10,000 of 10,001 searched")).toBeVisible();
  await page.clock.resume();
  await page.reload({ waitUntil: "commit" });
  await expect(page.locator(".excerpt")).toHaveText("a needle");
});

test("the tail shows what happens, and leads to the message", async ({ page, node }) => {
  await node.createQueue("orders");
  await page.goto(node.queuePage("orders", "/tail"));
  await page.getByRole("button", { name: "Start" }).click();
  await expect(page.getByRole("button", { name: "Stop" })).toBeVisible();
  const id = await node.send("orders", "an apple");
  await node.receive("orders");
  await expect(page.locator("#events tr")).toHaveText([/received/, /sent/]);
  await picture(page, "tail-running");
  await page.getByRole("button", { name: "Stop" }).click();
  await page.getByRole("link", { name: id }).first().click();
  await expect(page.getByText("an apple")).toBeVisible();
});
