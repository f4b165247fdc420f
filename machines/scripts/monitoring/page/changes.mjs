import { namesIn } from "./api.mjs";
import { el } from "./dom.mjs";
import { lasting, some } from "./format.mjs";

const SHOWN = 5;

/** A replica that starts within this many seconds of its deploy is part of that deploy. */
const DEPLOY_SEC = 900;

/** Events that are at most this many seconds apart are one change. */
const TOGETHER_SEC = 120;

/** Joins events of a kind, each with its time as `value`, into changes. */
function grouped(events, label, plural, verb) {
  const groups = [];
  for (const event of [...events].sort((one, other) => other.value - one.value)) {
    if (groups.at(-1)?.[0].value - event.value < TOGETHER_SEC) groups.at(-1).push(event);
    else groups.push([event]);
  }
  return groups.map((group) => ({
    time: group[0].value,
    text: verb + " " + some(namesIn(group, label), plural),
  }));
}

/** The last deploys, restarts, boots and ends of problems. */
export function changes({ all, get, alerts, now }) {
  const restarts = all("copy:started:seconds").filter(
    ({ task, value }) =>
      value - get("task:deployed:seconds", { task }) > DEPLOY_SEC || get("restarts", { task }) > 0,
  );
  const masters = all("mesos_master_uptime_secs").map((one) => ({ ...one, value: now - one.value }));
  const isOver = ({ alertname, who }) =>
    !alerts.some(
      ({ labels, keepFiringSince }) =>
        labels.alertname === alertname && labels.who === who && !keepFiringSince,
    );
  const words = (name) => name.replace(/\B[A-Z]/g, " $&").toLowerCase();
  const over = all("fired")
    .filter(isOver)
    .map(({ alertname, who, value }) => ({
      time: value,
      text: "Resolved: " + words(alertname) + " (" + who + ")",
    }));
  const rows = [
    ...grouped(all("task:deployed:seconds"), "task", "services", "Deployed"),
    ...grouped(restarts, "task", "services", "Restarted"),
    ...grouped(all("agent:booted:seconds"), "agent", "machines", "Booted"),
    ...grouped(masters, "master", "machines", "Started Mesos on"),
    ...over,
  ]
    .sort((one, other) => other.time - one.time)
    .slice(0, SHOWN)
    .map(({ time, text }) => el("div.row", el("span", text), el("span.soft", lasting(now - time) + " ago")));
  return [el("h2", "Last changes"), ...(rows.length > 0 ? rows : [el("p.soft", "None are known yet")])];
}
