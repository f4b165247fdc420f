import { namesIn } from "./api.mjs";
import { el, gauge, viewLink } from "./dom.mjs";
import { bytes, cpus, MIB } from "./format.mjs";

function card(name, state, isDown, ...parts) {
  const head = el("div.row", el("h3", name), el(isDown ? "span" : "span.soft", state));
  return el(isDown ? "div.card.bad" : "div.card", head, ...parts);
}

function agentCard({ get }, agent) {
  const of = (name) => get(name, { agent });
  const name = viewLink({ agent }, "Agent " + agent);
  if (of("agent:up") === 0) return card(name, of("agent:lost") === 1 ? "lost" : "not measured", true);
  const [cpuPart, memoryPart] = [of("agent:cpus_reserved:ratio"), of("agent:mem_reserved:ratio")];
  const [freeCpus, freeMemory] = [
    (1 - cpuPart) * of("mesos_slave_cpus_total"),
    (1 - memoryPart) * of("mesos_slave_mem_total") * MIB,
  ];
  const room = Number.isFinite(freeCpus) && [
    el("p.soft.capacity", "Reserved, with " + cpus(freeCpus) + " CPUs and " + bytes(freeMemory) + " left"),
    gauge("CPUs", cpuPart),
    gauge("Memory", memoryPart),
  ];
  const tasks = of("mesos_slave_tasks_running");
  const load = ["CPU", "Memory", "Disk"].map((part) =>
    gauge(part, of("agent:" + part.toLowerCase() + ":ratio")),
  );
  return card(name, tasks === undefined ? "" : tasks + (tasks === 1 ? " task" : " tasks"), false, load, room);
}

function masterCard({ get }, master) {
  const of = (name) => get(name, { master });
  if (of("mesos_up") === 0) return card("Master " + master, "down", true);
  const load = gauge("Load", of("mesos_system_load_1min") / of("mesos_system_cpus_total"));
  return card("Master " + master, of("mesos_master_elected") === 1 ? "leads" : "stands by", false, load);
}

/** A card for each machine, with its load and its capacity. Agents that are away come first. */
export function machines(state) {
  const agents = namesIn(state.all("agent:up"), "agent");
  const masters = namesIn(state.all("mesos_up"), "master");
  const isUp = (agent) => state.get("agent:up", { agent });
  const cards = [
    ...agents.sort((one, other) => isUp(one) - isUp(other)).map((agent) => agentCard(state, agent)),
    ...masters.map((master) => masterCard(state, master)),
  ];
  const lacksTasks = agents.length > 0 && state.all("task:memory:reserved").length === 0;
  const note = "The agents report nothing about their tasks.";
  return cards.length === 0
    ? []
    : [el("h2", "Machines"), lacksTasks && el("p.soft", note), el("div.cards", cards)];
}
