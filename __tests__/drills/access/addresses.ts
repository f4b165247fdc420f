import type { LabMachine } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import { mustSucceed } from "../lab-cluster";

/** The network settings that netplan has generated. A change there leaves the disk as it is. */
const SETTINGS = "/run/systemd/network/10-netplan-eth0.network";

/**
 * Gives a machine exactly these addresses in its network, until its next boot.
 *
 * @param nameServer another name server to add
 */
export async function setAddresses(
  machine: LabMachine,
  addresses: readonly string[],
  nameServer?: string,
): Promise<void> {
  const lines = addresses.map((address) => `Address=${address}/24`);
  if (nameServer !== undefined) lines.push(`DNS=${nameServer}`);
  await mustSucceed(
    machine,
    "sed",
    "-i",
    `/^Address=/d; /^DNS=/ { p; s|.*|${lines.join("\\n")}| }`,
    SETTINGS,
  );
  await mustSucceed(machine, "networkctl", "reload");
  await within(60, "the addresses", async () => {
    const shown = await mustSucceed(machine, "ip", "-4", "-brief", "address", "show", "eth0");
    const found = shown.match(/[\d.]+(?=\/24)/g) ?? [];
    if (found.sort().join() !== [...addresses].sort().join()) throw new Error(`got ${shown}`);
  });
}
