import type { Cloud, CloudObject } from "../cloud";
import { CloudError } from "../problem";
import { text } from "./checks";
import { freePublicAddress } from "./addresses";
import { publicDns } from "./naming";

/**
 * Stops an instance behind Terraform's back, as the EC2 console does. It loses its public address, but an Elastic IP stays with
 * the interface.
 *
 * @throws when there is no such instance, or it is a spot instance, which only a persistent request lets stop
 * @see https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/Stop_Start.html
 */
export function stopInstance(cloud: Cloud, id: string): void {
  const running = instance(cloud, id);
  if (running.instance_lifecycle === "spot") {
    throw new CloudError(
      "UnsupportedOperation",
      `You can't stop the Spot Instance '${id}' because it is associated with a one-time Spot Instance request.`,
    );
  }
  cloud.put("aws_instance", { ...running, instance_state: "stopped" });
}

/**
 * Starts an instance behind Terraform's back. An instance that had a public address of its own gets a new one.
 *
 * @throws when there is no such instance
 */
export function startInstance(cloud: Cloud, id: string): void {
  const stopped = instance(cloud, id);
  cloud.put("aws_instance", { ...stopped, ...freshPublicSide(cloud, stopped), instance_state: "running" });
}

/** Public address and name of an instance that was stopped and started: new ones, if it had an address of its own. */
export function freshPublicSide(cloud: Cloud, instance: CloudObject): Record<string, string> {
  if (text(instance.public_ip) === undefined) return { public_ip: "", public_dns: "" };
  const address = freePublicAddress({ cloud });
  return { public_ip: address, public_dns: publicDns(address, String(instance.region)) };
}

function instance(cloud: Cloud, id: string): CloudObject {
  const found = cloud.get("aws_instance", id);
  if (found === undefined) throw new Error(`the test provider has no instance ${JSON.stringify(id)}`);
  return found;
}
