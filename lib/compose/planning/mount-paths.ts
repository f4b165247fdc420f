/** The paths in a container at which a task can mount nothing. */
import { reservedPathAt } from "../../task/properties/task-volume";

const FIXES: Readonly<Record<string, string>> = {
  "/etc/hosts": "put its lines into extra_hosts",
  "/etc/hostname": "set hostname",
  "/etc/resolv.conf": "remove the mount, as tasks ask the cluster's DNS",
};

/** Why nothing can be mounted at a path, and what to write instead; undefined if something can. */
export function mountBlocker(path: string): string | undefined {
  if (!path.startsWith("/")) return "its path in the container must be absolute; write one like /data";
  if (path === "/")
    return "a mount at / would hide the whole image; mount the files or folders within it one by one";
  const reserved = reservedPathAt(path);
  if (reserved === undefined) return undefined;
  if (reserved.startsWith(`${path}/`))
    return `a mount at ${path} would hide ${reserved}, which every task needs; mount the files or folders within it one by one`;
  return `every task has its own ${reserved}, so nothing can be mounted at ${path}; ${FIXES[path] ?? "remove the mount, or choose another path"}`;
}
