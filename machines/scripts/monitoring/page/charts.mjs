import { callApi } from "./api.mjs";
import { el, link } from "./dom.mjs";
import { amount, bytes, clock, cpus, percent, seconds } from "./format.mjs";

const POINTS = 180;

/** A chart shows this many lines, those with the highest values now. */
const LINES = 5;

const named = (query, name) => "label_replace(" + query + ", 'line', '" + name + "', '', '')";

/** The charts of the whole cluster, of a task or of an agent. Those without data are not shown. */
export function chartsOf({ task, agent }, own) {
  if (task) {
    const of = (name) => "max(task:" + name + "{task=" + JSON.stringify(task) + "})";
    const beside = (name) =>
      named(of(name + ":used"), "in use") + " or " + named(of(name + ":reserved"), "reserved");
    return [
      { title: "Running replicas", query: of("copies:running") },
      { title: "CPUs of the busiest replica", query: beside("cpus"), format: cpus },
      {
        title: "Memory of the largest replica",
        query: beside("memory") + " or " + named(of("memory:limit"), "limit"),
        format: bytes,
      },
      { title: "Requests per second", query: of("requests:rate") },
      { title: "Failed requests per second", query: of("failures:rate") },
      { title: "95% are answered within", query: of("response:p95"), format: seconds },
    ];
  }
  const ratio = (title, query) => ({ title, query, format: percent, top: 1 });
  if (agent) {
    const of = (name) => "max(agent:" + name + ":ratio{agent=" + JSON.stringify(agent) + "})";
    const reserved = named(of("cpus_reserved"), "CPUs") + " or " + named(of("mem_reserved"), "memory");
    return [
      ratio("CPU", of("cpu")),
      ratio("Memory", of("memory")),
      ratio("Disk", of("disk")),
      ratio("Reserved by tasks", reserved),
    ];
  }
  return [
    ...own.map((chart) => ({ ...chart, isOwn: true })),
    { title: "Requests per second at the routes", query: "sum(route:requests:rate{task!='monitoring'})" },
    ratio(
      "CPU of all agents",
      "1 - sum(rate(node_cpu_seconds_total{mode='idle'}[1m])) / sum(rate(node_cpu_seconds_total[1m]))",
    ),
    ratio(
      "Memory of all agents",
      "1 - sum(node_memory_MemAvailable_bytes) / sum(node_memory_MemTotal_bytes)",
    ),
  ];
}

async function linesOf(query, { start, end, step }) {
  const { result } = await callApi("query_range", { query, start, end, step });
  const lines = result.map(({ metric, values }) => ({
    name: Object.entries(metric)
      .flatMap(([label, value]) => (label === "__name__" ? [] : value))
      .join(" "),
    points: new Map(
      values
        .map(([time, value]) => [Math.round((time - start) / step), +value])
        .filter(([, value]) => isFinite(value)),
    ),
  }));
  const last = ({ points }) => points.get(POINTS) ?? -Infinity;
  return lines
    .filter(({ points }) => points.size > 0)
    .sort((one, other) => last(other) - last(one))
    .slice(0, LINES)
    .sort((one, other) => one.name.localeCompare(other.name));
}

/** Draws lines, which have gaps where there is no data. */
function drawing(lines, least, most) {
  const svg = (tag, attributes) => {
    const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
    return element;
  };
  const picture = svg("svg", {
    viewBox: "0 -2 " + POINTS + " 104",
    preserveAspectRatio: "none",
    "aria-hidden": true,
  });
  lines.forEach(({ points }, index) => {
    const height = (value) => (100 * (1 - (value - least) / (most - least || 1))).toFixed(1);
    const steps = [...points].map(
      ([x, value]) => (points.has(x - 1) ? "L" : "M") + x + " " + height(value) + "h0",
    );
    picture.append(svg("path", { d: steps.join(""), style: "color:var(--c" + index + ")" }));
  });
  return picture;
}

/** A card with the current values and their history. Under a pointer or a finger, it shows the values of that time. */
export async function chart({ title, query, format = amount, top, isOwn }, range, end) {
  const [start, step] = [end - range, range / POINTS];
  const graph =
    "/graph?" + new URLSearchParams({ "g0.expr": query, "g0.tab": 0, "g0.range_input": range + "s" });
  const card = (...parts) => el("div.card.chart", el("h3.soft", link(graph, title)), ...parts);
  const lines = await linesOf(query, { start, end, step }).catch((error) => error);
  if (lines instanceof Error) return card(el("p.warn", lines.message));
  if (lines.length === 0) return isOwn && card(el("p.soft", "No data"));

  const all = lines.flatMap(({ points }) => [...points.values()]);
  const picture = drawing(lines, Math.min(0, ...all), top ?? Math.max(0, ...all));
  const [values, time] = [el("div.values"), el("span")];
  const read = (x) => {
    const value = ({ name, points }, index) => {
      const label = lines.length > 1 && el("small", name + " ");
      if (label) label.style.color = "var(--c" + index + ")";
      return el("span", label, el("b", format(points.get(x)) || "–"));
    };
    values.replaceChildren(
      ...lines.flatMap((line, index) => (index > 0 ? [" ", value(line, index)] : value(line, index))),
    );
    time.textContent = x === POINTS ? "now" : clock(start + x * step);
  };
  picture.onpointermove = ({ clientX }) => {
    const { left, width } = picture.getBoundingClientRect();
    read(Math.round((POINTS * (clientX - left)) / width));
  };
  picture.onpointerleave = () => read(POINTS);
  read(POINTS);
  return card(values, picture, el("div.row.soft", el("span", "max " + format(Math.max(...all))), time));
}
