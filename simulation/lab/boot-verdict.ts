import { textTable } from "../../client/terminal/text";
import type { LabMachine } from "./machine";

/** How a machine's boot ended. */
export interface BootVerdict {
  /** Errors of cloud-init; empty if it succeeded. */
  readonly errors: readonly string[];
  /** The result of the node's own checks; undefined if it wrote none. */
  readonly node: NodeVerdict | undefined;
}

/** The result that a node's boot script writes. */
export interface NodeVerdict {
  readonly ok: boolean;
  readonly checks: readonly NodeCheck[];
}

/** One of a node's checks of itself. */
export interface NodeCheck {
  readonly name: string;
  readonly outcome: string;
  readonly detail: string;
}

/** Name, address and boot result of a machine; the result is undefined until its boot has ended. */
export interface NamedVerdict {
  readonly name: string;
  readonly address: string;
  readonly verdict: BootVerdict | undefined;
}

/** Written by cloud-init once everything has run. */
const RESULT = "/run/cloud-init/result.json";

/** Written by the node's boot script. */
const VERDICT = "/var/lib/cdktf-mesos/verdict.json";

/** Reads how a machine's boot ended; undefined until it has. */
export async function bootVerdict(machine: LabMachine): Promise<BootVerdict | undefined> {
  const result = await machine.read(RESULT);
  if (result === undefined) return undefined;
  const { v1 } = JSON.parse(result) as { v1: { errors: string[] } };
  const verdict = await machine.read(VERDICT);
  return {
    errors: v1.errors,
    node: verdict === undefined ? undefined : (JSON.parse(verdict) as NodeVerdict),
  };
}

/** Whether a boot succeeded without an error. */
export function isHealthy({ errors, node }: BootVerdict): boolean {
  return errors.length === 0 && node?.ok === true;
}

/** Boot results for people to read: a table, and all errors. */
export function verdictLines(verdicts: readonly NamedVerdict[]): string[] {
  if (verdicts.length === 0) return [];
  const rows = verdicts.map(({ name, address, verdict }) => [name, address, ...words(verdict)]);
  return [
    "",
    ...textTable(["machine", "address", "cloud-init", "node"], rows),
    ...verdicts.flatMap(({ name, verdict }) =>
      verdict === undefined ? [] : complaints(verdict).map((complaint) => `${name}: ${complaint}`),
    ),
  ];
}

function words(verdict: BootVerdict | undefined): [string, string] {
  if (verdict === undefined) return ["not finished", ""];
  const { errors, node } = verdict;
  return [
    errors.length === 0 ? "done" : "error",
    node === undefined ? "no result" : node.ok ? "ok" : "not ok",
  ];
}

function complaints({ errors, node }: BootVerdict): string[] {
  const checks = node?.checks.filter(({ outcome }) => outcome !== "ok") ?? [];
  return [
    ...errors.map((error) => `cloud-init: ${error}`),
    ...(node === undefined ? [`the node wrote no ${VERDICT}`] : []),
    ...checks.map(({ name, outcome, detail }) => `${name} ${outcome}: ${detail}`),
  ];
}
