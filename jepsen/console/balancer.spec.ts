import type { Page } from "@playwright/test";
import { Broker } from "./fixtures/broker.ts";
import { account, expect, picture, test } from "./fixtures/index.ts";

/** Loads a page until it has the text: a cluster takes a moment to notice things. */
async function loadUntil(page: Page, url: string, text: RegExp): Promise<void> {
  await expect(async () => {
    await page.goto(url);
    expect(await page.locator("body").innerText()).toMatch(text);
  }).toPass({ intervals: [250] });
}

test("the console works through the balancer of make cluster, down to the last node", async ({ page, start, watch }) => {
  const trial = await start.trial({ signIn: true });
  const home = await trial.program.printed(/(?<=^console )\S+/m);
  await trial.deadLetter("orders", "stays");
  const id = await trial.deadLetter("orders", "poison");
  for (const adminURL of (await trial.program.printed(/(?<=status --admin )\S+(?=\n)/)).split(",")) {
    await new Broker(trial.apiURL, adminURL, trial.program).caughtUp(`/queues/${account}/orders-dead/messages/${id}`);
  }

  await test.step("one sign-in holds on every node", async () => {
    await page.goto((await trial.command("console")).trim());
    for (const name of ["n1", "n2", "n3"]) {
      const html = async () => (await page.request.get(home)).text();
      await expect.poll(html, { intervals: [10] }).toMatch(new RegExp(`Sign out.*Node ${name}`, "s"));
    }
  });

  await test.step("a dead letter is found from the first screen, and moved back", async () => {
    await loadUntil(page, home, /queue orders-dead/);
    await page.getByRole("list", { name: "Findings" }).getByRole("link", { name: "orders-dead" }).click();
    await page.getByRole("link", { name: id }).click();
    await page.getByRole("link", { name: "Redrive…" }).click();
    await page.getByRole("button", { name: "Redrive 1" }).click();
    await expect(page.getByRole("status")).toContainText("Redrove 1 message");
    expect(await trial.receive("orders")).toMatchObject([{ Body: "poison" }]);
  });

  await test.step("nodes die", async () => {
    watch.allow(502, 503); // of requests that meet the death or the election
    const kill = async (name: string) => {
      process.kill(Number(await trial.program.printed(new RegExp(`(?<=${name} +process )\\d+`))), "SIGKILL");
      await trial.program.printed(new RegExp(`${name} exited`));
    };
    await kill("n3");
    await loadUntil(page, home, /node n3.*queue orders-dead/s);
    await expect(page.getByRole("listitem").filter({ hasText: "node n3" })).toContainText("member-down");
    await picture(page, "balancer-one-down");
    await kill("n2");
    await trial.program.printed(/n1 is not ready/);
    await loadUntil(page, home, /This node is not ready/);
    await picture(page, "balancer-two-down");
  });
});
