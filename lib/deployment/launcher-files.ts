import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { Lazy } from "cdktf";
import { Construct } from "constructs";
import { AMENDMENTS_FILE } from "../contracts/amendment-format";
import { scriptDirectory } from "../machine/script-directory";
import { guestOn } from "../private/environments";
import type { TerraformData } from "../private/terraform-data";
import { terraformLiteral } from "../private/terraform-literal";
import { withMetadata } from "../private/with-metadata";
import { Amendments } from "../task/definition/amendments";
import { requireFinishedReplacement } from "./finished-replacement";
import { formatGate, requireGate } from "./format-gate";
import { launcherFolder } from "./launcher-folder";
import { guestSources, installNodeJs } from "../ssh/install-node-js";
import { type MachineProvisioner, onNode, uploadDirectory, UPLOADS } from "../ssh/connection";
import { instanceIdOf } from "../ssh/mesos-host";
import { Teardown } from "./teardown";

import type { LauncherAccess } from "./launcher-access";
import type { TaskRegistryProps } from "./task-registry-props";

/** Installs the launcher on the masters, once a stack needs it, and records the cluster's format. */
export class LauncherFiles {
  private gate?: TerraformData;
  private resources?: NullResource[];

  /** @param launcher the scope of its resources */
  constructor(
    private readonly launcher: Construct &
      LauncherAccess & { readonly teardown: Teardown; readonly amendments: Amendments },
    private readonly props: TaskRegistryProps,
  ) {
    this.gate = props.oldest && formatGate(launcher, props.clusterName, props.oldest);
  }

  /** Stops the plans of programs without a gate, because this stack has a task or a volume to lose. */
  public requireGate(): void {
    if (this.gate !== undefined) requireGate(this.gate);
  }

  /** Uploads the launcher to every master. Further calls return the same resources. */
  public upload(): NullResource[] {
    if (this.resources !== undefined) return this.resources;
    const { launcher, props } = this;
    const asset = scriptDirectory(launcher, "Files", launcherFolder());
    const removal = launcher.teardown.addLauncher();
    const gate = (this.gate ??= formatGate(launcher, props.clusterName, removal));
    const provisioners = this.installation(asset.path);
    // The machines of a cluster in this stack have their Node by now.
    const node = props.machines === undefined ? guestSources(launcher, props.mirror) : undefined;
    this.resources = launcher.hosts.map((machine, index) => {
      const first = node === undefined ? [] : [installNodeJs(launcher, launcher.ssh, () => [machine], node)];
      const resource = new NullResource(launcher, `Master${index + 1}`, {
        triggers: {
          files: asset.assetHash,
          instance_id: instanceIdOf(machine),
          master_url: terraformLiteral(props.masterUrl),
          root: launcher.root,
          ...(node && { node: node.downloads.x86_64?.[0]?.sha256 }),
          launchers: `${launcher.hosts.length}`,
          ...(launcher.repair !== "" && { repair: terraformLiteral(launcher.repair) }),
          amendments: Lazy.stringValue({ produce: () => launcher.amendments.hash() }),
        },
        dependsOn: [removal, gate],
        provisioners: onNode(launcher, launcher.ssh, machine, [...first, ...provisioners]),
      });
      if (index === 0) requireFinishedReplacement(resource, props.clusterName, machine.host);
      return withMetadata(resource, () => ({ amendments: launcher.amendments.entries() }));
    });
    return this.resources;
  }

  /** The provisioners that upload a folder with the launcher to a master, and install it. */
  private installation(folder: string): MachineProvisioner[] {
    const { launcher, props } = this;
    const upload = `${UPLOADS}/launcher`;
    const args = `${launcher.root} ${launcher.hosts.length}`;
    const { id, stack, project, isImporter } = launcher.teardown.owner;
    const owner = `--owner=${id}/${stack}`;
    const jobs = Lazy.stringValue({ produce: () => ["", ...launcher.teardown.jobs].join(" ") });
    return [
      uploadDirectory(folder, upload, {
        after: [
          `mkdir -p -m 700 ${upload}/etc`,
          `echo ${owner} --${isImporter ? "importer" : "project"}=${project}${jobs} >${upload}/etc/owner`,
          ...(guestOn(launcher.node.scope as Construct) ? [`echo ${owner} >${upload}/etc/guest`] : []),
        ],
      }),
      { type: "file", content: terraformLiteral(props.masterUrl), destination: `${upload}/etc/master` },
      {
        type: "file",
        content: Lazy.stringValue({ produce: () => launcher.amendments.text() || "\n" }),
        destination: `${upload}${AMENDMENTS_FILE}`,
      },
      {
        type: "remote-exec",
        inline: [
          // Terraform goes on if the master has lost power since the last provisioner, and an empty program would succeed.
          `for file in bin/install-launcher launcher.js etc/amendments; do test -s ${upload}/$file || ` +
            "{ echo 'the upload is damaged; deploy again' >&2; exit 1; }; done",
          `sudo bash ${upload}/bin/install-launcher ${args}`,
        ],
      },
    ];
  }
}
