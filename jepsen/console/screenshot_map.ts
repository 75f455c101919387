// Regenerates docs/map.png: the flow map with traffic and one broken target.
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { expect, test } from "./fixtures/index.ts";
import { wide } from "./fixtures/looks.ts";
import { putEvents, wiredNode } from "./fixtures/wiring.ts";

test("screenshot of the map", async ({ page, start }, info) => {
  const node = await wiredNode(start, info.outputPath("resources.yaml"));
  await node.sqs("DeleteQueue", { QueueUrl: node.queueURL("refunds") });
  await page.setViewportSize(wide);
  await page.goto(node.url("/map"));
  for (let second = 0; second < 15; second++) {
    await Promise.all([putEvents(node, "placed", 10), putEvents(node, "paid", 8), sleep(1000)]);
  }
  await page.reload();
  await expect(page.getByText("does not exist", { exact: true })).toBeVisible();
  await page.screenshot({ path: fileURLToPath(new URL("../../docs/map.png", import.meta.url)) });
});
