import type { NodeRole } from "../../lib/machine/setup/machine-files";
import type { Lab, LabMachine } from "../../simulation/lab";

/** An instance as a stack declares it. */
export interface DeclaredInstance {
  readonly id: string;
  readonly name: string;
  readonly role: NodeRole;
  /** Its private address. */
  readonly address: string;
  readonly subnetId: string;
  /** In base64. */
  readonly userData: string;
}

/** Creates an instance in a lab without Terraform, so its machine boots. */
export async function createInstance(
  lab: Lab,
  { id, name, role, address, subnetId, userData }: DeclaredInstance,
): Promise<LabMachine> {
  await lab.hooks.created?.("aws_instance", {
    id,
    ami: "ami-1",
    availability_zone: "eu-west-1a",
    instance_type: role === "master" ? "t3.small" : "t3.large",
    private_dns: `ip-${address.replaceAll(".", "-")}.eu-west-1.compute.internal`,
    private_ip: address,
    subnet_id: subnetId,
    tags: { Name: name },
    user_data_base64: userData,
  });
  return lab.machine(id) as LabMachine;
}
