import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { checkPolicies, enforcePolicy } from "../../development/real-provider/enforced-policy";
import { recordActions, recordedActions } from "../../development/real-provider/guide-policy";
import { inventory } from "../../development/real-provider/inventory";
import type { VolumeProps } from "../../lib";
import { type Moto, startMoto } from "../../simulation/aws/moto/moto";
import { guideActions } from "../support/documented-permissions";
import { runProgram, type TerraformRun } from "../support/terraform";
import { awsChanges, refused, source, succeeded, volumeStack, type VolumeStack } from "./volume-stack";
import { terraformEnvironment } from "./terraform-environment";

/** A disk, as EC2 describes it. */
interface Disk {
  readonly id: string;
  readonly size: number;
  readonly snapshot?: string;
  readonly instance?: string;
}

const OF_VOLUME = { "Filter.1.Name": "tag:cdktf-mesos:volume", "Filter.1.Value.1": "data" };

// __tests__/simulation/aws/provider/volumes.cluster.ts has the cases that need no real provider.
describe("volumes, deployed with the real provider and the documented permissions", () => {
  const project = mkdtempSync(join(tmpdir(), "cdktf-mesos-real-"));
  const actions = new Set<string>();
  let moto: Moto;
  let keys: NodeJS.ProcessEnv;
  let stack: VolumeStack;
  let before: string[];

  beforeAll(async () => {
    moto = await startMoto(join(project, "calls.log"));
    before = await inventory(moto);
    keys = await enforcePolicy(moto, guideActions());
    await checkPolicies(moto, false);
  });

  afterAll(async () => {
    await moto.close();
    rmSync(project, { recursive: true });
  });

  function declare(data: VolumeProps): void {
    stack = volumeStack(project, { data, cache: { deleteOnRemoval: true } });
  }

  async function terraform(command: string, ...args: string[]): Promise<TerraformRun> {
    await checkPolicies(moto, true);
    const { length } = moto.calls();
    const run = await runProgram("terraform", [command, "-no-color", "-parallelism=30", ...args], {
      cwd: stack.folder,
      env: { ...terraformEnvironment(project, moto.url), ...keys },
    });
    for (const call of moto.calls().slice(length)) actions.add(call.split(" ")[0] ?? "");
    await checkPolicies(moto, false);
    return run;
  }

  async function apply(...args: string[]): Promise<string> {
    return succeeded(await terraform("apply", "-auto-approve", ...args));
  }

  async function disk(): Promise<Disk> {
    const answer = await moto.ec2("DescribeVolumes", OF_VOLUME);
    const [id = "", ...others] = new Set(valuesOf("volumeId", answer));
    expect(others).toEqual([]);
    const [size, snapshot, instance] = ["size", "snapshotId", "instanceId"].map(
      (name) => valuesOf(name, answer)[0],
    );
    return { id, size: Number(size), snapshot, instance };
  }

  /** Ids of the volume's snapshots, the oldest first. */
  async function snapshots(): Promise<string[]> {
    return valuesOf("snapshotId", await moto.ec2("DescribeSnapshots", OF_VOLUME));
  }

  it("creates a disk, and attaches it", async () => {
    declare({ sizeGiB: 2 });
    await apply();

    expect(await disk()).toMatchObject({
      size: 2,
      snapshot: undefined,
      instance: expect.any(String) as string,
    });
  });

  it("grows the disk, and moves it to the agent's next machine", async () => {
    const old = await disk();
    declare({ sizeGiB: 3 });
    const changes = awsChanges(await apply(stack.replaceAgent, source("cache")));

    expect(changes).toEqual([
      "aws_ebs_volume updated",
      "aws_instance replaced",
      "aws_volume_attachment replaced",
    ]);
    const { instance, ...now } = await disk();
    expect(now).toMatchObject({ id: old.id, size: 3 });
    expect([old.instance, undefined]).not.toContain(instance);
  });

  it("refuses a plan with a smaller disk, or another machine for a folder", async () => {
    declare({ sizeGiB: 2 });
    const errors = refused(await terraform("plan", stack.replaceAgent));

    expect(errors).toContain("'sizeGiB' must be at least 3, the size of its disk, got 2");
    expect(errors).toContain("npx cdktf-mesos replace agent-1");
  });

  it("refuses a plan that restores an unknown snapshot", async () => {
    declare({ sizeGiB: 3 });
    const unknown = source("data", "snap-0123456789abcdef0");

    expect(refused(await terraform("plan", "-refresh=false", stack.replaceDisk, unknown))).toContain(
      "reading EBS Snapshots: couldn't find resource",
    );
  });

  it("restores a snapshot, and keeps one of the disk that it replaces", async () => {
    const old = await disk();
    const [backup] = valuesOf("snapshotId", await moto.ec2("CreateSnapshot", { VolumeId: old.id }));
    const changes = awsChanges(await apply(stack.replaceDisk, source("data", backup)));

    expect(changes).toEqual(["aws_ebs_volume replaced", "aws_volume_attachment replaced"]);
    expect(await disk()).toMatchObject({ size: 3, snapshot: backup, instance: old.instance });
    expect(await snapshots()).toHaveLength(1);
  });

  it("leaves only a snapshot at a destroy, and prints that last", async () => {
    const output = await apply("-destroy");

    expect(await inventory(moto)).toEqual(before);
    expect(await snapshots()).toHaveLength(2);
    const end = output.slice(
      output.indexOf("(local-exec): The data of the volume data is kept as a snapshot"),
    );
    expect(end).toContain("aws ec2 describe-snapshots --region eu-west-1 ");
    expect(end.split("\n").filter((line) => /: Destr/.test(line) && !line.includes("_Kept_"))).toEqual([]);
  });

  it("refuses a new volume of that name", async () => {
    const newest = (await snapshots()).at(-1);

    expect(refused(await terraform("plan"))).toContain(`has left data, last in the snapshot ${newest}`);
  });

  it("plans its disk from the newest snapshot with useKeptData", async () => {
    declare({ sizeGiB: 3, useKeptData: true });
    const newest = (await snapshots()).at(-1);

    expect(succeeded(await terraform("plan"))).toMatch(new RegExp(`\\+ snapshot_id += "${newest}"`));
  });

  it("has made only the API calls that the manual's policies cover", () => {
    if (process.env.UPDATE_GOLDEN === "1") recordActions([...actions, ...recordedActions()]);
    const recorded = recordedActions();

    expect([...actions].filter((action) => !recorded.includes(action))).toEqual([]);
  });
});

/** Texts of all elements of a name in an answer of EC2. */
function valuesOf(name: string, answer: string): string[] {
  return [...answer.matchAll(new RegExp(`<${name}>([^<]+)<`, "g"))].map(([, text = ""]) => text);
}
