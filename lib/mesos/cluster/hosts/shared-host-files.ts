import { Lazy, TerraformLocal } from "cdktf";
import type { Construct } from "constructs";
import type { MachineFile } from "../../../machine/cloud-config";
import { sha256 } from "../../../contracts/hash";
import { archiveOf, nodeFiles } from "../../node/node-files";
import { idOfRoles, type NodeRole } from "../../node/node-roles";
import type { Role } from "../../../contracts/ports";
import { FilesAsset } from "../../workloads/task-definitions/files-asset";
import { sourceUrlsFile } from "./source-urls";

/** The files of a host, the path of their archive, and a reference to the rules of its firewall. */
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

  /** Paths of the archives so far, as `Join` takes them. */
  public get archives(): Record<string, string> {
    return Object.fromEntries(Object.entries(this.made).map(([roles, { archive }]) => [roles, archive]));
  }

  public of(roles: readonly NodeRole[]): HostFiles {
    return (this.made[roles.join(" ")] ??= this.create(roles));
  }

  private create(roles: readonly NodeRole[]): HostFiles {
    const id = idOfRoles(roles);
    const files = [...nodeFiles(roles, "host"), this.artifacts, sourceUrlsFile(this.artifacts)];
    const produce = () => this.rulesOf(roles.map((role) => `${role}s` as const));
    const archive = archiveOf(files);
    const packed = { hash: sha256(archive), gzipped: Buffer.from(archive, "base64") };
    return {
      files,
      archive: new FilesAsset(this.cluster, `${id}Files`, packed).path,
      rules: new TerraformLocal(this.cluster, `${id}Rules`, Lazy.stringValue({ produce })).asString,
    };
  }
}
