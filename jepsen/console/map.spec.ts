import type { Page } from "@playwright/test";
import { expect, expectAccessible, picture, test } from "./fixtures/index.ts";
import { wide } from "./fixtures/looks.ts";
import { putEvents, wiredNode } from "./fixtures/wiring.ts";

test.use({ viewport: wide });

const link = (page: Page, name: string) => page.getByRole("region", { name: "Flow map" }).getByRole("link", { name, exact: true });
const box = (page: Page, name: string) => link(page, name).locator("..");

/** The pairs of boxes that overlap, and the arrows that do not point to the right. */
function layoutFaults(page: Page): Promise<string[]> {
  return page.locator(".flow-groups:has(.arranged)").evaluate((map) => {
    const boxes = Array.from(map.querySelectorAll(".box"), (element) => ({ element, at: element.getBoundingClientRect() }));
    return boxes.flatMap((a) =>
      boxes.flatMap((b) => {
        const overlap = a !== b && a.at.left < b.at.right && b.at.left < a.at.right && a.at.top < b.at.bottom && b.at.top < a.at.bottom;
        const backward = a.element.querySelector(`[data-to="${b.element.id}"]`) && b.at.left <= a.at.right;
        return overlap || backward ? [`${a.element.querySelector("a")?.title}, ${b.element.querySelector("a")?.title}`] : [];
      }),
    );
  });
}

test("the map follows traffic and a break, and works by keyboard", async ({ page, start }, info) => {
  const node = await wiredNode(start, info.outputPath("resources.yaml"));
  await page.goto(node.url("/map"));
  expect(await layoutFaults(page)).toEqual([]);
  await expect(page.locator("flow-map path")).toHaveCount(13);

  await putEvents(node, "paid", 7);
  await node.sqs("DeleteQueue", { QueueUrl: node.queueURL("refunds") });
  await expect(box(page, "queue refunds")).toContainText("does not exist", { timeout: 20_000 });
  await expect(box(page, "queue analytics")).toContainText("7 available");
  await expect(box(page, "bus shop")).toContainText("events/s");
  await expect(page.locator("flow-map text")).toHaveText(["missing"]);
  await expect(page.locator(".findings").filter({ hasText: "shop/order-refunded" })).toContainText("refunds");
  expect(await layoutFaults(page)).toEqual([]);
  await expectAccessible(page);
  await picture(page, "map");

  await link(page, "function ship").focus();
  for (const name of ["queue shipping", "topic paid", "rule shop/order-paid", "bus shop"]) {
    await page.keyboard.press("ArrowLeft");
    await expect(link(page, name)).toBeFocused();
  }
  await link(page, "topic paid").focus();
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("Enter");
  await expect(page.getByRole("heading", { level: 1 })).toHaveText(/^(shipping|analytics)$/);
  await expect(link(page, "bus shop")).toBeVisible();
  await expect(link(page, "queue orders")).toHaveCount(0);
  await picture(page, "neighborhood");
});

test("a cycle's arrows have their own anchors, and a box in use stands out with its neighbors", async ({ page, node }) => {
  for (const name of ["a", "b"]) await node.events("CreateEventBus", { Name: name });
  for (const [bus, other] of ["ab", "ba"]) {
    const target = {
      Id: "t",
      Arn: `arn:aws:events:us-east-1:000000000000:event-bus/${other}`,
      RoleArn: "arn:aws:iam::000000000000:role/r",
    };
    await node.events("PutRule", { EventBusName: bus, Name: "fwd", EventPattern: '{"source":["x"]}' });
    await node.events("PutTargets", { EventBusName: bus, Rule: "fwd", Targets: [target] });
  }
  const deadLettersTo = (name: string) => ({
    RedrivePolicy: JSON.stringify({ deadLetterTargetArn: `arn:aws:sqs:us-east-1:000000000000:${name}`, maxReceiveCount: 3 }),
  });
  await node.createQueue("one");
  await node.createQueue("two", deadLettersTo("one"));
  await node.sqs("SetQueueAttributes", { QueueUrl: node.queueURL("one"), Attributes: deadLettersTo("two") });
  await expect(async () => {
    await page.goto(node.url("/map"));
    expect(await page.locator("flow-map path").count()).toBe(6);
  }).toPass({ timeout: 10_000 });

  const leastDistance = await page.locator(".flow-groups").evaluate((map) => {
    const paths = Array.from(map.querySelectorAll("path"));
    const at = (path: SVGPathElement, length: number) => path.getPointAtLength(length).matrixTransform(path.getScreenCTM() ?? undefined);
    const [starts, ends] = [paths.map((path) => at(path, 0)), paths.map((path) => at(path, path.getTotalLength()))];
    return Math.min(...starts.flatMap((start) => ends.map((end) => Math.hypot(start.x - end.x, start.y - end.y))));
  });
  expect.soft(leastDistance, "between the start of an arrow and the head of another").toBeGreaterThan(15);

  const prominent = (selector: string) =>
    page
      .locator(selector)
      .evaluateAll((all) => all.filter((e) => getComputedStyle(e).opacity === "1").map((e) => e.querySelector("bdi")?.textContent));
  await link(page, "bus a").focus();
  expect((await prominent("flow-map .box")).sort()).toEqual(["a", "a/fwd", "b/fwd"]);
  expect(await prominent("flow-map g")).toHaveLength(2);
  await box(page, "queue one").hover();
  expect((await prominent("flow-map .box")).sort()).toEqual(["one", "two"]);
  await page.mouse.move(0, 0);
  expect(await prominent("flow-map .box")).toHaveLength(3);
  await link(page, "bus a").blur();
  expect(await prominent("flow-map .box")).toHaveLength(6);
});

test.describe("without scripts", () => {
  test.use({ javaScriptEnabled: false });

  test("each box names the boxes that it sends to", async ({ page, start }, info) => {
    const node = await wiredNode(start, info.outputPath("resources.yaml"));
    await page.goto(node.url("/map"));
    await expect(box(page, "queue orders").getByRole("listitem")).toHaveText([
      "Sends to function charge",
      "Dead letters go to queue dead-letters",
    ]);
  });
});
