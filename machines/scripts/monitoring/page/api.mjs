/** The series that the rules record, and those of Mesos that the page shows. One query gets them all, as of one moment. */
const CURRENT =
  "{__name__=~'(task|copy|agent|agents|route|volume|job):.+|mesos_(up|master_elected|master_uptime_secs|system_load_1min|" +
  "system_cpus_total|slave_cpus_total|slave_mem_total|slave_tasks_running)|alertmanager_silences'}";

/** Queries about the last day, by the name under which the page finds their results. */
const PAST = {
  restarts: "sum by (task) (changes(copy:started:seconds[1d]))",
  mostMemory: "max_over_time(task:memory:used[1d]) and last_over_time(task:memory:used[1h] offset 1h)",
  mostCpus: "max_over_time(task:cpus:used[1d]) and last_over_time(task:cpus:used[1h] offset 1h)",
  fired: "max_over_time(alert:fired:seconds[1d])",
};

/** How long their results are used, in milliseconds. */
const PAST_MS = 30000;

let past = { at: 0, results: [] };

/** Calls the HTTP API of Prometheus. */
export async function callApi(path, parameters = {}) {
  const url = location.origin + "/api/v1/" + path + "?" + new URLSearchParams(parameters);
  const response = await fetch(url, { signal: AbortSignal.timeout(20000) });
  const { data, error } = await response.json().catch(() => ({}));
  if (data === undefined) throw new Error(error ?? "status " + response.status);
  return data;
}

async function series(query, name) {
  const { result } = await callApi("query", { query });
  return result.map(({ metric, value }) => ({
    ...metric,
    __name__: name ?? metric.__name__,
    value: +value[1],
  }));
}

/**
 * Fetches the state of the cluster: `alerts`, the time `now` of Prometheus, `all(name, labels)` for the series of a name that have these
 * labels, and `get(name, labels)` for the value of the first.
 */
export async function fetchState() {
  if (Date.now() - past.at > PAST_MS) {
    const results = await Promise.all(Object.entries(PAST).map(([name, query]) => series(query, name)));
    past = { at: Date.now(), results: results.flat() };
  }
  const [current, { alerts }, time] = await Promise.all([
    series(CURRENT),
    callApi("alerts"),
    callApi("query", { query: "time()" }),
  ]);
  const byName = new Map();
  for (const one of [...current, ...past.results]) {
    if (!byName.has(one.__name__)) byName.set(one.__name__, []);
    byName.get(one.__name__).push(one);
  }
  const all = (name, labels = {}) =>
    (byName.get(name) ?? []).filter((one) =>
      Object.entries(labels).every(([key, value]) => one[key] === value),
    );
  return { alerts, now: +time.result[1], all, get: (name, labels) => all(name, labels)[0]?.value };
}

/** The values of a label in some series, each once, in the order of their numbers. */
export function namesIn(list, label) {
  const names = [...new Set(list.map((one) => one[label]).filter(Boolean))];
  return names.sort((one, other) => one.localeCompare(other, "en", { numeric: true }));
}
