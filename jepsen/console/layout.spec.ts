import { expect, test } from "./fixtures/index.ts";
import { wide } from "./fixtures/looks.ts";

test.use({ viewport: wide });

test("totals and charts are on the first screen, and a finding is one line that expands", async ({ page, node }) => {
  for (let i = 0; i < 25; i++) await node.deadLetter("orders", "poison");
  await page.goto(node.queuePage("orders-dead"));
  await expect(page.locator("figure")).toHaveCount(3);
  for (const chart of await page.locator("figure").all()) await expect(chart).toBeInViewport({ ratio: 1 });

  await page.goto(node.url());
  const finding = page.getByRole("list", { name: "Findings" }).getByRole("listitem");
  for (const part of [page.locator(".figures"), page.getByRole("figure", { name: /Throughput/ }), finding]) {
    await expect(part).toBeInViewport({ ratio: 1 });
  }
  expect((await finding.boundingBox())?.height).toBeLessThan(45);
  await expect(finding.locator(".command")).toBeHidden();
  await finding.locator("summary").click();
  await expect(finding.locator(".command")).toBeVisible();

  await page.mouse.move(0, 0);
  await node.deadLetter("invoices", "poison");
  await expect(page.getByRole("link", { name: /^\d+ changes?$/ })).toBeVisible();
  await expect(finding.locator(".command"), "an update leaves an expanded finding open").toBeVisible();
  await finding.getByRole("link", { name: "Start DLQ redrive" }).click();
  await expect(page.getByRole("button", { name: "Redrive 25 messages" })).toBeVisible();
});
