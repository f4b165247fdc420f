/** Keeps containers from the metadata service, where `prepare-agent` could not do that with a rule. */
import { readFileSync, readlinkSync } from "node:fs";
import { hostname } from "node:os";
import { UNWALLED_FILE } from "../../../../lib/contracts/file-paths";
import { isReachable } from "../../../runtime/system/node-disk";
import { ConfigurationError } from "../image";

/** @throws ConfigurationError if this container is in its agent's network, and would reach the service from there */
export function requireMetadataWall(): void {
  if (!isReachable(UNWALLED_FILE)) return;
  if (readFileSync(UNWALLED_FILE, "utf8").trim() !== readlinkSync("/proc/self/ns/net")) return;
  throw new ConfigurationError(
    `a task with 'hostPorts' does not start on ${hostname()}: its kernel lacks the cgroup match of iptables, so the task could read ` +
      "the machine's credentials from the metadata service; use 'routes' or 'publishedPorts' instead, or install the kernel module " +
      "xt_cgroup there and run: sudo systemctl restart mesos-agent",
  );
}
