import type { CloudHooks } from "../aws/provider";
import { bootResult } from "./boot-result";
import type { LabMachine } from "./machine";
import { within } from "./within";

/** How long a plain machine may take to boot, in seconds. */
const BOOT_SEC = 300;

/** The part of a lab that makes machines. */
export interface MachineMaker {
  readonly hooks: CloudHooks;
  machine(id: string): LabMachine | undefined;
}

/** Names and network of a machine that no stack creates. */
export interface PlainMachine {
  /** From 1; it makes the id of the machine. */
  readonly number: number;
  /** Name in reports. */
  readonly name: string;
  /** Its own host name. */
  readonly dnsName: string;
  readonly address: string;
  /** Range of its network. */
  readonly cidr: string;
  /**
   * Router of that network.
   *
   * @default - its first address
   */
  readonly gateway?: string;
  /**
   * Size of its memory, in MiB.
   *
   * @default - a container shares the host's, and a virtual machine has 3 GiB
   */
  readonly memoryMiB?: number;
}

/**
 * Boots a Debian machine without any user-data, and waits for the end of its boot.
 *
 * @throws Error with the errors of cloud-init, or when the boot takes too long
 */
export async function bootPlainMachine(lab: MachineMaker, plain: PlainMachine): Promise<LabMachine> {
  const { number, name, dnsName, address, cidr, gateway, memoryMiB } = plain;
  const digits = String(number).padStart(17, "0");
  const [id, subnet] = [`i-${digits}`, `subnet-${digits}`];
  await lab.hooks.created?.("aws_subnet", { id: subnet, cidr_block: cidr, ...(gateway && { gateway }) });
  await lab.hooks.created?.("aws_instance", {
    id,
    subnet_id: subnet,
    private_ip: address,
    private_dns: dnsName,
    tags: { Name: name },
    associate_public_ip_address: true,
    ...(memoryMiB && { memory_mib: memoryMiB }),
  });
  const machine = lab.machine(id) as LabMachine;
  await within(BOOT_SEC, address, async () => {
    const { errors } = (await bootResult(machine)) ?? { errors: ["it has not ended"] };
    if (errors.length > 0) throw new Error(`cloud-init: ${errors.join("; ")}`);
  });
  return machine;
}
