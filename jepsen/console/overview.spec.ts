import type { Page } from "@playwright/test";
import { expect, picture, test } from "./fixtures/index.ts";

/** Has a page poll early, as when its tab is shown again, until something is true of it. */
async function pollUntil(page: Page, holds: () => Promise<boolean>): Promise<void> {
  await expect(async () => {
    await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
    expect(await holds()).toBe(true);
  }).toPass({ intervals: [250] });
}

test("a fresh node is well, and a dead letter shows without a click", async ({ page, node }) => {
  const documents: string[] = [];
  page.on("response", (response) => {
    if (response.headers()["content-type"]?.startsWith("text/html")) documents.push(response.url());
  });
  await page.goto(node.adminURL);
  await expect(page.locator("h1")).toHaveText("No problems found");
  await expect(page.getByText("Console sign-in disabled")).toBeVisible();
  const findings = page.getByRole("list", { name: "Findings" });
  await expect(findings).toHaveCount(0);
  expect(documents).toEqual([node.url()]);
  await picture(page, "overview-fresh");

  await node.deadLetter("orders", "poison");
  await expect(findings).toContainText(/orders-dead.*since \d{4}-/s);
  await expect(page).toHaveTitle(/^1 finding/);
  await findings.getByRole("link", { name: "orders-dead" }).click();
  await expect(page.locator("h1")).toContainText("orders-dead");
});

test("members that fail are named, down to the last", async ({ page, start, watch }) => {
  const [n1, n2, n3] = await start.cluster();
  await n1.deadLetter("orders", "poison");
  const shows = (text: string | RegExp) => pollUntil(page, () => page.getByText(text).first().isVisible());
  await page.goto(n1.url("/cluster"));
  await shows("can be restarted one at a time");
  await pollUntil(page, async () => (await page.getByRole("cell", { name: /iB free/ }).count()) === 3);
  await picture(page, "cluster-well");

  await n3.kill();
  await shows("n3 is down");
  await expect(page.getByText("Do not restart any node now")).toBeVisible();
  await expect(page.locator(`a[href="${n3.url()}"]`)).toHaveText("Open console");
  await picture(page, "cluster-one-down");
  await page.goto(n1.url());
  await expect(page.getByRole("listitem").filter({ hasText: "node n3" })).toContainText("member-down");

  await n2.kill();
  await shows("its data may be stale");
  await shows("not serving requests");
  await shows("Restore 1 of");
  await picture(page, "overview-no-leader");

  watch.allow(/net::ERR_/);
  await n1.kill();
  await shows("the node is not responding");
  await expect(page.locator(".outdated [data-live=queues]")).toHaveText("2");
});

test("a row that is in use stays, and a paused page asks nothing", async ({ page, node }) => {
  await node.createQueue("orders");
  await node.send("orders", "x");
  await page.goto(node.url());
  await page.keyboard.press("j");
  const focused = await page.locator("main a:focus").elementHandle();
  await node.createQueue("invoices");
  await node.send("invoices", "x");
  await pollUntil(page, () => page.getByRole("link", { name: "1 change" }).isVisible());
  expect(await focused?.evaluate((link) => link === document.activeElement)).toBe(true);

  await page.keyboard.press(".");
  await expect(page.getByText("Updates are paused.")).toBeVisible();
  const asked = await page.evaluate(() => {
    let requests = 0;
    window.fetch = () => new Promise(() => requests++);
    document.dispatchEvent(new Event("visibilitychange"));
    return requests;
  });
  expect(asked).toBe(0);
});
