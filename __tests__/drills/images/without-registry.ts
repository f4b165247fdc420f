import { type LabCluster, runScript } from "../lab-cluster";
import { requireText } from "../require-text";

/**
 * Restarts a service whose image has the tag `latest`, while the name of its registry points to its agent.
 *
 * @throws Error unless it serves again, and names its image by a digest
 */
export async function restartWithoutRegistry(
  cluster: LabCluster,
  service: string,
  sockShop: (...args: string[]) => Promise<string>,
): Promise<void> {
  const { machine, container } = await cluster.taskOf(service);
  const [registry = ""] = (container?.mesos?.image?.docker.name ?? "").split("/");
  await runScript(machine, 'cp /etc/hosts /run/hosts && echo "127.0.0.1 $1" >>/etc/hosts', registry);
  try {
    await sockShop("restart", service);
    await cluster.untilServing();
  } finally {
    await runScript(machine, "cat /run/hosts >/etc/hosts");
  }
  const image = (await cluster.taskOf(service)).container?.mesos?.image?.docker.name ?? "";
  requireText("its image", image, /:latest@sha256:[0-9a-f]{64}$/);
}
