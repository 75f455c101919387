import { expect, picture, test } from "./fixtures/index.ts";
import { wide } from "./fixtures/looks.ts";

test("a function is added, mapped to a queue, fixed and watched in the browser alone", async ({ page, start, node }) => {
  const port = await start.listen((request, response) => response.writeHead(request.url === "/fixed" ? 200 : 404).end("{}"));
  await node.createQueue("orders");
  const main = page.getByRole("main");
  const follow = (name: string) => main.getByRole("link", { name, exact: true }).first().click();
  const save = async (button: string, values: Record<string, string>) => {
    for (const [label, value] of Object.entries(values)) await main.getByLabel(label, { exact: true }).fill(value);
    await main.getByRole("button", { name: button }).click();
    await expect(main.locator("#done")).toBeVisible();
  };

  await page.goto(node.url("/functions"));
  await follow("Bind URL");
  await save("Bind URL", { Name: "ship", URL: `http://127.0.0.1:${port}/broken` });
  await follow("Create mapping");
  await save("Create mapping", { Queue: "orders" });
  await node.send("orders", "parcel");
  await expect(main.getByRole("cell", { name: /404/ })).toBeVisible();
  await picture(page, "function-failing", wide);

  await follow("Edit URL");
  await save("Save", { URL: `http://127.0.0.1:${port}/fixed` });
  await node.send("orders", "second parcel");
  await expect(
    main
      .getByRole("row", { name: /^orders/ })
      .getByRole("cell")
      .nth(3),
  ).toHaveText("2");
  await expect.poll(() => node.count("orders")).toBeLessThan(2);
  await save("Disable", {});
  await expect(main.getByRole("button", { name: "Enable" })).toBeVisible();

  const MetricData = [40, 39, 38, 37, 36, 30, 12, 11, 10, 9, 8, 7].map((minutesAgo) => ({
    MetricName: "Late",
    Dimensions: [{ Name: "QueueName", Value: "orders" }],
    Value: (minutesAgo * 7) % 50,
    Timestamp: Math.floor(Date.now() / 1000) - 60 * minutesAgo,
  }));
  await node.cloudWatch("PutMetricData", { Namespace: "Shop", MetricData });
  await follow("orders");
  await follow("Create alarm");
  await save("Create alarm", { Name: "late", Namespace: "Shop", "Metric name": "Late", Threshold: "25" });
  await expect(main.getByRole("figure")).toContainText("Threshold: 25");
  await expect(main.locator("path.series-0").first()).toBeVisible();
  await picture(page, "alarm-graph", wide);
});
