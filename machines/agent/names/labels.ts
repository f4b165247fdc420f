/**
 * Turns the names and ids of Mesos into the labels that Mesos-DNS gives them.
 *
 * @see https://github.com/AVENTER-UG/mesos-dns/blob/v0.9.0/docs/docs/naming.md
 */
import { createHash } from "node:crypto";

/** Limits of DNS, in characters. */
const LONGEST_LABEL = 63;
const LONGEST_NAME = 253;

const Z_BASE_32 = "ybndrfg8ejkmcpqxot1uwisza345h769";

export function labelOf(text: string): string {
  const whole = text
    .replace(/[^\w.-]/g, "")
    .replace(/[._]/g, "-")
    .replace(/^-+/, "")
    .toLowerCase();
  // If hyphens go at the cut, later characters take their place.
  const kept = whole.slice(0, LONGEST_LABEL).replace(/-+$/, "");
  return (kept + whole.slice(LONGEST_LABEL).replace(/^-+/, "")).slice(0, LONGEST_LABEL);
}

/** Unlike that of a task, the name of a framework keeps its dots. */
export function frameworkLabels(name: string): string {
  return name.split(".").map(labelOf).filter(Boolean).join(".");
}

/** Tells tasks of one name apart: 25 bits of the hash of the task's id, and the end of its agent's id. */
export function taskSuffix(task: string, agent: string): string {
  const bits = createHash("sha1").update(task).digest().readUInt32BE(0);
  const hash = [27, 22, 17, 12, 7].map((shift) => Z_BASE_32[(bits >>> shift) % 32]).join("");
  return `${hash}-${agent.slice(agent.lastIndexOf("-") + 1).toLowerCase()}`;
}

/** Whether a name may go into a file of dnsmasq. Frameworks can choose any text, and one bad line would keep it from starting. */
export function isDnsName(name: string): boolean {
  return name.length <= LONGEST_NAME && /^[a-z\d_-]{1,63}(?:\.[a-z\d_-]{1,63})*$/.test(name);
}
