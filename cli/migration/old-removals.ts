/** The commands of a destroy for masters of the formats 1 to 6. They do nothing on one that was replaced, or never got a launcher. */
import type { Owner } from "../../lib/contracts/owner";
import type { Successor } from "../../machines/protocol/requests/deploys";
import { shellWord } from "../../lib/contracts/shell-word";

/** Runs the first of some entry points that the master has. */
function firstOf(root: string, ...calls: readonly (readonly string[])[]): string {
  const branches = calls.map(([name, ...args]) => {
    const script = shellWord(`${root}/bin/${name}`);
    return `if [ -x ${script} ]; then sudo ${[script, ...args.map(shellWord)].join(" ")}; `;
  });
  return `${branches.join("el")}fi`;
}

const ownerArgument = ({ id, stack }: Owner): string => `${id}/${stack}`;

/** The oldest launchers know no owners. */
export function removeTask(root: string, name: string, owner: Owner, successor?: Successor): string {
  const removal = [
    "release-service",
    name,
    ownerArgument(owner),
    ...(successor ? [`${successor.kind}:${successor.stack}`] : []),
  ];
  const stop = firstOf(root, removal, ["stop-service", name]);
  // Failed deploys have left these in the user's home. A successor may be uploading them.
  const files = [name, `${name}.${owner.id}`].flatMap((base) =>
    ["json", "secrets", "routes", "files"].map((kind) => shellWord(`.cdktf-mesos/${base}.${kind}`)),
  );
  return successor ? stop : `rm -f ${files.join(" ")}; ${stop}`;
}

export function uninstallLauncher(root: string, owner: Owner, declared: readonly string[]): string {
  return firstOf(root, ["uninstall-launcher", ownerArgument(owner), ...declared]);
}

export function drainAgent(root: string, address: string): string {
  return firstOf(root, ["drain-agent", address]);
}

/** Failed deploys have left these in the user's home, and the migration does not remove them. */
export function removeUploads({ id }: Owner): string {
  return `rm -rf .cdktf-mesos/*.${shellWord(id)}.*`;
}
