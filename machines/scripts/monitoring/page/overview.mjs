import { namesIn } from "./api.mjs";
import { el } from "./dom.mjs";
import { clock, lasting, some } from "./format.mjs";

/** Number of problems that are shown in full. */
const IN_FULL = 3;

/** The alerts whose problem still exists: critical ones first, then those that have lasted, then the oldest. */
function problemsOf({ alerts }) {
  const rank = ({ labels, state, activeAt }) => [labels.severity, state, activeAt].join();
  return alerts
    .filter(({ labels, keepFiringSince }) => labels.severity !== "none" && !keepFiringSince)
    .sort((one, other) => rank(one).localeCompare(rank(other)));
}

function facts(rows) {
  return el(
    "dl",
    Object.entries(rows).flatMap(([name, value]) => [el("dt", name), el("dd", value)]),
  );
}

const toneOf = ({ labels }) => (labels.severity === "critical" ? "bad" : "warn");

function article(alert, index, now) {
  const { summary, affects, next, hint } = alert.annotations;
  const heading = el((index === 0 ? "h2." : "h3.") + toneOf(alert), summary);
  if (index >= IN_FULL) return el("article", heading);
  const since = Date.parse(alert.activeAt) / 1000;
  const isNew = alert.state === "pending" && el("span.soft", " · not reported yet");
  const rows = {
    Since: [clock(since) + ", for " + lasting(now - since), isNew],
    Affects: affects,
    Next: el("code", next),
  };
  return el("article", heading, facts(rows), hint && el("p.soft", hint));
}

/** Says that there is no alert. Services may still be on their way, in a deploy or after a repair. */
function withoutProblems({ all, get }) {
  const tasks = all("task:copies:declared");
  if (all("task:copies:running").length === 0)
    return { tone: "warn", title: "Waiting for the first metrics", parts: [] };
  const starting = namesIn(
    tasks.filter(({ task, value }) => get("task:copies:running", { task }) < value),
    "task",
  );
  if (starting.length > 0) {
    const rows = { Next: el("code", "npx cdktf-mesos status") };
    return { tone: "warn", title: "Not running yet: " + some(starting, "services"), parts: [facts(rows)] };
  }
  const count = (number, noun) => number > 0 && number + " " + noun + (number === 1 ? "" : "s");
  const masters = namesIn(all("mesos_up"), "master");
  const counts = [
    count(tasks.length, "service"),
    count(all("agent:up").length, "agent"),
    count(masters.length, "master"),
  ];
  return { tone: "good", title: "All is well", parts: [el("p.soft", counts.filter(Boolean).join(" · "))] };
}

/** The cluster's health at a glance: its `tone`, a `title` for the tab, and its `parts`. */
export function overview(state) {
  const problems = problemsOf(state);
  const isSilenced = state.all("alertmanager_silences", { state: "active" }).some(({ value }) => value > 0);
  const silence = isSilenced && el("p.soft", "Messages are silenced. To see which: npx cdktf-mesos alerts");
  if (problems.length === 0) {
    const { tone, title, parts } = withoutProblems(state);
    return { tone, title, parts: [el("h2", title), ...parts, silence] };
  }
  const parts = [...problems.map((alert, index) => article(alert, index, state.now)), silence];
  return { tone: toneOf(problems[0]), title: problems[0].annotations.summary, parts };
}

/** The same when Prometheus does not answer. */
export function noResponse(error, since) {
  const title = "Prometheus does not answer";
  const rows = {
    Since: clock(since) + " (" + error.message + ")",
    Affects: "The numbers below are old",
    Next: el("code", "npx cdktf-mesos open --monitoring"),
  };
  return { tone: "bad", title, parts: [el("h2", title), facts(rows)] };
}
