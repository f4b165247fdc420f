/** A site with two volumes in production and two in staging, for `deploy --data-from`. Its hosts share their files. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { Running } from "../../../rootfs/sandbox";
import { type Content, Site } from "./site";

const SOURCES = ["db", "files"];

export interface Copy {
  /** The hosts of staging's volumes, one for each that is copied. Production's are on `one`. */
  readonly hosts: readonly string[];
  /** Whether production's services ran when the user agreed. @default true */
  readonly isInUse?: boolean;
  readonly backups?: readonly string[];
}

export class CopySite extends Site {
  constructor() {
    super();
    this.program("opt/cdktf-mesos/bin/volumes", "cd ~/home; printf '%s ok 0 0 ok 1000\\n' *");
    for (const name of SOURCES) {
      this.fill(name, name);
      this.fill("old", `staging-${name}`);
    }
  }

  /** Starts the transfer and the switch in a process group of their own. */
  public copy({ hosts, isInUse = true, backups }: Copy): Running {
    const volumeOn = (host: string, name: string) => ({
      cluster: "home",
      name,
      host,
      agent: host,
      folder: this.path("home", name),
      resource: `volume-${name}`,
    });
    const volumes = hosts.map((host, index) => ({
      from: volumeOn("one", `${SOURCES[index]}`),
      to: volumeOn(host, `staging-${SOURCES[index]}`),
      isInUse,
    }));
    const all = volumes.flatMap(({ from, to }) => [from, to]);
    const COPY = JSON.stringify({
      cluster: { name: "home", masters: ["one"], agents: [], volumes: all },
      volumes,
      backups,
    });
    const line = [process.execPath, join(__dirname, "copy-volumes.js")];
    return this.start(this.path("command"), line, { ...this.variables, COPY });
  }

  /** The contents of staging's volumes. */
  public staging(): Content[] {
    return SOURCES.map((name) => this.content(`../staging-${name}/data`));
  }

  /** Differs after any write to production's data, even one that leaves the same bytes. */
  public production(): string {
    const changes = this.shell("find home/{db,files}/data -printf '%p %i %C@\\n' | sort | sha256sum");
    return [...SOURCES.map((name) => this.content(`../${name}/data`)), changes].join();
  }

  /** The copies, and the links of a switch, that are beside the data. */
  public leftovers(): string[] {
    const paths = readdirSync(this.path("home"), { recursive: true }) as string[];
    return paths.filter((path) => /(?:incoming[^/]*|\.copy-[^/]*|-next)$/.test(path));
  }
}
