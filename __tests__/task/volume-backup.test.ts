import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack, TerraformVariable, Testing } from "cdktf";

import {
  HostCluster,
  MesosCluster,
  MesosTask,
  TaskSecret,
  Volume,
  VolumeBackup,
  type VolumeBackupProps,
} from "../../lib";
import type { TaskInfo } from "../../lib/contracts/definition-format";
import { provisionerInput } from "../../client/stacks/template";
import { definitionsOf } from "../support/connecting";
import { importedCluster, testApp } from "../support/stacks";
import { withoutSecretHashes } from "../support/template";

interface Resource {
  readonly depends_on: string[];
  readonly triggers: Record<string, string>;
}

function declared() {
  const stack = new TerraformStack(testApp(), "home");
  new NullProvider(stack, "Null");
  const cluster = new HostCluster(stack, "Mesos", {
    clusterName: "home",
    masters: [{ host: "192.168.1.11" }],
    agents: [{ host: "one" }, { host: "two" }],
    ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
  });
  const password = TaskSecret.fromTerraform(new TerraformVariable(stack, "password", {}).stringValue);
  const backUp = (name: string, host: string, props: Partial<VolumeBackupProps> = {}) =>
    new VolumeBackup(stack, name, {
      volume: cluster.addVolume(name, { host }),
      schedule: "03:00",
      timeZone: "UTC",
      keep: 7,
      repository: "sftp:me@nas:/backups",
      password,
      ...props,
    });
  const resources = () =>
    (
      JSON.parse(withoutSecretHashes(Testing.synth(stack)).replace(/_[0-9A-F]{8}\b/g, "")) as {
        resource: Record<string, unknown>;
      }
    ).resource.null_resource as Record<string, Resource>;
  return { stack, cluster, password, backUp, resources };
}

describe("VolumeBackup", () => {
  it.each(["0 3 31 4 *", "Mon 2027-01-01", "2021-*-* 03:00"])(
    "refuses the schedule %s, which is never due",
    (schedule) => {
      expect(() => declared().backUp("a", "one", { schedule })).toThrow("'schedule' must be due some day");
    },
  );

  it.each(["0 0 30 2 *", "0 3 31 feb *", "*-02-30 03:00", "02-30"])(
    "can be switched off with %s",
    (schedule) => {
      expect(() => declared().backUp("a", "one", { schedule })).not.toThrow();
    },
  );

  it("is a job without an image on the volume's agent, which offers its resource once it has restic", () => {
    const { backUp, resources } = declared();
    backUp("a", "one");
    backUp("b", "two");
    expect(backUp("c", "two").jobName).toBe("backup-c");

    const { c: job, "Mesos_Volumes_Host-two_Offer": offer } = resources();
    const { container, command, resources: needed } = JSON.parse(definitionsOf(job ?? {})) as TaskInfo;

    expect(container).toEqual({ type: "MESOS" });
    expect(command.arguments?.slice(1)).toEqual([
      ...["/var/lib/cdktf-mesos-volumes/home/c", "volume-c@two"],
      ...["backup-c", "7", "30"],
    ]);
    expect(needed.map(({ name }) => name)).toEqual(["cpus", "mem", "format-7", "backups@two"]);
    expect(job?.depends_on).toContain("null_resource.Mesos_Volumes_Host-two_Offer");
    expect(offer?.triggers.volumes).toMatch(/^backups@two volume-b@two:\S+ volume-c@two:\S+$/);
    expect(offer?.depends_on).toContain("null_resource.Mesos_Volumes_Host-two_Backups");
  });

  it("is checked after all services, whenever its definition changes", () => {
    const { stack, cluster, backUp, resources } = declared();
    new MesosTask(stack, "early", { cluster, taskName: "early", image: "a:1" });
    backUp("b", "two");
    new MesosTask(stack, "late", { cluster, taskName: "late", image: "a:1" });

    const { b_Check: check } = resources();

    expect(check?.depends_on).toEqual(["null_resource.early", "null_resource.b", "null_resource.late"]);
    expect(check?.triggers.version).toBe("${null_resource.b_Version.id}");
    expect(provisionerInput({ ...check }, "check-backup")).toMatchObject({
      name: "backup-b",
      agent: { machines: [{ host: "two" }] },
    });
  });

  it.each([
    ["/var/backups", 1],
    ["local:/var/backups", 1],
    ["s3:s3.amazonaws.com/backups", 0],
  ])("on AWS, with the repository %s, gives %d warnings", (repository, count) => {
    const stack = new TerraformStack(testApp(), "home");
    const cluster = new MesosCluster(stack, "Mesos", {
      clusterName: "home",
      keyName: "key",
      adminCidrs: ["203.0.113.7/32"],
      ssh: { privateKeyFile: "~/.ssh/key" },
    });
    const [volume, password] = [
      cluster.addVolume("db", { sizeGiB: 1 }),
      TaskSecret.fromVariable(stack, "password"),
    ];
    const props = { volume, password, repository, schedule: "03:00", timeZone: "UTC", keep: 7 };

    const { metadata } = new VolumeBackup(stack, "Backup", props).node;

    expect(metadata.filter(({ data }) => /lost with the machine/.test(String(data)))).toHaveLength(count);
  });

  it("gives other agents nothing", () => {
    const { cluster, backUp, resources } = declared();
    cluster.addVolume("plain", { host: "one" });
    backUp("b", "two");

    const others = Object.entries(resources()).filter(([id]) => id.includes("Host-one"));

    expect(others).toHaveLength(2);
    expect(JSON.stringify(others)).not.toMatch(/backup/i);
  });

  it("gives the job its heartbeat URL as a secret", () => {
    const { backUp, password, resources } = declared();
    backUp("a", "one", { heartbeatUrl: password });
    expect(definitionsOf(resources().a ?? {})).toContain('{"name":"BACKUP_HEARTBEAT_URL","type":"SECRET"}');
  });

  it("takes an address with a password as a secret", () => {
    const { backUp, password } = declared();
    expect(() =>
      backUp("a", "one", { repository: undefined, secrets: { RESTIC_REPOSITORY: password } }),
    ).not.toThrow();
  });

  it.each<[Partial<VolumeBackupProps>, string | RegExp]>([
    [{ keep: 0 }, "home/a: 'keep' must be"],
    [{ schedule: undefined }, "'schedule' must be a string, got nothing"],
    [
      { repository: "backups" },
      `'repository' must be an address for restic or an absolute path, got "backups"`,
    ],
    [
      { repository: "rest:https://me:hunter2@nas/" },
      /^(?!.*hunter2).*'repository' must not contain a password/,
    ],
    [{ repository: undefined }, "'secrets.RESTIC_REPOSITORY' must be given, got neither"],
    [{ environment: { RESTIC_REPOSITORY: "/a" } }, `'environment' must not have "RESTIC_REPOSITORY"`],
    [{ environment: { RESTIC_PASSWORD_FILE: "/a" } }, `'environment' must not have "RESTIC_PASSWORD_FILE"`],
    [{ password: TaskSecret.fromTerraform("hunter2") }, /^(?!.*hunter2).*'password' must be a TaskSecret/],
    [
      { heartbeatUrl: "https://example.com/hunter2" as never },
      /^(?!.*hunter2).*'heartbeatUrl' must be a TaskSecret/,
    ],
    [{ volume: {} as never }, "'volume' must be a Volume or"],
  ])("refuses %j", (props, message) => {
    expect(() => declared().backUp("a", "one", props)).toThrow(message);
  });

  it("refuses an imported volume", () => {
    const { stack, backUp } = declared();
    const volume = Volume.fromId(importedCluster(stack), "db@agent-1");
    expect(() => backUp("a", "one", { volume })).toThrow(
      `'volume' must be added in this stack, got "db@agent-1"`,
    );
  });
});
