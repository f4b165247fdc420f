import { namesIn } from "./api.mjs";
import { bar, el, table, viewLink } from "./dom.mjs";
import { amount, bytes, clock, cpus, lasting, MIB, percent, seconds } from "./format.mjs";

/** Memory that Mesos adds to the limit of a task for its executor, whose use is measured with the task's. */
const EXECUTOR = 32 * MIB;

const memoryLimit = (of) => of("task:memory:limit") ?? of("task:memory:reserved");

/** Advice on the size of a task, by the same rules as in `status --usage`. Too much is evaluated over the last day, after an hour of it. */
function sizeNote(of) {
  const [memory, cpu] = [of("task:memory:reserved"), of("task:cpus:reserved")];
  if (of("task:memory:used") >= 0.9 * (memoryLimit(of) + EXECUTOR))
    return el("span.warn", "Close to its memory limit");
  const spare = [
    memory >= 256 * MIB &&
      of("mostMemory") < memory / 4 &&
      "memory (at most " + bytes(of("mostMemory")) + " used)",
    cpu >= 0.5 && of("mostCpus") < cpu / 10 && "CPUs (at most " + cpus(of("mostCpus")) + " used)",
  ].filter(Boolean);
  return spare.length > 0 && el("span.soft", "Reserves far more " + spare.join(" and "));
}

function usage(used, reserved, format, extra = 0) {
  // a unit that both have is named once
  const text = (format(used) + " of " + format(reserved)).replace(/( \w+)( of .*\1)$/, "$2");
  return Number.isFinite(used + reserved) && [text, bar(used / (reserved + extra))];
}

function failures(failed, requests) {
  return failed > 0 && el(failed / requests > 0.05 ? "span.bad" : "span", percent(failed / requests));
}

/** The services, those that lack replicas first; only one if `task` is given. */
export function services({ all, get }, task) {
  const isComplete = (name) =>
    get("task:copies:running", { task: name }) >= get("task:copies:declared", { task: name });
  const names = namesIn(all("task:copies:declared", task ? { task } : {}), "task");
  const rows = names
    .sort((one, other) => isComplete(one) - isComplete(other))
    .map((name) => {
      const of = (series) => get(series, { task: name });
      const replicas = (of("task:copies:running") ?? "?") + " of " + of("task:copies:declared");
      return {
        Service: viewLink({ task: name }, name),
        Replicas: el(isComplete(name) ? "span.good" : "b.bad", replicas),
        CPUs: usage(of("task:cpus:used"), of("task:cpus:reserved"), cpus),
        Memory: usage(of("task:memory:used"), memoryLimit(of), bytes, EXECUTOR),
        "Requests/s": amount(of("task:requests:rate")),
        "95% within": seconds(of("task:response:p95")),
        Failed: failures(of("task:failures:rate"), of("task:requests:rate")),
        "Restarts in 24 h": of("restarts") > 0 && String(of("restarts")),
        Note: sizeNote(of),
      };
    });
  return table(task ? "Service" : "Services", rows);
}

export function routes({ all, get, now }) {
  const certificate = (end) => {
    if (end === undefined) return "";
    if (end < now) return el("span.bad", end === 0 ? "missing" : "expired");
    return el(end - now < 14 * 86400 ? "span.warn" : "span", lasting(end - now) + " left");
  };
  const rows = namesIn(all("route:response:seconds"), "route").map((route) => {
    const of = (series) => get(series, { route });
    return {
      Route: route === "*" ? "any host" : route,
      Service: namesIn(all("route:requests:rate", { route }), "task").join(", "),
      "Requests/s": amount(of("route:requests:rate")),
      Failed: failures(of("route:failures:rate"), of("route:requests:rate")),
      Average: seconds(of("route:response:seconds")),
      Certificate: certificate(of("route:certificate:end")),
    };
  });
  return table("Routes", rows);
}

export function volumes({ all, get, now }) {
  const rows = namesIn(all("volume:present"), "volume").map((volume) => {
    const of = (series) => get(series, { volume });
    const [part, time] = [of("volume:used:ratio"), of("volume:backup:seconds")];
    const backup = time > 0 ? lasting(now - time) + " ago" : "never";
    const { agent } = all("volume:present", { volume })[0];
    return {
      Volume: volume,
      Agent: get("agent:up", { agent }) === 0 ? el("span.bad", agent + " is away") : agent,
      Used:
        of("volume:present") === 0
          ? el("span.bad", "missing")
          : [percent(part) + ", " + bytes(of("volume:free:bytes")) + " free", bar(part)],
      Backup: of("volume:backup:failed") === 1 ? el("span.bad", "failed; last good: " + backup) : backup,
    };
  });
  return table("Volumes", rows);
}

export function jobs({ all, get, now }) {
  const rows = namesIn(all("job:failed"), "name").map((name) => {
    const of = (series) => get("job:" + series, { name });
    const state = ["running", "failed", "late"].find((one) => of(one) === 1) ?? "idle";
    return {
      Job: name,
      State: el({ failed: "span.bad", late: "span.warn" }[state] ?? "span", state),
      Succeeded: of("succeeded:seconds") > 0 ? lasting(now - of("succeeded:seconds")) + " ago" : "never",
      Next: of("due:seconds") > 0 && clock(of("due:seconds")),
    };
  });
  return table("Jobs", rows);
}
