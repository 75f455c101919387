import { writeFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { expect, expectAccessible, picture, test } from "./fixtures/index.ts";
import { expectToFit, narrow } from "./fixtures/looks.ts";

test("a queue's page follows the calls of its event source mapping", async ({ page, start }, info) => {
  const calls: ServerResponse[] = [];
  const port = await start.listen((_, response) => calls.push(response));
  const resources = info.outputPath("resources.yaml");
  writeFileSync(resources, "queues: {idle: {}, orders: {VisibilityTimeout: 3600, eventSourceMappings: [{function: ship}]}}");
  const node = await start.node({
    flags: ["--lambda", `ship=http://127.0.0.1:${port}/`, "--lambda-timeout", "10m", "--resources", resources],
  });

  const mappings = page.getByRole("region", { name: "Event source mappings" });
  await page.goto(node.queuePage("idle"));
  await expect(mappings).toHaveCount(0);
  await page.goto(node.queuePage("orders"));
  const cells = mappings.getByRole("row", { name: /^ship/ }).getByRole("cell");
  await expect(cells).toHaveText(["Enabled", "10", "0", "0", "0", "0", "none", /Disable/]);

  await node.send("orders", "parcel");
  await expect(cells.nth(2)).toHaveText("1");
  await expect.poll(() => calls.length).toBe(1);
  calls[0]?.writeHead(500).end(`<img src=x onerror=alert(1)> ${"x".repeat(150)}`);
  const failed = ["Enabled", "10", "0", "1", "1", "0", /^failure: .*500.*<img src=x onerror=alert\(1\)> x+.* ago\)$/, /Disable/];
  await expect(cells).toHaveText(failed);
  await page.reload();
  await expect(cells).toHaveText(failed);
  await expect(page.locator("flow-map text")).toHaveText(["failing"]);

  await node.command("settings", "set", "lambda", "");
  await expect(cells.first()).toHaveText("Enabled (stalled: no-url)");
  await page.reload();
  await expect(page.getByText(/does not invoke ship: the function has no URL/)).toBeVisible();
  await expectAccessible(page);
  await picture(page, "queue-mappings");
  await page.setViewportSize(narrow);
  await expectToFit(page);
});
