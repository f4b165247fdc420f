import { fetchState } from "./api.mjs";
import { changes } from "./changes.mjs";
import { chart, chartsOf } from "./charts.mjs";
import { el, show, viewLink } from "./dom.mjs";
import { machines } from "./machines.mjs";
import { jobs, routes, services, volumes } from "./tables.mjs";
import { noResponse, overview } from "./overview.mjs";

const REFRESH_MS = 5000;
const RANGES = ["15m", "30m", "1h", "3h", "6h", "12h", "1d", "3d", "7d", "14d", "30d"];
const UNITS = { m: [60, "minute"], h: [3600, "hour"], d: [86400, "day"] };

const byId = (id) => document.getElementById(id);
// Without the name and password that the address of the page may have, which fetch refuses.
const settings = await (
  await fetch(location.origin + new URL("settings.json", import.meta.url).pathname)
).json();

let silentSince;
let drawn = { hash: undefined, at: 0 };

function rangeOf(text) {
  const [, count, unit] = /^(\d+)([mhd])$/.exec(text) ?? [];
  const length = count * UNITS[unit]?.[0];
  if (!(length >= 900 && length <= 30 * 86400)) return rangeOf("1h");
  return { text, length, title: count + " " + UNITS[unit][1] + (count === "1" ? "" : "s") };
}

/** The view that the address names, like `#task=carts&range=90m`. */
function currentView() {
  const view = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  return { ...view, range: rangeOf(view.range) };
}

function showHeader({ task, agent, range }) {
  show(
    byId("title"),
    task || agent ? [viewLink({}, settings.cluster), " › " + (task || agent)] : [settings.cluster],
  );
  const ranges = [...new Set([...RANGES, range.text])]
    .map(rangeOf)
    .sort((one, other) => one.length - other.length);
  byId("range").replaceChildren(
    ...ranges.map(({ text, title }) => new Option(title, text, false, text === range.text)),
  );
}

function showOverview({ tone, title, parts }) {
  byId("overview").className = "card " + tone;
  show(byId("overview"), parts);
  document.title = title + " · " + settings.cluster;
}

/** Long ranges change slowly, and take Prometheus longer. A chart that somebody reads stays as it is. */
async function showCharts(view, now) {
  const { hash } = location;
  const isFresh =
    now - drawn.at < Math.min(60, view.range.length / 720) || document.querySelector("svg:hover");
  if (hash === drawn.hash && isFresh) return;
  const cards = await Promise.all(
    chartsOf(view, settings.charts).map((one) => chart(one, view.range.length, Math.floor(now))),
  );
  if (hash !== location.hash) return;
  byId("charts").replaceChildren(...el("div", cards).childNodes);
  drawn = { hash, at: now };
}

function details(state, { task, agent }) {
  if (task) return services(state, task);
  return agent ? machines(state) : [machines, services, routes, volumes, jobs].flatMap((part) => part(state));
}

async function refresh() {
  try {
    const state = await fetchState();
    silentSince = undefined;
    showOverview(overview(state));
    show(byId("changes"), changes(state));
    show(byId("details"), details(state, currentView()));
    await showCharts(currentView(), state.now);
  } catch (error) {
    silentSince ??= Date.now() / 1000;
    showOverview(noResponse(error, silentSince));
  }
  document.body.classList.toggle("stale", silentSince !== undefined);
}

byId("range").onchange = ({ target }) => {
  const { task, agent } = currentView();
  location.hash = new URLSearchParams({
    ...(task && { task }),
    ...(agent && { agent }),
    range: target.value,
  });
};
addEventListener("hashchange", () => {
  showHeader(currentView());
  scrollTo(0, 0);
  refresh();
});
showHeader(currentView());
for (;;) {
  if (!document.hidden) await refresh();
  await new Promise((resolve) => setTimeout(resolve, REFRESH_MS));
}
