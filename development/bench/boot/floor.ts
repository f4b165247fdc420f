import { gzipSync } from "node:zlib";
import type { PlannedMachine } from "../../../__tests__/drills/refusals/planned-machines";
import { RefusedMachine } from "../../../__tests__/drills/refusals/refused-machine";
import { measureInLab } from "./measure-in-lab";

/** Packages of Debian that all nodes install. Masters also need ZooKeeper. */
const PACKAGES =
  "dnsmasq-base nftables conntrack jq libapr1 libsasl2-modules libsvn1 libunwind8 iptables gpg";

/**
 * Boots as many plain machines as a cluster has, which do nothing but install the same packages of Debian with one command.
 *
 * @param directory folder for the lab
 * @returns seconds until all have finished
 */
export function floorOnce(directory: string): Promise<number> {
  return measureInLab(directory, async ({ lab }) => {
    const began = Date.now();
    const machines = ["master", "master", "master", "agent", "agent", "agent"] as const;
    const boots = machines.map((role, index) => bootPlain(lab, role, index));
    // If the lab closed at the first failure, we would wait for the other machines until their time limit.
    await Promise.allSettled(boots);
    await Promise.all(boots);
    return (Date.now() - began) / 1000;
  });
}

async function bootPlain(
  lab: Parameters<typeof RefusedMachine.boot>[0],
  role: PlannedMachine["role"],
  index: number,
): Promise<void> {
  const packages = role === "master" ? `${PACKAGES} zookeeper` : PACKAGES;
  const install = `apt-get update && apt-get install --yes --no-install-recommends ${packages}`;
  const config = { runcmd: [["env", "DEBIAN_FRONTEND=noninteractive", "sh", "-c", install]] };
  const userData = gzipSync(`#cloud-config\n${JSON.stringify(config)}\n`).toString("base64");
  const subnet = `10.90.${index}.0/24`;
  const machine = await RefusedMachine.boot(lab, {
    name: `plain-${index}`,
    role,
    address: `10.90.${index}.4`,
    subnet,
    userData,
  });
  const { errors } = await machine.booted(900);
  if (errors.length === 0) return;
  const { stdout } = await machine.bash("tail -n 30 /var/log/cloud-init-output.log");
  throw machine.complaint("a plain machine must install its packages", [...errors, stdout].join("\n"));
}
