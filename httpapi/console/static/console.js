// @ts-check
// What the pages gain when scripts run. It makes no markup from text and has no words of its own.
// Templates ask for its work by attributes:
//
//   data-every        on body: milliseconds between polls of the page's own URL
//   data-live         the key of a text that polls replace
//   data-row          the key of a row; other rows in a poll are offered as "3 changes"
//   data-follow       a part that takes such changes by itself while nobody is at work in it
//   data-time         milliseconds, on SVG text that shows the time of day
//   data-copy         copies the element of that id, or else the one before the button
//   data-copy-base64  copies these bytes; data-copy-url, those that it fetches
//   data-tail         streams JSON lines into the tbody of aria-controls; the heads of the columns
//                     have data-field, and may have data-kind="time" or a prefix in data-link
//   data-ticked       a button whose span counts the ticked boxes of its form
//   data-continue     a link that is followed by itself, unless a button with data-stop is pressed
"use strict";

(() => {
  const MINUTE = 60_000;
  const POLL_PATIENCE = 15_000;
  const SUBMIT_PATIENCE = 10_000;
  const TAIL_ROWS = 500;
  const BUSY = ":is(a, button, li, tr[data-row]):hover, :focus-visible, details[open]"; // a part that is in use
  const root = document.documentElement;

  /** @type {(selector: string, within?: ParentNode) => HTMLElement[]} */
  const all = (selector, within = document) => Array.from(within.querySelectorAll(selector));

  /** An element that the templates are known to have. @param {string} selector */
  function one(selector) {
    const [element] = all(selector);
    if (!element) throw new Error(`the page has no ${selector}`);
    return element;
  }

  /** @param {string} selector @param {(element: HTMLElement) => unknown} act */
  function onClick(selector, act) {
    document.addEventListener("click", ({ target }) => {
      const element = target instanceof Element && target.closest(selector);
      if (element instanceof HTMLElement) act(element);
    });
  }

  /** @param {Node} node */
  function isSelected(node) {
    const selection = getSelection();
    return selection !== null && !selection.isCollapsed && selection.containsNode(node, true);
  }

  /** @param {Element} element @param {string} text */
  function setText(element, text) {
    if (element.textContent !== text) element.textContent = text;
  }

  /** @param {string} name */
  const word = (name) => one("#outcome").dataset[name] ?? "";

  let announcement = 0;

  /** @param {string} text */
  function announce(text) {
    setText(one("#outcome"), text);
    clearTimeout(announcement);
    announcement = window.setTimeout(() => setText(one("#outcome"), ""), 5000);
  }

  /** A refusal in the server's words. */
  class Refusal extends Error {}

  /** @param {string} url @param {AbortSignal} signal */
  async function ask(url, signal) {
    const response = await fetch(url, { headers: { Accept: "application/json" }, signal });
    if (response.ok) return response;
    /** @type {{error?: string}} */
    const body = await response.json().catch(() => ({}));
    throw new Refusal(body.error ?? `${response.status} ${response.statusText}`);
  }

  /** @param {string} text @param {unknown} error */
  const withReason = (text, error) => (error instanceof Refusal ? `${text}: ${error.message}` : text);

  // Preferences

  /** Where storage is forbidden, choices last as long as the page. @type {Record<string, string>} */
  const preferences = (() => {
    try {
      return localStorage;
    } catch {
      return {};
    }
  })();

  const systemDark = matchMedia("(prefers-color-scheme: dark)");
  const systemTheme = () => (systemDark.matches ? "dark" : "light");
  const theme = () => preferences.holdfastTheme || systemTheme();
  const inUTC = () => preferences.holdfastZone === "utc";
  const keysOff = () => preferences.holdfastKeys === "off";

  function applyPreferences() {
    if (preferences.holdfastTheme) root.dataset.theme = theme();
    else delete root.dataset.theme;
    for (const [id, pressed] of Object.entries({ theme: theme() === "dark", zone: inUTC(), "keys-off": keysOff() })) {
      document.getElementById(id)?.setAttribute("aria-pressed", String(pressed));
    }
    showTimes(document);
  }

  function startPreferences() {
    onClick("#theme", () => {
      const other = theme() === "dark" ? "light" : "dark";
      preferences.holdfastTheme = other === systemTheme() ? "" : other;
    });
    onClick("#zone", () => (preferences.holdfastZone = inUTC() ? "" : "utc"));
    onClick("#keys-off", () => (preferences.holdfastKeys = keysOff() ? "" : "off"));
    onClick("#theme, #zone, #keys-off", applyPreferences);
    systemDark.addEventListener("change", applyPreferences);
    window.addEventListener("storage", applyPreferences);
    applyPreferences();
  }

  // Times. Only the browser's zone is used, never its clock.

  /** As "2026-03-06 20:00:07 +05:30". @param {number} ms @param {boolean} utc */
  function timeText(ms, utc) {
    const offset = utc ? 0 : -new Date(ms).getTimezoneOffset() * MINUTE;
    const zone = offset === 0 ? "UTC" : (offset < 0 ? "-" : "+") + new Date(Math.abs(offset)).toISOString().slice(11, 16);
    return `${new Date(ms + offset).toISOString().slice(0, 19).replace("T", " ")} ${zone}`;
  }

  /** @param {ParentNode} within */
  function showTimes(within) {
    for (const time of within.querySelectorAll("time")) showTime(time, Date.parse(time.dateTime));
    for (const label of all("[data-time]", within)) {
      const text = timeText(Number(label.dataset.time), inUTC());
      setText(label, text.slice(11, 16));
    }
  }

  /** @param {HTMLElement} time @param {number} ms */
  function showTime(time, ms) {
    time.setAttribute("datetime", new Date(ms).toISOString());
    time.title = timeText(ms, !inUTC());
    setText(time, timeText(ms, inUTC()));
  }

  // Live values

  /** @typedef {{cells: Record<string, string> | null, rows: string[] | null, at_ms: number, not_ready: string}} Poll */

  /** @param {number} every */
  function startPolling(every) {
    let timer = 0;
    let failures = 0;
    let paused = false;
    let asking = false;

    async function poll() {
      clearTimeout(timer);
      if (asking || paused || document.hidden) return;
      asking = true;
      try {
        const answer = await (await ask(location.href, AbortSignal.timeout(POLL_PATIENCE))).json();
        if (!paused) await showPoll(answer);
        failures = 0;
      } catch (error) {
        const reason = one("#outdated span");
        setText(reason, error instanceof Refusal ? error.message : (reason.dataset.silent ?? ""));
        failures++;
      }
      asking = false;
      one("#outdated").hidden = failures === 0;
      one("main").classList.toggle("outdated", failures > 0);
      timer = window.setTimeout(poll, failures === 0 ? every : Math.min(MINUTE, 1000 * 2 ** failures));
    }

    onClick("#pause", (button) => {
      paused = !paused;
      button.setAttribute("aria-pressed", String(paused));
      one("#paused").hidden = !paused;
      return poll();
    });
    document.addEventListener("visibilitychange", poll);
    timer = window.setTimeout(poll, every);
  }

  /** The cluster time at which the followed part was last replaced. Its charts gain a sample every minute. */
  let followedAt = 0;

  /** @param {Poll} poll */
  async function showPoll(poll) {
    followedAt ||= poll.at_ms;
    let changes = poll.rows ? countChanges(poll.rows) : 0;
    if ((changes > 0 || poll.at_ms - followedAt >= MINUTE) && (await follow())) {
      changes = 0;
      followedAt = poll.at_ms;
    } else showCells(poll.cells ?? {});
    const offer = one("#changes");
    offer.hidden = changes === 0;
    setText(offer, `${changes} ${changes === 1 ? offer.dataset.one : offer.dataset.many}`);
    one("#not-ready").hidden = poll.not_ready === "";
    setText(one("#not-ready span"), poll.not_ready);
    for (const time of all(".bands time")) showTime(time, poll.at_ms);
  }

  /** @param {Record<string, string>} cells */
  function showCells(cells) {
    for (const cell of all("[data-live]")) {
      const text = cells[cell.dataset.live ?? ""];
      cell.classList.toggle("outdated", text === undefined);
      if (text !== undefined && text !== cell.textContent && !isSelected(cell)) cell.textContent = text;
    }
  }

  /** Counts the rows that have come, gone, or changed places among those that stay. @param {string[]} rows */
  function countChanges(rows) {
    const shown = all("[data-row]").map((row) => row.dataset.row ?? "");
    const before = shown.filter((key) => rows.includes(key));
    const after = rows.filter((key) => shown.includes(key));
    return shown.length - before.length + rows.length - after.length + after.filter((key, i) => key !== before[i]).length;
  }

  /** Renews the part that follows changes, and tells whether it did. */
  async function follow() {
    const [part] = all("[data-follow]");
    if (!part) return false;
    const inUse = () => part.querySelector(BUSY) !== null || isSelected(part);
    if (inUse()) return false;
    const page = await loadPage();
    const fresh = page?.querySelector("[data-follow]");
    if (!page || !fresh || inUse()) return false;
    showTimes(fresh);
    part.replaceWith(fresh);
    document.title = page.title;
    return true;
  }

  /** Unlike fetch this yields a document; the policy lets no script parse one. @returns {Promise<Document | null>} */
  function loadPage() {
    return new Promise((resolve) => {
      const request = new XMLHttpRequest();
      request.open("GET", location.href);
      request.responseType = "document";
      request.timeout = POLL_PATIENCE;
      request.addEventListener("loadend", () => resolve(request.responseXML));
      request.send();
    });
  }

  // Copying

  /** @param {HTMLElement} button */
  async function textToCopy(button) {
    const { copy, copyBase64, copyUrl } = button.dataset;
    const decoder = new TextDecoder("utf-8", { ignoreBOM: true }); // which keeps one
    if (copyBase64 !== undefined) return decoder.decode(Uint8Array.from(atob(copyBase64), (c) => c.charCodeAt(0)));
    if (copyUrl) return decoder.decode(await (await ask(copyUrl, AbortSignal.timeout(POLL_PATIENCE))).arrayBuffer());
    return (copy ? document.getElementById(copy) : button.previousElementSibling)?.textContent ?? "";
  }

  /**
   * Copies where plain http leaves no clipboard API. The event carries the text, since a
   * textarea would turn CRLF into LF; some browsers send it only if something is selected.
   * @param {HTMLElement} button @param {string} text
   */
  function copyByEvent(button, text) {
    /** @param {ClipboardEvent} event */
    const fill = (event) => {
      event.clipboardData?.setData("text/plain", text);
      event.preventDefault();
    };
    getSelection()?.selectAllChildren(button);
    document.addEventListener("copy", fill);
    const copied = document.execCommand("copy");
    document.removeEventListener("copy", fill);
    getSelection()?.removeAllRanges();
    if (!copied) throw new Error("the browser blocked clipboard access");
  }

  /** @param {HTMLElement} button */
  async function copyFrom(button) {
    try {
      const text = await textToCopy(button);
      if (isSecureContext) await navigator.clipboard.writeText(text).catch(() => copyByEvent(button, text));
      else copyByEvent(button, text);
      announce(word("copied"));
    } catch (error) {
      announce(withReason(word("notCopied"), error));
    }
  }

  // Tail

  /** @param {HTMLElement} button */
  function startTail(button) {
    const rows = one(`#${button.getAttribute("aria-controls")}`);
    const label = button.textContent ?? "";
    /** @type {AbortController | null} */
    let running = null;
    let hiddenTimer = 0;

    button.addEventListener("click", async () => {
      if (running) {
        running.abort();
        return;
      }
      running = new AbortController();
      try {
        const response = await ask(button.dataset.tail ?? "", running.signal);
        setText(button, word("stopLabel"));
        for await (const lines of linesOf(response)) showEvents(rows, lines);
        announce(word("ended"));
      } catch (error) {
        announce(withReason(word("ended"), error));
      }
      running.abort();
      running = null;
      setText(button, label);
    });
    document.addEventListener("visibilitychange", () => {
      clearTimeout(hiddenTimer);
      if (document.hidden) hiddenTimer = window.setTimeout(() => running?.abort(), MINUTE);
    });
  }

  /** Yields whole lines, as many as have arrived together. @param {Response} response */
  async function* linesOf(response) {
    if (!response.body) return;
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      const lines = (rest + chunk.value).split("\n");
      rest = lines.pop() ?? "";
      yield lines.filter((line) => line !== "");
    }
  }

  /** @param {HTMLElement} rows @param {string[]} lines */
  function showEvents(rows, lines) {
    const heads = all("th[data-field]", rows.parentElement ?? rows);
    for (const line of lines.slice(-TAIL_ROWS)) {
      /** @type {Record<string, string | number | undefined>} */
      const event = JSON.parse(line);
      if (event.error) throw new Refusal(String(event.error));
      const row = document.createElement("tr");
      for (const head of heads) {
        const cell = row.insertCell();
        cell.className = head.className;
        cell.append(eventValue(head, event[head.dataset.field ?? ""] ?? ""));
      }
      rows.prepend(row);
    }
    while (rows.childElementCount > TAIL_ROWS) rows.lastElementChild?.remove();
  }

  /** @param {HTMLElement} head @param {string | number} value */
  function eventValue({ dataset: { kind, link } }, value) {
    if (value && kind === "time") {
      const time = document.createElement("time");
      showTime(time, Number(value));
      return time;
    }
    if (value && link) return Object.assign(document.createElement("a"), { href: link + encodeURIComponent(value), text: String(value) });
    return String(value);
  }

  // Ticks and long searches

  function countTicks() {
    for (const button of all("[data-ticked]")) {
      if (!(button instanceof HTMLButtonElement) || !button.form) continue;
      const ticked = Array.from(button.form.elements).filter((field) => field.matches("[type=checkbox]:checked")).length;
      for (const count of all("span", button)) setText(count, ticked > 0 ? String(ticked) : "");
    }
  }

  /** @param {HTMLElement} link */
  function continueBy(link) {
    const timer = setTimeout(() => location.replace(link.getAttribute("href") ?? ""), 500);
    onClick("[data-stop]", (button) => {
      clearTimeout(timer);
      window.stop();
      link.focus();
      button.hidden = true;
    });
  }

  // Forms

  /** Drops the second submission of a double click. A form works again after going back, or if no response comes. */
  function submitOnce() {
    /** @type {Map<HTMLFormElement, number>} */
    const submittedAt = new Map();
    document.addEventListener("submit", (event) => {
      const form = event.target;
      if (!(form instanceof HTMLFormElement) || form.getAttribute("method") !== "post") return;
      if (event.timeStamp - (submittedAt.get(form) ?? -Infinity) < SUBMIT_PATIENCE) event.preventDefault();
      else submittedAt.set(form, event.timeStamp);
    });
    window.addEventListener("pageshow", ({ persisted }) => persisted && submittedAt.clear());
  }

  // Keys

  /** Focuses the first link of a neighbouring row, which Enter then opens. @param {number} step */
  function moveFocus(step) {
    const rows = all("[data-row]:has(a)");
    const at = rows.findIndex((row) => row.contains(document.activeElement));
    rows[Math.max(0, at + step)]?.querySelector("a")?.focus();
  }

  function startKeys() {
    const help = () => document.querySelector("dialog")?.showModal();
    /** @type {Record<string, () => void>} */
    const keys = {
      "/": () => document.getElementById("search")?.focus(),
      ".": () => document.getElementById("pause")?.click(),
      "?": help,
      j: () => moveFocus(1),
      k: () => moveFocus(-1),
    };
    let previous = "";
    document.addEventListener("keydown", (event) => {
      const typing = event.target instanceof Element && event.target.closest("input:not([type=checkbox]), textarea, select, dialog[open]");
      if (typing || keysOff() || event.ctrlKey || event.metaKey || event.altKey) return;
      const section = previous === "g" && all("[data-go]").find((link) => link.dataset.go === event.key);
      const act = section ? () => section.click() : keys[event.key];
      previous = event.key;
      if (!act) return;
      event.preventDefault();
      act();
    });
    onClick("#help", help);
  }

  // The theme is set before the first paint; the rest waits for the page.
  root.classList.add("script");
  applyPreferences();
  /** Keeps a reload or a shared link from confirming a change again. */
  function forgetBanner() {
    if (!document.getElementById("done")) return;
    const url = new URL(location.href);
    url.searchParams.delete("done");
    history.replaceState(null, "", url);
  }

  document.addEventListener("DOMContentLoaded", () => {
    forgetBanner();
    startPreferences();
    startKeys();
    submitOnce();
    onClick("[data-copy], [data-copy-base64], [data-copy-url]", copyFrom);
    document.addEventListener("change", countTicks);
    window.addEventListener("pageshow", countTicks);
    all("[data-tail]").forEach(startTail);
    all("[data-continue]").forEach(continueBy);
    if (document.body.dataset.every) startPolling(Number(document.body.dataset.every));
  });
})();
