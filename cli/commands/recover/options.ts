import type { DeployOptions } from "../../deploy/deploy";
import type { ClusterChoice } from "../../../client/cluster/locate-cluster";
import { shellWord } from "../../../lib/contracts/shell-word";

export interface RecoverOptions extends DeployOptions, ClusterChoice {
  readonly from?: string;
  /** Ids of backups, by volume. */
  readonly backup?: ReadonlyMap<string, string>;
  readonly startEmpty?: readonly string[];
  readonly fingerprint?: readonly string[];
  readonly abandon?: readonly string[];
  readonly allowUnset?: boolean;
  readonly key?: string;
}

/** The flags that a second run needs to restore the same data. The address of a repository may contain a password. */
export function repeatedFlags(options: RecoverOptions): string[] {
  const { stack, cluster, from, backup, startEmpty = [], allowUnset } = options;
  const flag = (name: string, value?: string) => (value === undefined ? [] : `--${name} ${shellWord(value)}`);
  return [
    flag("stack", stack),
    flag("cluster", cluster),
    /\/\/.*:.*@/.test(from ?? "") ? "--from …" : flag("from", from),
    ...[...(backup ?? [])].map((pair) => flag("backup", pair.join("="))),
    ...startEmpty.map((name) => flag("start-empty", name)),
    allowUnset ? "--allow-unset" : [],
  ].flat();
}

/** @throws Error if an option names an unknown volume, or two contradict each other */
export function checkVolumeNames(
  { backup, startEmpty = [] }: RecoverOptions,
  known: readonly string[],
): void {
  const named = { backup: [...(backup?.keys() ?? [])], "start-empty": startEmpty };
  for (const [flag, names] of Object.entries(named)) {
    const wrong = names.find((name) => !known.includes(name));
    if (wrong !== undefined)
      throw new Error(
        `--${flag} must name a volume, got ${JSON.stringify(wrong)}; the program has ${known.join(", ") || "none"}`,
      );
  }
  const both = startEmpty.find((name) => backup?.has(name));
  if (both !== undefined) throw new Error(`${both} is named by both --backup and --start-empty; remove one`);
}
