import { expect, picture, queueARN, test, topicARN } from "./fixtures/index.ts";

test("a trial names the line that says no, and the mended message is published once", async ({ page, node }) => {
  await node.sns("CreateTopic", { Name: "orders" });
  const filters = { audit: "{}", billing: `{"kind":["order"],"price":[{"numeric":[">",10]}]}` };
  for (const [queue, filter] of Object.entries(filters)) {
    await node.createQueue(queue);
    await node.sns("Subscribe", {
      TopicArn: topicARN("orders"),
      Protocol: "sqs",
      Endpoint: queueARN(queue),
      "Attributes.entry.1.key": "FilterPolicy",
      "Attributes.entry.1.value": filter,
    });
  }
  await page.goto(node.url("/topics"));
  await page.getByRole("link", { name: "orders" }).click();
  await page.getByRole("link", { name: "Dry run" }).click();
  const message = page.getByRole("textbox", { name: /^Message body/ });
  const attributes = page.getByRole("textbox", { name: /^Message attributes/ });
  await message.fill("\nhello");
  await attributes.fill("kind=order\nprice=12");
  await page.getByLabel("Subject").press("Enter");
  await expect(page.locator("mark")).toHaveText(/"price".*the message has "12"/);
  await expect(message).toHaveValue("\nhello");
  expect(await node.count("audit")).toBe(0);
  await picture(page, "topic-trial");

  await attributes.fill("kind=order\nprice:Number=12");
  await page.getByRole("button", { name: "Publish message" }).dblclick();
  await expect(page.getByRole("status").filter({ hasText: /^Published / })).toBeVisible();
  expect(await node.count("billing")).toBe(1);
});
