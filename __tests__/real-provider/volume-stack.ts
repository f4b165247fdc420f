import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";

import { MesosCluster, Network, type VolumeProps } from "../../lib";
import { storedKeyPair } from "../../simulation/aws/account/key-pair";
import { readStack } from "../../client/stacks/stack-files";
import type { Block } from "../../client/stacks/template";
import type { TerraformRun } from "../support/terraform";

/** A synthesized cluster with volumes. */
export interface VolumeStack {
  readonly folder: string;
  /** Terraform's option that replaces the agent. */
  readonly replaceAgent: string;
  /** Terraform's option that replaces the disk of the volume `data`. */
  readonly replaceDisk: string;
  /** The same for the record of its agent. */
  readonly replaceRecord: string;
}

/**
 * Synthesizes the stack `test` of a project: the smallest cluster, named `small`, with volumes. Its only provisioners are those that
 * guard and list the kept data, so it needs no machines.
 */
export function volumeStack(project: string, volumes: Readonly<Record<string, VolumeProps>>): VolumeStack {
  mkdirSync(join(project, ".ssh"), { recursive: true });
  const app = new App({ outdir: join(project, "cdktf.out") });
  const stack = new TerraformStack(app, "test");
  new AwsProvider(stack, "Aws", { region: "eu-west-1" });
  new NullProvider(stack, "Null");
  const cluster = new MesosCluster(stack, "Mesos", {
    clusterName: "small",
    network: new Network(stack, "Network", { networkName: "small" }),
    agentCount: Math.max(1, ...Object.values(volumes).map(({ agent = 1 }) => agent)),
    keyName: "my-key",
    ssh: { privateKeyFile: storedKeyPair(join(project, ".ssh"), "test").privateKeyFile },
    adminCidrs: ["203.0.113.7/32"],
  });
  for (const [name, props] of Object.entries(volumes)) cluster.addVolume(name, props);
  app.synth();
  return withoutLogins(join(project, "cdktf.out/stacks/test"));
}

function withoutLogins(folder: string): VolumeStack {
  const { resource = {}, terraform, ...template } = readStack(folder);
  const stripped = (id: string, args: Block) => {
    const own = /_Volumes_(Kept|\w+_Record)_/.test(id) ? ((args.provisioner ?? []) as Block[]) : [];
    const local = own.filter((one) => (one["local-exec"] as Block | undefined)?.when === "destroy");
    return { ...args, provisioner: local.length > 0 ? local : undefined, connection: undefined };
  };
  const resources = Object.entries(resource).map(([type, ofType]) => [
    type,
    Object.fromEntries(Object.entries(ofType).map(([id, args]) => [id, stripped(id, args)])),
  ]);
  const stack = {
    ...template,
    terraform: { ...terraform, backend: undefined },
    resource: Object.fromEntries(resources) as object,
  };
  writeFileSync(join(folder, "cdk.tf.json"), JSON.stringify(stack, undefined, 2));
  const replace = (type: string, part: string) =>
    `-replace=${type}.${Object.keys(resource[type] ?? {}).find((id) => id.includes(part))}`;
  return {
    folder,
    replaceAgent: replace("aws_instance", "_Agent1_"),
    replaceDisk: replace("aws_ebs_volume", "_data_"),
    replaceRecord: replace("terraform_data", "_data_Record_"),
  };
}

/** Terraform's option with which `sock-shop` allows a volume another machine, or a disk from a snapshot. */
export function source(volume: string, snapshot = ""): string {
  return `-var=mesos_volume_sources=${JSON.stringify({ [`small/${volume}`]: snapshot })}`;
}

/** Expects that Terraform succeeded; otherwise the test shows its errors. */
export function succeeded({ code, output }: TerraformRun): string {
  expect(code === 0 ? "" : output.slice(output.indexOf("Error: "))).toBe("");
  return output;
}

/** Expects that Terraform failed, and returns its errors in one line. */
export function refused({ code, output }: TerraformRun): string {
  expect(code).toBe(1);
  return output.slice(output.indexOf("Error: ")).replace(/\s+/g, " ");
}

/** Changes of AWS resources in a plan, such as `aws_instance replaced`. */
export function awsChanges(output: string): string[] {
  const lines = output.matchAll(/^ {2}# (aws_\w+)\.\S+ (?:will|must) be (\w+)/gm);
  return [...lines].map(([, type, change]) => `${type} ${change}`).sort();
}
