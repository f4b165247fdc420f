import { textTable } from "../../client/terminal/text";
import type { LabMachine } from "./machine";

/** How a machine's boot ended. */
export interface BootResult {
  /** Errors of cloud-init; empty if it succeeded. */
  readonly errors: readonly string[];
  /** The result of the node's own checks; undefined if it wrote none. */
  readonly node: NodeResult | undefined;
}

/** The result that a node's boot script writes. */
export interface NodeResult {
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
export interface NamedBootResult {
  readonly name: string;
  readonly address: string;
  readonly result: BootResult | undefined;
}

/** Written by cloud-init once everything has run. */
const RESULT = "/run/cloud-init/result.json";

/** Written by the node's boot script. */
const NODE_RESULT = "/var/lib/cdktf-mesos/verdict.json";

/** Reads how a machine's boot ended; undefined until it has. */
export async function bootResult(machine: LabMachine): Promise<BootResult | undefined> {
  const result = await machine.read(RESULT);
  if (result === undefined) return undefined;
  const { v1 } = JSON.parse(result) as { v1: { errors: string[] } };
  const nodeResult = await machine.read(NODE_RESULT);
  return {
    errors: v1.errors,
    node: nodeResult === undefined ? undefined : (JSON.parse(nodeResult) as NodeResult),
  };
}

/** Whether a boot succeeded without an error. */
export function isHealthy({ errors, node }: BootResult): boolean {
  return errors.length === 0 && node?.ok === true;
}

/** Boot results for people to read: a table, and all errors. */
export function bootResultLines(results: readonly NamedBootResult[]): string[] {
  if (results.length === 0) return [];
  const rows = results.map(({ name, address, result }) => [name, address, ...statusCells(result)]);
  return [
    "",
    ...textTable(["machine", "address", "cloud-init", "node"], rows),
    ...results.flatMap(({ name, result }) =>
      result === undefined ? [] : complaints(result).map((complaint) => `${name}: ${complaint}`),
    ),
  ];
}

function statusCells(result: BootResult | undefined): [string, string] {
  if (result === undefined) return ["not finished", ""];
  const { errors, node } = result;
  return [
    errors.length === 0 ? "done" : "error",
    node === undefined ? "no result" : node.ok ? "ok" : "not ok",
  ];
}

function complaints({ errors, node }: BootResult): string[] {
  const checks = node?.checks.filter(({ outcome }) => outcome !== "ok") ?? [];
  return [
    ...errors.map((error) => `cloud-init: ${error}`),
    ...(node === undefined ? [`the node wrote no ${NODE_RESULT}`] : []),
    ...checks.map(({ name, outcome, detail }) => `${name} ${outcome}: ${detail}`),
  ];
}
