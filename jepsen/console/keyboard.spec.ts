import type { Locator, Page } from "@playwright/test";
import { expect, test } from "./fixtures/index.ts";

/** Presses a key until the target has the focus, which must show. */
async function reach(target: Locator, key: string): Promise<void> {
  const focused = () => target.evaluate((element) => element === document.activeElement);
  for (let presses = 0; presses < 40 && !(await focused()); presses++) await target.page().keyboard.press(key);
  await expect(target).toBeFocused();
  await expect(target).toBeInViewport();
  await expect(target).not.toHaveCSS("outline-style", "none");
}

/** Types keys that lead to another page, and waits until that takes keys. */
async function leaveBy(page: Page, keys: string): Promise<void> {
  await Promise.all([page.waitForEvent("load"), page.keyboard.type(keys)]);
}

test("the keyboard alone finds a queue, opens a message and moves it back", async ({ page, node }) => {
  await node.deadLetter("orders", "stays");
  const id = await node.deadLetter("orders", "mended");
  await page.goto(node.url());

  await leaveBy(page, "/orders\n");
  await reach(page.getByRole("link", { name: "orders-dead" }), "j");
  await leaveBy(page, "\n");
  await reach(page.getByRole("link", { name: id }), "j");
  await leaveBy(page, "\n");
  await reach(page.getByRole("link", { name: "Skip to content" }), "Tab");
  await page.keyboard.press("Enter");
  await reach(page.getByRole("link", { name: "Redrive…" }), "Tab");
  await leaveBy(page, "\n");
  await reach(page.getByRole("button", { name: "Redrive 1" }), "Tab");
  await leaveBy(page, "\n");

  await expect(page.getByRole("status")).toContainText("Redrove 1 message");
  expect(await node.receive("orders")).toMatchObject([{ Body: "mended" }]);
  expect(await node.count("orders-dead")).toBe(1);
});

test("keys lead to the sections, rest in fields, and can be switched off", async ({ page, node }) => {
  await page.goto(node.url());
  for (const [keys, path] of Object.entries({ gq: "/queues", gt: "/topics", gc: "/cluster" })) {
    await leaveBy(page, keys);
    await expect(page).toHaveURL(node.url(path));
  }
  const search = page.getByRole("searchbox");
  await page.keyboard.type("/gq?.j/");
  await expect(search).toHaveValue("gq?.j/");

  await page.keyboard.press("Tab");
  await page.keyboard.press("?");
  await reach(page.getByRole("button", { name: "Disable shortcuts" }), "Tab");
  await page.keyboard.press("Enter");
  await page.reload();
  await page.keyboard.press("/");
  await expect(search).not.toBeFocused();
});
