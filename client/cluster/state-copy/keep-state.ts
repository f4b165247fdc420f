/** Calls of the script `keep-state`, which travels to a master on standard input. */
import * as fs from "node:fs";
import * as path from "node:path";
import { shellWord } from "../../../lib/contracts/shell-word";

/** Exit code of a refusal, whose reason is the only response. */
export const REFUSED = 3;

/** The kinds of responses, with their fields. All fields are texts. */
interface Fields {
  /** It is a node of the cluster, and has its passwords. */
  node: never;
  joined: never;
  /** It was set up for another cluster. */
  foreign: "cluster";
  secret: "line";
  /** The fields of a damaged copy may be empty. */
  copy: "key" | "revision" | "lineage" | "serial" | "digest" | "content";
  mark: "key" | "token" | "lineage" | "serial" | "who";
  /** Those of the states of destroyed previews, with spaces between them. */
  closed: "lineages";
  /** A recovery has begun and not ended. For production, the field is empty. */
  recovering: "environment";
  // Results
  kept: never;
  same: never;
  marked: never;
  // Refusals
  locked: "token" | "seconds" | "who";
  outdated: "who";
  newer: never;
  older: never;
  stateless: never;
  passwords: never;
  renamed: never;
}

export type KeepStateResponse<Kind extends keyof Fields = keyof Fields> = {
  [One in Kind]: { readonly kind: One } & Readonly<Record<Fields[One], string>>;
}[Kind];

/** It skips a line that a lost connection has cut off. */
export function responsesIn(output: string): KeepStateResponse[] {
  return (output.match(/^\{.*"\}(?=\n)/gm) ?? []).map((line) => JSON.parse(line) as KeepStateResponse);
}

/** Ends the token of a command that locks only for an upload, for which a plain apply waits. */
export const BRIEF = "-brief";

/** On a blank host, root may have no sudo. */
const AS_ROOT = '$([ "$(id -u)" = 0 ] || echo sudo -n)';

/** A sh command and its input. @param args the action and its arguments */
export function keepStateCall(
  cluster: string,
  args: readonly string[],
  data = "",
): { command: string; input: string } {
  const script = fs.readFileSync(path.join(__dirname, "../bin/keep-state"), "utf8");
  return {
    command: `${AS_ROOT} bash -s -- ${[cluster, ...args].map(shellWord).join(" ")}`,
    input: `${script}${data}.`,
  };
}

/** Nodes keep their name if `clusterName` changes. */
export function renamedWarning(host: string, was: string, name: string): string {
  return (
    `${host} was set up for the cluster ${was}, so it keeps no copy of the state or the secret of ${name}. ` +
    `If you have changed 'clusterName', see "A renamed cluster" in docs/own-hosts.md`
  );
}

export function isForced(): boolean {
  return process.env.CDKTF_MESOS_FORCE_STATE === "true";
}
