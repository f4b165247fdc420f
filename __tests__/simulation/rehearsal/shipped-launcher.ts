import * as fs from "node:fs";
import { launcherFolder } from "../../../lib/deployment/launcher-folder";
import type { NodeCluster } from "./node-cluster";

const UPLOAD = "/home/ubuntu/.cdktf-mesos/launcher";

/** Where the launcher is on a master. */
export const LAUNCHER = "/opt/cdktf-mesos/launcher";

/** Installs the launcher on a master, as Terraform does it. */
export async function installLauncher(cluster: NodeCluster, address: string): Promise<void> {
  fs.rmSync(cluster.onHost(address, UPLOAD), { recursive: true, force: true });
  fs.cpSync(launcherFolder(), cluster.onHost(address, UPLOAD), { recursive: true });
  const hosts = cluster.masters.map((master) => `${master}:2181`).join(",");
  cluster.write(address, `${UPLOAD}/etc/master`, `zk://${hosts}/mesos`);
  cluster.write(address, `${UPLOAD}/etc/amendments`, "");
  await cluster.mustRun(address, `bash ${UPLOAD}/bin/install-launcher ${LAUNCHER} ${cluster.masters.length}`);
}
