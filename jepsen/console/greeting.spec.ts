import { expect, expectAccessible, picture, test } from "./fixtures/index.ts";

test("the API port leads a browser to the console", async ({ page, node }) => {
  await page.goto(node.apiURL);
  await expect(page.getByRole("main")).toHaveText(`This is the SQS and SNS endpoint of Holdfast. Its console is at ${node.url()}.`);
  await expectAccessible(page);
  await picture(page, "wide/greeting");
  await page.getByRole("link").click();
  await expect(page.getByRole("heading", { name: "No problems found" })).toBeVisible();

  await node.command("settings", "set", "console-url", "https://ops.test/mq/console");
  await page.goto(node.apiURL);
  await expect(page.getByRole("link")).toHaveAttribute("href", "https://ops.test/mq/console/");
});

test("it names no console that is switched off", async ({ page, start }) => {
  const node = await start.node({ flags: ["--console", "off"] });
  await page.goto(node.apiURL);
  await expect(page.getByRole("main")).toContainText("console is disabled");
});
