import type { Page } from "@playwright/test";
import { account, expect, picture, test } from "./fixtures/index.ts";

const follow = (page: Page, name: string) => page.getByRole("main").getByRole("link", { name, exact: true }).click();
const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();
const field = (page: Page, label: string) => page.getByLabel(label, { exact: true });

test("a bus, a rule and a target are created without JavaScript, and deliver an event", async ({ node, newBrowser, watch }) => {
  watch.allow(400);
  const page = await newBrowser({ javaScriptEnabled: false });
  await page.goto(node.url("/buses"));
  await follow(page, "Create bus");
  await field(page, "Name").fill("shop");
  await press(page, "Create bus");
  await follow(page, "Create rule");
  await field(page, "Name").fill("orders");
  await field(page, "Event pattern").fill('{"source": ["checkout"]}');
  await press(page, "Create rule");
  await follow(page, "Add target");
  await field(page, "Name or ARN").fill("reviews");
  await press(page, "Add target");
  await expect(field(page, "Name or ARN")).toHaveAccessibleDescription(/does not exist/);
  await node.createQueue("reviews");
  await press(page, "Add target");
  await page.getByLabel("Breadcrumbs").getByRole("link", { name: "shop" }).click();
  await follow(page, "Dry run");
  await field(page, "Source").fill("checkout");
  await field(page, "Detail type").fill("order");
  await page.getByLabel("Detail (a JSON object)").fill('{"id": "order-17"}');
  await press(page, "Send event");
  await follow(page, "View bus");
  await page.getByRole("region", { name: "Rules" }).getByRole("link", { name: "queue reviews" }).click();
  await expect(page.getByRole("main")).toContainText('{"id":"order-17"}');
});

test("a schedule is created, edited and disabled", async ({ page, node }) => {
  await node.createQueue("reports");
  await page.goto(node.url("/schedules"));
  await follow(page, "Create schedule");
  await field(page, "Name").fill("report");
  await field(page, "Schedule expression").fill("cron(0 9 ? * MON-FRI *)");
  await field(page, "Time zone").fill("Europe/Berlin");
  await field(page, "Name or ARN").fill("reports");
  await field(page, "Input").fill("\ndaily\nreport");
  await press(page, "Create schedule");
  await expect(page.getByText(/09:00:00 CES?T/)).toHaveCount(10);
  await picture(page, "schedule-recurring");
  await follow(page, "Edit");
  await press(page, "Save");
  await expect(page.locator("#done")).toContainText("Schedule unchanged");
  await press(page, "Disable");
  await expect(page.getByText("The schedule is disabled")).toBeVisible();
  await page.reload();
  await expect(page.locator("#done")).toHaveCount(0);
});

test("a double click sends one event, and the form works again after going back", async ({ page, node }) => {
  let posts = 0;
  await page.route("**/bus/send?*", async (route) => {
    if (route.request().method() === "POST") {
      posts++;
      await new Promise((resolve) => setTimeout(resolve, 500)); // the page stays for the second click
    }
    await route.continue();
  });
  await page.goto(node.url(`/bus/send?account=${account}&name=default`));
  for (const expected of [1, 2]) {
    await field(page, "Source").fill("checkout");
    await field(page, "Detail type").fill("order");
    await page.getByRole("button", { name: "Send event" }).evaluate((button: HTMLElement) => {
      button.click();
      setTimeout(() => button.click(), 100); // a browser merges clicks that have no gap
    });
    await expect(page.getByRole("heading", { name: "Event sent" })).toBeVisible();
    expect(posts).toBe(expected);
    await page.goBack();
  }
});
