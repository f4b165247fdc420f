import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";
import { MesosCluster } from "../../../lib/cluster/aws/mesos-cluster";
import type { MesosClusterProps } from "../../../lib/cluster/aws/cluster-props";
import type { NodeRole } from "../../../lib/machine/setup/machine-files";
import { Network } from "../../../lib/network/network";
import { readSynthesized } from "../../../client/stacks/stack-files";
import { type InstanceTemplate, synthesizedMachines } from "../synthesized-user-data";

/** Properties of a cluster in a stack. Its machines run Debian. By default there are one master and one agent. */
export type DeclaredCluster = Partial<
  Pick<MesosClusterProps, "clusterName" | "masterCount" | "agentCount" | "artifacts">
>;

/** A machine that a stack declares. */
export interface PlannedMachine {
  /** The `Name` of its instance, such as `demo-master-1`. */
  readonly name: string;
  readonly role: NodeRole;
  readonly address: string;
  /** Range of its subnet. */
  readonly subnet: string;
  /** In base64, as its instance has it. */
  readonly userData: string;
}

/**
 * The machines of clusters that share a VPC, with the user-data that a stack renders for them.
 *
 * @param range second number of the VPC's range, 10.x.0.0/16
 */
export function planMachines(range: number, clusters: readonly DeclaredCluster[]): PlannedMachine[] {
  let agents = 0;
  return synthesizedMachines(synthesize(range, clusters)).map(({ name, userData }) => {
    const settings = nodeSettings(userData);
    if (settings.NODE_ROLE === "agent") {
      const address = `10.${range}.16.${4 + agents++}`;
      return { name, role: "agent", address, subnet: `10.${range}.16.0/20`, userData };
    }
    const address = settings.MASTERS?.split(" ")[Number(settings.MASTER_ID) - 1] ?? "";
    return { name, role: "master", address, subnet: subnetOf(address), userData };
  });
}

/** User-data with a changed file. */
export function withFile(userData: string, file: string, change: (content: string) => string): string {
  const text = cloudConfig(userData);
  const config = JSON.parse(text.slice(text.indexOf("{"))) as {
    write_files: { path: string; content: string }[];
  };
  const found = config.write_files.find((entry) => entry.path === file);
  if (found === undefined) throw new Error(`lab: user-data must hold ${file}, got none`);
  found.content = change(found.content);
  return gzipSync(`#cloud-config\n${JSON.stringify(config)}\n`).toString("base64");
}

function cloudConfig(userData: string): string {
  return gunzipSync(Buffer.from(userData, "base64")).toString();
}

function nodeSettings(userData: string): Readonly<Record<string, string>> {
  const settings = cloudConfig(userData).matchAll(/([A-Z_]+)=\\"([^"\\]*)\\"\\n/g);
  return Object.fromEntries([...settings].map(([, key, value]) => [key, value]));
}

/** Subnet of a master. Each one has 16 addresses. */
function subnetOf(address: string): string {
  const [last = 0, ...rest] = address.split(".").map(Number).reverse();
  return `${rest.reverse().join(".")}.${last - (last % 16)}/28`;
}

function synthesize(range: number, clusters: readonly DeclaredCluster[]): InstanceTemplate {
  const outdir = fs.mkdtempSync(path.join(os.tmpdir(), "cdktf-mesos-lab-"));
  try {
    const app = new App({ outdir });
    declare(new TerraformStack(app, "refused"), range, clusters);
    app.synth();
    return readSynthesized(path.join(outdir, "stacks/refused/cdk.tf.json"));
  } finally {
    fs.rmSync(outdir, { recursive: true, force: true });
  }
}

function declare(stack: TerraformStack, range: number, clusters: readonly DeclaredCluster[]): void {
  new AwsProvider(stack, "Aws", { region: "eu-west-1" });
  new NullProvider(stack, "Null");
  const network = new Network(stack, "Network", { networkName: "demo", cidr: `10.${range}.0.0/16` });
  clusters.forEach(
    (cluster, index) =>
      new MesosCluster(stack, `Cluster${index + 1}`, {
        clusterName: "demo",
        agentCount: 1,
        network,
        keyName: "demo-key",
        ssh: { privateKeyFile: "/keys/demo" },
        adminCidrs: ["203.0.113.7/32"],
        ...cluster,
      }),
  );
}
