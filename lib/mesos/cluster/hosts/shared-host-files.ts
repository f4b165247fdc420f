import { Lazy, TerraformLocal } from "cdktf";
import type { Construct } from "constructs";
import type { MachineFile } from "../../../machine/cloud-config";
import { archiveOf, nodeFiles } from "../../node/node-files";
import { idOfRoles, type NodeRole } from "../../node/node-roles";
import type { Role } from "../../node/ports";
import { sourceUrlsFile } from "./source-urls";

/** The files of a host, and references to their archive and to the rules of its firewall. */
export interface HostFiles {
  readonly files: readonly MachineFile[];
  readonly archive: string;
  readonly rules: string;
}

/** The files and firewall rules of a cluster's hosts. Those with the same roles share one copy in the stack. */
export class SharedHostFiles {
  private readonly made: Record<string, HostFiles> = {};

  /** @param rulesOf is asked at the synth, because ports may be opened until then */
  constructor(
    private readonly cluster: Construct,
    private readonly artifacts: MachineFile,
    private readonly rulesOf: (roles: readonly Role[]) => string,
  ) {}

  /** References to the archives so far, as `Join` takes them. */
  public get archives(): Record<string, string> {
    return Object.fromEntries(Object.entries(this.made).map(([roles, { archive }]) => [roles, archive]));
  }

  public of(roles: readonly NodeRole[]): HostFiles {
    return (this.made[roles.join(" ")] ??= this.create(roles));
  }

  private create(roles: readonly NodeRole[]): HostFiles {
    const refer = (id: string, text: string) =>
      new TerraformLocal(this.cluster, `${idOfRoles(roles)}${id}`, text).asString;
    const files = [...nodeFiles(roles, "host"), this.artifacts, sourceUrlsFile(this.artifacts)];
    const produce = () => this.rulesOf(roles.map((role) => `${role}s` as const));
    return {
      files,
      archive: refer("Files", archiveOf(files)),
      rules: refer("Rules", Lazy.stringValue({ produce })),
    };
  }
}
