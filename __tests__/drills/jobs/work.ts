import * as fs from "node:fs";
import * as path from "node:path";
import type { HostCluster } from "../../../lib";

/** Properties of a task or job that runs `work.sh`. The image has bash. */
export function work(cluster: HostCluster, version: string, seconds: number) {
  return {
    cluster,
    image: "weaveworksdemos/edge-router:0.1.1",
    cpus: 0.01,
    memoryMiB: 32,
    command: ["/bin/bash", "-c", fs.readFileSync(path.join(__dirname, "work.sh"), "utf8")],
    environment: { VERSION: version, WORK_SEC: String(seconds), CODE: "0" },
  };
}
