import type { Page } from "@playwright/test";
import { expect, test } from "./fixtures/index.ts";

const hour = 3_600_000;
const kolkata = { timeZone: "Asia/Kolkata", suffix: "+05:30" };
const utc = { timeZone: "UTC", suffix: "UTC" };
type Zone = typeof utc;

/** Sweden writes times as the console does. */
const written = (ms: number, { timeZone, suffix }: Zone) => `${new Date(ms).toLocaleString("sv-SE", { timeZone })} ${suffix}`;

async function expectZone(page: Page, shown: Zone, tooltip: Zone): Promise<void> {
  const { times, ticks } = await page.evaluate(() => ({
    times: Array.from(document.querySelectorAll("time"), (t) => ({ ms: Date.parse(t.dateTime), text: t.textContent, title: t.title })),
    ticks: Array.from(document.querySelectorAll("[data-time]"), (t) => ({ ms: Number(t.getAttribute("data-time")), text: t.textContent })),
  }));
  expect(Math.min(times.length, ticks.length)).toBeGreaterThan(0);
  expect(times).toEqual(times.map(({ ms }) => ({ ms, text: written(ms, shown), title: written(ms, tooltip) })));
  expect(ticks).toEqual(ticks.map(({ ms }) => ({ ms, text: written(ms, shown).slice(11, 16) })));
}

test("axes, tables and tooltips are in one zone, and a wrong clock changes no age", async ({ node, newBrowser }) => {
  await node.deadLetter("orders", "poison");
  const page = await newBrowser({ timezoneId: kolkata.timeZone });
  await page.clock.setSystemTime(Date.now() + hour);
  await page.goto(node.queuePage("orders-dead"));
  await expectZone(page, kolkata, utc);
  await expect(page.locator(".figures > div", { hasText: /oldest/i }).locator("dd")).toHaveText(/^\d+ (s|min)/);

  await page.getByRole("button", { name: "UTC" }).click();
  await expectZone(page, utc, kolkata);
  await page.reload();
  await expectZone(page, utc, kolkata);
});

test("the theme and the switch of the keys are remembered", async ({ page, node }) => {
  await page.goto(node.url());
  await page.keyboard.type("gc");
  await page.waitForURL(node.url("/cluster"));
  await page.getByRole("button", { name: "Dark" }).click();
  await page.keyboard.press("?");
  await page.getByRole("button", { name: "Disable shortcuts" }).click();
  await page.reload();
  await expect(page.locator("html")).toHaveCSS("color-scheme", "dark");
  await page.keyboard.press("/");
  await expect(page.getByRole("searchbox")).not.toBeFocused();
});
