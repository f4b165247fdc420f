/** Reads the mounts of a process; see proc_pid_mountinfo(5). All paths are plain. */
import { liesIn } from "../../../lib/contracts/upload-format";
import { joined, moved } from "./paths";

export interface Mount {
  readonly path: string;
  /** The device, and then the path in its file system. It is the same in every container. */
  readonly origin: string;
  readonly isWritable: boolean;
  /** Whether it shows the kernel's state instead of files. */
  readonly isOfKernel: boolean;
}

export function mountsIn(mountinfo: string): Mount[] {
  const plain = (field: string) =>
    field.slice(1).replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(parseInt(code, 8)));
  return mountinfo
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => {
      const [, , device = "", root = "", path = "", options = ""] = line.split(" ");
      return {
        path: plain(path),
        origin: joined(device, plain(root)),
        isWritable: options.startsWith("rw"),
        isOfKernel: / - (proc|sysfs|cgroup2?|devpts|devtmpfs|mqueue) /.test(line),
      };
    });
}

/** The `origin` of any path. A later mount hides an earlier one at the same path. */
export function originOf(path: string, mounts: readonly Mount[]): string {
  const inner = mounts
    .filter((mount) => liesIn(path, mount.path))
    .sort((a, b) => a.path.length - b.path.length)
    .pop();
  return (inner && moved(path, inner.path, inner.origin)) ?? `unknown/${path}`;
}
