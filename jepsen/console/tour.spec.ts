import { readdirSync, readFileSync } from "node:fs";
import { expect, expectAccessible, picture, test } from "./fixtures/index.ts";
import { expectToFit, narrow, wide } from "./fixtures/looks.ts";
import { stockShop } from "./fixtures/shop.ts";
import { notPages, tour, visit } from "./tour.ts";

test.use({ viewport: narrow });
test.slow();
test.beforeEach(async ({ page, watch }) => {
  // A hidden tab does not poll, so no page changes while it is judged.
  await page.addInitScript(() => Object.defineProperty(document, "hidden", { value: true }));
  watch.allow(/status of 404 .*\/queues\//, /status of 4\d\d .*\/(purge|create)/);
});

/** The patterns of the pages that the console has. */
function registeredPages(): string[] {
  const directory = new URL("../../httpapi/console/", import.meta.url);
  const files = readdirSync(directory).filter((name) => /(?<!_test)\.go$/.test(name));
  const source = files.map((name) => readFileSync(new URL(name, directory), "utf8")).join("");
  const patterns = source.match(/(?<=\{"GET |withForm\(")\/[^"]*/g) ?? [];
  expect(patterns).toContain("/queues");
  return patterns.filter((pattern) => !notPages.test(pattern));
}

test("every page is accessible, light and dark, at 320 pixels", async ({ page, start, node }) => {
  const shop = await stockShop(start, node, "Lovelace");
  const paths: string[] = [];
  for (const stop of tour(shop)) {
    await visit(page, shop, stop);
    paths.push(new URL(page.url()).pathname);
    await expectAccessible(page);
    await picture(page, `narrow/${stop.name}`);
    await picture(page, `wide/${stop.name}`, wide);
  }
  const missed = registeredPages().filter((pattern) => {
    const matcher = new RegExp(`^/console${pattern.replace("{$}", "").replace(/\{\w+\}/g, "[^/]+")}$`);
    return !paths.some((path) => matcher.test(path));
  });
  expect(missed, "pages that tour.ts lacks").toEqual([]);
});

// It tries to leave an attribute and a textarea, to run, to load, to link, to turn the line around and to widen the page.
const markup = "<script>window.planted=1</script>";
const turn = "\u202e";
const hostile = `x'"></textarea>${markup}<img/id=planted src=//planted.test> http://planted.test {{.}} ${turn}${"W".repeat(80)}`;

test("hostile text stays text on every page", async ({ page, start, node }) => {
  const shop = await stockShop(start, node, hostile);
  await node.createQueue("W".repeat(80));
  for (const stop of tour(shop)) {
    await visit(page, shop, stop);
    const shown = await page.locator("body").innerText();
    const effects = await page.evaluate(() => ({
      ran: "planted" in window,
      elements: document.querySelectorAll("[id^=planted], body script, main img").length,
      links: Array.from(document.links, (link) => link.href).filter((href) => !href.startsWith(`${location.origin}/console/`)),
    }));
    const turned = shown.split("\n").filter((line) => line.includes(turn));
    expect.soft({ ...effects, turned }, stop.name).toEqual({ ran: false, elements: 0, links: [], turned: [] });
    if (stop.quotes) expect.soft(shown, stop.name).toContain(markup);
    await expectToFit(page);
    await picture(page, `hostile/${stop.name}`, wide);
  }
});

test("the sign-in is accessible, and gives a hostile key back as text", async ({ page, start, watch }) => {
  const node = await start.node({ signIn: true });
  watch.allow(401, 403);
  await page.goto(node.url(`/sign-in?next=${encodeURIComponent(`/search?q=${hostile}`)}`));
  await picture(page, "wide/sign-in", wide);
  await page.getByLabel("Access key ID").fill(hostile);
  await page.getByLabel("Secret access key").fill("wrong");
  await Promise.all([page.waitForEvent("load"), page.keyboard.press("Enter")]);
  await expect(page.getByRole("alert")).toBeVisible();
  await expect(page.getByLabel("Access key ID")).toHaveValue(hostile);
  await expectAccessible(page);
});
