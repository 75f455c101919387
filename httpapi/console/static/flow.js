// @ts-check
// Arranges the boxes of a <flow-map> from left to right with dagre, and draws the arrows that each box lists.
// It is a custom element, so that a map that arrives with an update of the page is arranged too.
"use strict";

(() => {
  /** @typedef {{x: number, y: number}} Point */
  /** @typedef {{from: HTMLElement, to: HTMLElement, item: HTMLElement, label: string}} Arrow */

  const { graphlib, layout } = /** @type {typeof import("@dagrejs/dagre")} */ (Reflect.get(window, "dagre"));
  const GAP = 40; // least space between columns, in pixels
  const HEAD = 7; // length of an arrowhead, in pixels
  const LETTER = 7; // width that a label needs for each letter

  /** @param {string} name @param {Record<string, string | number>} attributes */
  function svgElement(name, attributes) {
    const element = document.createElementNS("http://www.w3.org/2000/svg", name);
    for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, String(value));
    return element;
  }

  /** @param {HTMLElement[]} boxes @returns {Arrow[]} */
  function arrowsOf(boxes) {
    return boxes.flatMap((from) =>
      Array.from(from.querySelectorAll("li")).flatMap((item) => {
        const to = boxes.find((box) => box.id === item.dataset.to);
        return to ? [{ from, to, item, label: item.querySelector("strong")?.textContent ?? "" }] : [];
      }),
    );
  }

  /** @param {HTMLElement} item */
  const isSideline = (item) => item.matches(".dead-letters, .watch");

  /** A line through the points that is horizontal at each of them. @param {Point[]} points */
  function curve(points) {
    const segments = points.map(({ x, y }, i) => {
      const before = points[i - 1];
      return before ? `C${(before.x + x) / 2},${before.y} ${(before.x + x) / 2},${y} ${x},${y}` : `M${x},${y}`;
    });
    return segments.join("");
  }

  /** @param {Arrow} arrow @param {Point[]} route @param {Partial<Point>} labelAt */
  function draw({ from, to, item, label }, route, labelAt) {
    const direction = to.offsetLeft > from.offsetLeft ? 1 : -1;
    /** @type {(box: HTMLElement, side: number, offset: number) => Point} */
    const edgeOf = (box, side, offset) => ({
      x: box.offsetLeft + (side > 0 ? box.offsetWidth : 0),
      y: box.offsetTop + box.offsetHeight / 2 + offset,
    });
    // Dead letters and watches leave beside the messages, so that two arrows between the same boxes stay apart.
    const offset = isSideline(item) ? (to.offsetTop < from.offsetTop ? -10 : 10) : 0;
    // An arrow that closes a cycle joins the corners nearest its route. At the middle it would seem to have two heads.
    const returns = direction < 0 && from !== to;
    /** @type {(box: HTMLElement, via: Point | undefined) => number} */
    const corner = (box, via) => (box.offsetHeight / 2 - 8) * ((via?.y ?? 0) < edgeOf(box, 0, 0).y ? -1 : 1);
    const start = edgeOf(from, from === to ? 1 : direction, returns ? corner(from, route[1]) : offset);
    const tip = edgeOf(to, -direction, returns ? corner(to, route.at(-2)) : from === to ? -10 : 0);
    const base = { x: tip.x - direction * HEAD, y: tip.y };
    const between = route.length > 3 || label || from === to ? route.slice(1, -1) : [];
    const group = svgElement("g", { class: item.className });
    group.append(
      svgElement("path", { d: curve([start, ...between, base]) }),
      item.matches(".watch")
        ? svgElement("circle", { cx: (tip.x + base.x) / 2, cy: tip.y, r: HEAD / 2 })
        : svgElement("polygon", { points: `${tip.x},${tip.y} ${base.x},${base.y - 4} ${base.x},${base.y + 4}` }),
    );
    if (label) group.appendChild(svgElement("text", { x: labelAt.x ?? 0, y: (labelAt.y ?? 0) + 4 })).textContent = label;
    return group;
  }

  /**
   * Reports whether a layout's mirror image is better: it has the problems, or else the first boxes, nearer the top.
   * @param {HTMLElement[]} boxes @param {Point[]} places @param {number} height
   */
  function isUpsideDown(boxes, places, height) {
    const troubled = boxes.map((box) => Number(box.matches(".warning, .critical, :has(.critical)")));
    const weights = troubled.includes(1) && troubled.includes(0) ? troubled : boxes.map((_, i) => boxes.length / 2 - i);
    return places.reduce((sum, { y }, i) => sum + (weights[i] ?? 0) * (y - height / 2), 0) > 0;
  }

  class FlowMap extends HTMLElement {
    /** @type {HTMLElement[]} */
    #boxes = [];
    /** @type {Arrow[]} */
    #arrows = [];

    connectedCallback() {
      if (this.#boxes.length > 0) return;
      this.#boxes = Array.from(this.querySelectorAll(".box"));
      this.#arrows = arrowsOf(this.#boxes);
      this.#arrange();
      this.addEventListener("keydown", this.#move);
      for (const name of ["pointerover", "focusin"]) this.addEventListener(name, ({ target }) => this.#highlight(this.#boxOf(target)));
      for (const name of ["pointerleave", "focusout"]) this.addEventListener(name, () => this.#highlight(undefined));
    }

    /** @param {number} gap the space between columns */
    #layOut(gap) {
      const graph = new graphlib.Graph({ multigraph: true }).setGraph({
        rankdir: "LR",
        nodesep: 14,
        edgesep: 10,
        ranksep: gap,
        marginx: 4,
        marginy: 4,
      });
      for (const box of this.#boxes) graph.setNode(box.id, { width: box.offsetWidth, height: box.offsetHeight });
      this.#arrows.forEach(({ from, to, item, label }, i) => {
        const space = label ? { width: label.length * LETTER, height: 16, labelpos: "c" } : {};
        graph.setEdge(from.id, to.id, { ...space, weight: isSideline(item) ? 1 : 4 }, String(i));
      });
      layout(graph);
      return graph;
    }

    #arrange() {
      const available = this.clientWidth;
      this.classList.add("arranged");
      let graph = this.#layOut(GAP);
      // The arrows of a tall map are steep and merge, unless its columns are far apart.
      const gaps = new Set(this.#boxes.map((box) => graph.node(box.id).x)).size - 1;
      const wider = Math.min(graph.graph().height / 5, GAP + (available - graph.graph().width) / Math.max(1, gaps));
      if (wider > GAP) graph = this.#layOut(Math.floor(wider));

      const { width, height } = graph.graph();
      const routes = this.#arrows.map(({ from, to }, i) => graph.edge(from.id, to.id, String(i)));
      const places = this.#boxes.map((box) => graph.node(box.id));
      if (isUpsideDown(this.#boxes, places, height)) {
        for (const point of [...places, ...routes, ...routes.flatMap((route) => route.points)]) point.y = height - point.y;
      }
      this.#boxes.forEach((box, i) => {
        const { x, y, width, height } = places[i];
        Object.assign(box.style, { left: `${Math.round(x - width / 2)}px`, top: `${Math.round(y - height / 2)}px` });
      });
      const picture = svgElement("svg", { width, height, "aria-hidden": "true" });
      this.prepend(picture);
      picture.append(...this.#arrows.map((arrow, i) => draw(arrow, routes[i].points, routes[i])));
    }

    /** @param {EventTarget | null} target */
    #boxOf(target) {
      return this.#boxes.find((box) => target instanceof Node && box.contains(target));
    }

    /** Marks a box, or else the one that has the focus, with its arrows and neighbors. @param {Element | undefined} box */
    #highlight(box) {
      for (const element of document.querySelectorAll("flow-map .lit")) element.classList.remove("lit");
      const chosen = box ?? document.querySelector("flow-map .box:focus-within");
      const map = /** @type {FlowMap | null | undefined} */ (chosen?.closest("flow-map"));
      if (!map) return;
      const lines = map.querySelectorAll("g");
      map.#arrows.forEach(({ from, to }, i) => {
        if (from === chosen || to === chosen) for (const element of [from, to, lines[i]]) element?.classList.add("lit");
      });
    }

    /** Left and right follow the arrows; up and down stay in the column. @param {KeyboardEvent} event */
    #move = (event) => {
      const box = this.#boxOf(event.target);
      if (!box || event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return;
      const column = this.#boxes.filter((other) => other.offsetLeft === box.offsetLeft);
      /** @type {Record<string, HTMLElement[]>} */
      const candidates = {
        ArrowRight: this.#arrows.filter(({ from }) => from === box).map(({ to }) => to),
        ArrowLeft: this.#arrows.filter(({ to }) => to === box).map(({ from }) => from),
        ArrowUp: column.filter((other) => other.offsetTop < box.offsetTop),
        ArrowDown: column.filter((other) => other.offsetTop > box.offsetTop),
      };
      /** @param {HTMLElement} other */
      const distance = (other) => Math.abs(other.offsetTop - box.offsetTop);
      const [nearest] = (candidates[event.key] ?? []).filter((other) => other !== box).sort((a, b) => distance(a) - distance(b));
      if (!nearest) return;
      event.preventDefault();
      nearest.querySelector("a")?.focus();
    };
  }

  customElements.define("flow-map", FlowMap);
})();
