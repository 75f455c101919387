import type { Page } from "@playwright/test";
import { account, expect } from "./fixtures/index.ts";
import type { Shop } from "./fixtures/shop.ts";

/** A page in one of its states. */
export interface Stop {
  name: string;
  path: string;
  status?: number;
  /** Leads from the path to the state. */
  act?: (page: Page) => Promise<void>;
  /** Whether the page shows the shop's text. */
  quotes?: boolean;
}

/** The ends of the paths that answer with something other than HTML. */
export const notPages = /\/(body|command|decoded|events|saved)$/;

/** Every page of the console. */
export function tour(shop: Shop): Stop[] {
  const queue = (path: string) => `/queues/${account}/${path}`;
  const topic = `/topics/${account}/order-events`;
  const text = encodeURIComponent(shop.text);
  const deadLetter = queue(`orders-dead/messages/${shop.deadLetter}`);
  const rule = `?account=${account}&name=default/${"W".repeat(64)}`; // and the schedule of that name
  const role = `?account=${account}&name=${"W".repeat(64)}`;
  const below = (parent: string, query: string, ...pages: string[]) =>
    pages.map((page) => ({ name: `${parent}-${page.replace("/", "-")}`, path: `/${parent}/${page}${query}` }));

  /** Types the text into the page's first field, and presses a button. */
  const submit =
    (name: RegExp, suffix = "") =>
    async (page: Page) => {
      await page
        .getByRole("main")
        .getByRole("textbox")
        .first()
        .fill(shop.text + suffix);
      await leaveBy("button", name)(page);
    };
  const cancelRedrive = async (page: Page) => {
    await leaveBy("link", /^Redrive/)(page);
    await page.goto(page.url().replace("/redrive?", "/redrive/cancel?"));
  };
  const tail = async (page: Page) => {
    await page.getByRole("button", { name: "Start" }).click();
    await expect(page.getByRole("button", { name: "Stop" })).toBeVisible();
    await expect(page.getByRole("link", { name: await shop.node.send("shipping", shop.text) })).toBeVisible();
  };
  const matchEvent = async (page: Page) => {
    await page.getByLabel("Source", { exact: true }).fill("shop");
    await page.getByLabel("Detail type").fill("order");
    await page.getByLabel("Detail (a JSON object)").fill(JSON.stringify({ customer: shop.text }));
    await leaveBy("button", /^Dry run$/)(page);
  };

  return [
    { name: "overview", path: "/" },
    { name: "keys", path: "/", act: (page) => page.keyboard.press("?") },
    { name: "advice", path: "/findings?only=advice" },
    { name: "map", path: "/map", quotes: true },
    { name: "map-around", path: `/map?type=alarm&account=${account}&name=${text}`, quotes: true },
    { name: "cluster", path: "/cluster" },
    { name: "alarms", path: "/alarms", quotes: true },
    { name: "alarm", path: `/alarm?account=${account}&name=${text}`, quotes: true },
    { name: "alarm-create", path: `/alarms/create?queue=${text}` },
    { name: "alarm-edit", path: `/alarm/edit?account=${account}&name=${text}`, quotes: true },
    { name: "alarm-delete", path: `/alarm/delete?account=${account}&name=${text}`, quotes: true },
    { name: "functions", path: "/functions" },
    { name: "function", path: "/function?name=ship" },
    { name: "function-created", path: `/function${role}` }, // it is named like its role
    { name: "function-delete", path: `/functions/${account}/${"W".repeat(64)}/delete` },
    { name: "pattern-edit", path: "/function/edit?name=*" },
    { name: "function-add", path: `/functions/create?name=${text}` },
    { name: "function-edit", path: "/function/edit?name=ship" },
    { name: "function-remove", path: "/function/delete?name=ship" },
    { name: "mapping-create", path: `/mappings/create?function=${text}` },
    { name: "mapping-edit", path: `/mappings/${account}/${shop.mapping}/edit` },
    { name: "mapping-delete", path: `/mappings/${account}/${shop.mapping}/delete?queue=orders` },
    { name: "roles", path: "/roles" },
    { name: "role", path: `/role${role}`, quotes: true },
    { name: "role-revoke", path: `/role/revoke${role}` },
    { name: "queues", path: "/queues" },
    { name: "queues-none", path: `/queues?match=${text}` },
    { name: "queue", path: queue("orders"), quotes: true },
    { name: "queue-dead", path: queue(`orders-dead?text=${text}`), quotes: true },
    { name: "queue-fifo", path: queue("payments.fifo"), quotes: true },
    { name: "queue-missing", path: queue(text), status: 404 },
    { name: "message", path: deadLetter, quotes: true },
    { name: "message-packed", path: queue(`orders/messages/${shop.packed}`), quotes: true },
    { name: "message-pointer", path: queue(`orders/messages/${shop.pointer}`), quotes: true },
    { name: "message-grouped", path: queue(`payments.fifo/messages/${shop.grouped}`), quotes: true },
    { name: "message-notification", path: queue(`shipping/messages/${shop.notification}`), quotes: true },
    { name: "message-moved", path: queue(`orders/messages/${shop.deadLetter}`), status: 404 },
    { name: "timeline", path: `/messages/${shop.deadLetter}` },
    { name: "tail", path: queue("shipping/tail"), act: tail },
    { name: "search", path: "/search?q=order" },
    { name: "search-none", path: `/search?q=${text}`, quotes: true },
    { name: "move", path: deadLetter, act: leaveBy("link", /^Redrive/), quotes: true },
    { name: "discard", path: deadLetter, act: leaveBy("link", /^Delete/), quotes: true },
    { name: "redrive", path: queue("orders-dead/redrive") },
    { name: "purge-refused", path: queue("orders/purge"), act: submit(/^Purge/) },
    { name: "pause", path: queue("orders/pause") },
    { name: "resume", path: queue("refunds.fifo/resume") },
    { name: "queue-held", path: queue("refunds.fifo"), quotes: true },
    { name: "parked", path: queue("refunds.fifo/parked"), quotes: true },
    { name: "unpark", path: queue("refunds.fifo/parked"), act: leaveBy("link", /^Unpark…/), quotes: true },
    { name: "unpark-all", path: queue("refunds.fifo/unpark") },
    { name: "delete", path: queue("orders-dead/delete") },
    { name: "send", path: queue("payments.fifo/send") },
    { name: "sent", path: queue("shipping/send"), act: submit(/^Send/) },
    { name: "queue-create", path: "/queues/create", act: submit(/^Create/, "!") },
    { name: "queue-edit", path: queue("orders/edit") },
    { name: "queue-saved", path: queue("payments.fifo/edit"), act: leaveBy("button", /^Save/) },
    { name: "topic-create", path: "/topics/create" },
    { name: "topic-edit", path: `${topic}/edit` },
    { name: "queue-created", path: queue("orders/saved?what=queue-created") },
    { name: "topic-saved", path: `${topic}/saved?what=topic-created` },
    { name: "subscribe", path: `${topic}/subscribe` },
    { name: "subscription-edit", path: `${shop.subscription}/edit` },
    { name: "subscription-redrive", path: `${shop.subscription}/redrive` },
    { name: "subscription-delete", path: `${shop.subscription}/delete` },
    { name: "topic-delete", path: `${topic}/delete` },
    { name: "topics", path: "/topics" },
    { name: "topic", path: topic, quotes: true },
    { name: "deliveries", path: `${topic}/deliveries` },
    { name: "match", path: `${topic}/match`, act: submit(/^Dry run$/), quotes: true },
    { name: "publish", path: `${topic}/publish` },
    { name: "buses", path: "/buses" },
    { name: "bus", path: `/bus?account=${account}&name=default`, quotes: true },
    { name: "bus-match", path: `/bus/match?account=${account}&name=default`, act: matchEvent, quotes: true },
    { name: "bus-create", path: "/buses/create" },
    ...below("bus", `?account=${account}&name=default`, "edit", "delete", "send"),
    { name: "rule-create", path: `/rules/create?account=${account}&name=default` },
    { name: "rule", path: `/rule${rule}`, quotes: true },
    ...below("rule", `${rule}&id=audit`, "edit", "enable", "disable", "delete", "targets/add", "target/edit", "target/remove"),
    { name: "rule-redrive", path: `/rule${rule}`, act: leaveBy("link", /^Redrive/) },
    { name: "rule-redrive-cancel", path: `/rule${rule}`, act: cancelRedrive },
    { name: "schedules", path: "/schedules" },
    { name: "schedule-create", path: "/schedules/create" },
    { name: "schedule", path: `/schedule${rule}`, quotes: true },
    ...below("schedule", rule, "edit", "enable", "disable", "delete", "redrive", "redrive/cancel"),
    { name: "schedule-groups", path: "/schedule-groups" },
    { name: "schedule-group-create", path: "/schedule-groups/create" },
    ...below("schedule-group", `?account=${account}&name=default`, "delete"),
  ];
}

const leaveBy = (role: "link" | "button", name: RegExp) => async (page: Page) => {
  await Promise.all([page.waitForEvent("load"), page.getByRole("main").getByRole(role, { name }).click()]);
};

/** Goes to a stop, and unfolds all that is folded there. */
export async function visit(page: Page, shop: Shop, stop: Stop): Promise<void> {
  const response = await page.goto(shop.node.url(stop.path));
  expect(response?.status(), `the status of ${stop.name}`).toBe(stop.status ?? 200);
  await stop.act?.(page);
  await page.evaluate(() => {
    for (const fold of document.querySelectorAll("details")) fold.open = true;
  });
}
