import { queueARN } from "./fixtures/broker.ts";
import { expect, test } from "./fixtures/index.ts";

test("search finds a resource of every type by name", async ({ page, node }) => {
  await node.createQueue("shop-orders");
  await node.events("CreateEventBus", { Name: "shop" });
  await node.events("PutRule", { Name: "to-shop", EventBusName: "shop", EventPattern: '{"source":["shop"]}' });
  await node.createSchedule("shop-nightly", {
    ScheduleExpression: "rate(1 day)",
    FlexibleTimeWindow: { Mode: "OFF" },
    Target: { Arn: queueARN("shop-orders"), RoleArn: "arn:aws:iam::000000000000:role/any" },
  });
  await node.putAlarm("shop-backlog", "shop-orders", "alerts");

  await page.goto(node.url("/search?q=SHOP"));
  const others = page.getByRole("region", { name: "Table of other resources" }).getByRole("link");
  await expect(others).toHaveText(["shop", "shop/to-shop", "default/shop-nightly", "shop-backlog"]);
  await page.goto(node.url("/search?q=backlog"));
  await expect(page.locator("h1")).toHaveText("shop-backlog");
});

test("a target's dead letter shows its event and why the delivery failed", async ({ page, node }) => {
  await node.createQueue("dead");
  await node.events("PutRule", { Name: "orders", EventPattern: '{"source":["shop"]}' });
  const target = { Id: "a", Arn: queueARN("gone"), DeadLetterConfig: { Arn: queueARN("dead") } };
  await node.events("PutTargets", { Rule: "orders", Targets: [target] });
  await node.events("PutEvents", { Entries: [{ Source: "shop", DetailType: "Order placed", Detail: '{"order":42}' }] });
  await expect.poll(() => node.count("dead")).toBe(1);

  await page.goto(node.queuePage("dead"));
  await expect(page.locator(".title .badge").first()).toHaveText("dead-letter queue");
  await expect(page.locator(".excerpt")).toHaveText('{"order":42} event Order placed from shop delivery failed: queue does not exist');
  await page.getByRole("region", { name: "Table of messages" }).getByRole("link").click();
  await expect(page.getByText("The rule default/orders could not deliver this message to queue gone")).toBeVisible();
});
