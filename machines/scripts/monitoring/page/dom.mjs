import { percent } from "./format.mjs";
import { named } from "./names.mjs";

/** Part from which a bar has the colour of a warning. */
const HIGH = 0.85;

/** Makes an element, like `el("p.soft", "text")`. Texts are never read as HTML, and children that are empty or false are left out. */
export function el(kind, ...children) {
  const [tag, ...classes] = kind.split(".");
  const element = document.createElement(tag);
  element.className = classes.join(" ");
  if (tag !== "code") children = children.flat().map(named);
  element.append(...children.flat().filter(Boolean));
  return element;
}

export function link(href, text) {
  return Object.assign(el("a", text), { href });
}

/** Link to the view of a task or an agent, in the same range of time. */
export function viewLink(view, text) {
  const range = new URLSearchParams(location.hash.slice(1)).get("range");
  return link("#" + new URLSearchParams({ ...view, ...(range && { range }) }), text);
}

/** Replaces the children of an element, unless they look the same: a text that somebody selects to copy it must stay. */
export function show(element, children) {
  const next = el("div", children);
  if (next.childNodes.length !== element.childNodes.length)
    return element.replaceChildren(...next.childNodes);
  [...next.childNodes].forEach((child, index) => {
    const old = element.childNodes[index];
    if (old.isEqualNode(child)) return;
    const isSameShell = old.hasChildNodes() && old.cloneNode().isEqualNode(child.cloneNode());
    if (isSameShell) show(old, [...child.childNodes]);
    else old.replaceWith(child);
  });
}

/** A bar that is filled to a part from 0 to 1. */
export function bar(part) {
  const element = el(part >= HIGH ? "div.bar.warn" : "div.bar");
  element.style.setProperty("--part", percent(Math.min(1, part)));
  return element;
}

/** A bar with its name and its value; nothing if the value is unknown. */
export function gauge(name, part) {
  return (
    Number.isFinite(part) && el("div.gauge.soft", el("span", name), bar(part), el("span", percent(part)))
  );
}

/** A table under a heading; nothing without rows. A row is an object with a cell for each title. Empty columns are left out. */
export function table(heading, rows) {
  if (rows.length === 0) return [];
  const titles = Object.keys(rows[0]).filter((title) => rows.some((row) => row[title]));
  const cell = (row) => (title) => {
    const element = el(title === "Note" ? "td.wide" : "td", row[title]);
    element.dataset.title = title;
    return element;
  };
  const head = el(
    "tr",
    titles.map((title) => el("th", title)),
  );
  const body = rows.map((row) => el("tr", titles.map(cell(row))));
  return [el("h2", heading), el("table", el("thead", head), el("tbody", body))];
}
