import type { Machine } from "../machine";

/** How long `nft monitor` may take until it listens, and the pause after it has ended, in seconds. */
const [START_SEC, AGAIN_SEC] = [1, 10];

type Listener = (table?: string) => void;

const listenersOf = new WeakMap<Machine, Listener[]>();

/**
 * Calls a function when a table of nftables in the agent's own network is deleted, as by a reload of the host's firewall. That cannot
 * remove the tables in the network of a container.
 *
 * @param deleted gets the name of the table, or none if any may be gone
 */
export function watchHostTables(machine: Machine, deleted: Listener): void {
  const listeners = listenersOf.get(machine) ?? [];
  listenersOf.set(machine, listeners);
  if (listeners.push(deleted) === 1) monitor(machine, (table) => listeners.forEach((one) => one(table)));
}

function monitor(machine: Machine, deleted: Listener): void {
  const { clock, processes } = machine;
  clock.after(START_SEC, () => deleted());
  processes.start(
    "nft",
    ["monitor", "tables"],
    {},
    {
      line(text) {
        if (text.startsWith("delete table ")) deleted(text.split(" ")[3]);
        // It has lost events.
        else if (text.includes("ERROR")) deleted();
      },
      ended: () => clock.after(AGAIN_SEC, () => monitor(machine, deleted)),
    },
  );
}
