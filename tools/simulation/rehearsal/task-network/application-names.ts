import * as fs from "node:fs";
import type { Records } from "../../mesos/dns/records";
import type { TaskInfo } from "../../mesos/task-info";
import type { Machine } from "../machine";

/** The launchers' table. After its version, each line has an application, a name and its addresses. */
const TABLE = "/run/cdktf-mesos/names";

/** In the place of an application: the name of a task, which all applications see. */
const EVERY_APPLICATION = "*";

/** The application of a task and then its aliases, or nothing. */
export function namesOf({ container }: TaskInfo): readonly string[] {
  const labels = container?.network_infos?.[0]?.labels?.labels;
  return labels?.find(({ key }) => key === "cdktf-mesos:names")?.value?.split(" ") ?? [];
}

/** Stands in for the dnsmasq of each task in an application, and answers from the same table of the launchers. */
export class ApplicationNames {
  /** The names of each container in an application, by its address. */
  private readonly containers = new Map<string, readonly string[]>();
  private table: readonly string[] = [];

  /** @param machines those that have power */
  constructor(private readonly machines: () => readonly Machine[]) {}

  /** Notes a container before it starts. */
  public add(address: string, task: TaskInfo): void {
    const names = namesOf(task);
    if (names.length > 0) this.containers.set(address, names);
  }

  /** The names that the container at an address has besides those of Mesos-DNS. */
  public seenFrom(address = ""): Records {
    const [application, ...aliases] = this.containers.get(address) ?? [];
    if (application === undefined) return new Map();
    const lines = this.newestTable().map((line) => line.split(" "));
    const own = aliases.map((alias) => [application, alias, address]);
    return new Map([...recordsOf(lines, EVERY_APPLICATION), ...recordsOf([...lines, ...own], application)]);
  }

  private newestTable(): readonly string[] {
    for (const machine of this.machines()) {
      const file = machine.locate(TABLE);
      const lines = fs.existsSync(file) ? fs.readFileSync(file, "utf8").split("\n") : [];
      if (Number(lines[0]) >= Number(this.table[0] ?? 0)) this.table = lines;
    }
    return this.table;
  }
}

function recordsOf(lines: readonly (readonly string[])[], application: string): Records {
  const records = new Map<string, string[]>();
  for (const [owner, name, ...addresses] of lines) {
    if (owner === application && name !== undefined)
      records.set(name, [...new Set([...(records.get(name) ?? []), ...addresses])]);
  }
  return records;
}
