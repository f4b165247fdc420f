import { copyFileSync, renameSync } from "node:fs";
import { join } from "node:path";

import { TerraformStack } from "cdktf";

import { MesosTask, type MesosTaskProps } from "../../lib";
import { within } from "../../simulation/lab/within";
import { describeTerraform, type StackFolder } from "../support/terraform";
import { killedApply } from "./killed-apply";
import {
  type ClusterAttributes,
  leadNowhere,
  LoopbackHosts,
  type LoopbackHost,
  NOWHERE,
} from "./loopback-hosts";
import { bash, taskEnvironment, taskPid } from "./running-task";

const MASTERS = ["10.0.0.4", "10.0.0.5", "10.0.0.6"];
/** Where no machine is. */
const ELSEWHERE = ["127.0.0.2", "127.0.0.3", "127.0.0.4"];
const RECORDS = "/run/cdktf-mesos/records";
const RUNNING = {
  image: "weaveworksdemos/catalogue:0.3.5",
  command: ["/bin/sleep", "infinity"],
  memoryMiB: 256,
};

/** Services, by name: the version in the environment of each, and what else is said of it. */
type Services = Record<string, Partial<MesosTaskProps> & { version?: string }>;

const KEPT: Services = { keep: {}, web: {}, broken: {}, refused: {} };

/** Time limit of a service that must fail: long enough for one whole try on a busy machine, behind the others that start. */
const FAILING = { startTimeoutSec: 20 };

describeTerraform("services", () => {
  let hosts: LoopbackHosts;
  let masters: LoopbackHost[];
  let agent: LoopbackHost;
  let key: string;

  beforeAll(async () => {
    hosts = await LoopbackHosts.start();
    const booted = await hosts.bootCluster(MASTERS, ["10.0.1.4"]);
    masters = booted.masters;
    agent = booted.agents[0] as LoopbackHost;
    key = join(hosts.directory, "key");
    copyFileSync(hosts.rehearsal.privateKeyFile, key);
  });
  afterAll(() => hosts.close());

  function declare(services: Services, change: Partial<ClusterAttributes> = {}): StackFolder {
    hosts.project.synth((app) => {
      const stack = new TerraformStack(app, "services");
      const cluster = hosts.cluster(stack, {
        masterUrl: `zk://${MASTERS.map((address) => `${address}:2181`).join(",")}/mesos`,
        masters: masters.map(({ host, instanceId }) => ({ host, instanceId })),
        ...change,
        ssh: { privateKeyFile: key, ...change.ssh },
      });
      for (const [taskName, { version = "1", ...props }] of Object.entries(services)) {
        new MesosTask(stack, taskName, { cluster, taskName, ...RUNNING, environment: { version }, ...props });
      }
    });
    return hosts.project.stack("services");
  }

  const onMasters = (script: string) => Promise.all(masters.map(({ machine }) => bash(machine, script)));
  const pid = (service: string) => taskPid(agent.machine, `${service}-1`);
  const pids = () => Promise.all(["keep", "web", "broken", "refused"].map(pid));
  const version = async (service: string) => (await taskEnvironment(agent.machine, `${service}-1`)).version;
  const stateFile = () => join(hosts.project.directory, "terraform.services.tfstate");
  /** Files of a service on every master. */
  const filesOf = (service: string) =>
    onMasters(
      `ls -d /opt/cdktf-mesos/launcher/tasks/${service}-1* ${RECORDS}/${service}-1-* 2>/dev/null || true`,
    );

  it("that do not start fail the apply, each with its diagnosis, while the others run", async () => {
    hosts.rehearsal.plan({ broken: "launch-failed", refused: "refused" });

    const { code, output } = await declare({ ...KEPT, broken: FAILING, gone: {} }).apply();

    expect(code).toBe(1);
    expect(output).toMatch(
      /broken: broken-1 is (not running|TASK_STAGING) after 20s, wanted TASK_RUNNING and healthy for 5s/,
    );
    // what others say meanwhile stands between, and what Terraform itself says of one that takes long
    const ofBroken = output
      .split("\n")
      .filter((line) => /null_resource\.broken_\w+ \(local-exec\): /.test(line));
    expect(ofBroken.join("\n")).toMatch(
      /last attempts to run broken-1:.*\n.*  broken-1-\d{14}: TASK_FAILED, REASON_CONTAINER_LAUNCH_FAILED, Failed to launch container: a fault planned for this rehearsal\n/,
    );
    expect(output).toMatch(/last output of mesos-execute for broken-1-\d{14}:.*\n/);
    expect(output).toMatch(/  Submitted task 'broken' to agent '/);
    expect(output).toMatch(/quick failures in a row: \d+; the next try is in \d+s/);
    expect(output).toContain(
      "refused: Mesos refuses the definition (TASK_ERROR); correct the task and deploy again",
    );
    for (const service of ["keep", "web", "gone"]) expect(await pid(service)).not.toBe("");
  });

  it("are repaired, changed, taken out and left alone by the next apply, each as it needs", async () => {
    const before = { keep: await pid("keep"), web: await pid("web") };
    hosts.rehearsal.plan({});

    const { code, output } = await declare({ ...KEPT, web: { version: "2" } }).apply();

    // Three services, and the launcher of each master, whose amendments have lost a line, and the release.
    expect({ code, output }).toMatchObject({
      code: 0,
      output: expect.stringContaining("7 added, 0 changed, 8 destroyed"),
    });
    expect(await pid("keep")).toBe(before.keep);
    expect(await pid("web")).not.toBe(before.web);
    expect(await version("web")).toBe("2");
    for (const service of ["broken", "refused"]) expect(await pid(service)).not.toBe("");
    expect(await pid("gone")).toBe("");
    expect(await filesOf("gone")).toEqual(["", "", ""]);
  });

  it("are installed on every master in the same generation, and launched by the one that leads", async () => {
    // The launcher cannot remove the old record while the deploy holds the service's lock, so it may do that just after the apply.
    await within(10, "one record of web", async () => {
      const counts = await onMasters(`ls ${RECORDS}/web-1-*.json | wc -l`);
      expect(counts.map(Number)).toEqual([1, 1, 1]);
    });
    const wanted = await onMasters("cat /opt/cdktf-mesos/launcher/tasks/*.wanted");
    const launched = await onMasters(`cd ${RECORDS}; grep -l '"decision":"go"' *.json || true`);

    expect(new Set(wanted).size).toBe(1);
    expect(launched.map((files) => files.replace(/-\d{14}\.json/g, "")).sort()).toEqual([
      "",
      "",
      "broken-1\nkeep-1\nrefused-1\nweb-1\n",
    ]);
    expect((await onMasters("pgrep -fc '[m]esos-execute --master' || true")).map(Number)).toEqual([0, 0, 0]);
  });

  it("need no change in a second apply", async () => {
    expect(await hosts.project.stack("services").plan("-detailed-exitcode")).toMatchObject({ code: 0 });
  });

  it("with a bad update keep their old version, fail the apply with the reason, and accept a good update", async () => {
    const before = await pid("web");
    const bad = { version: "bad", command: ["/bin/false"], ...FAILING };

    const { code, output } = await declare({ ...KEPT, web: bad }).apply();

    expect(code).toBe(1);
    expect(output).toMatch(/web-1-\d{14}: TASK_FAILED, Command exited with status 1/);
    expect([await pid("web"), await version("web")]).toEqual([before, "2"]);
    expect(await declare({ ...KEPT, web: { version: "2" } }).apply()).toMatchObject({ code: 0 });
    expect(await pid("web")).toBe(before);
  });

  it("reach the declared state after Terraform was killed halfway", async () => {
    declare({ ...KEPT, web: { version: "3" } });
    await killedApply(hosts.project, "services", "web-1 is not running");

    const { code, output } = await hosts.project.stack("services").apply();

    expect({ code, output }).toMatchObject({ code: 0 });
    expect(await version("web")).toBe("3");
    expect(new Set(await onMasters("cat /opt/cdktf-mesos/launcher/tasks/*.wanted")).size).toBe(1);
  });

  it("change nothing when one master cannot be reached, which is named", async () => {
    const last = masters[2] as LoopbackHost;
    const wanted = "cat /opt/cdktf-mesos/launcher/tasks/*.wanted";
    const before = { wanted: await onMasters(wanted), pids: await pids() };
    const moved = masters.map(({ host, instanceId }) => ({
      host: host === last.host ? "127.0.0.9" : host,
      instanceId,
    }));

    const ssh = { connectTimeoutSec: 3 };
    const { code, output } = await declare(
      { ...KEPT, web: { version: "4" } },
      { masters: moved, ssh },
    ).apply();

    expect(code).toBe(1);
    expect(output).toContain("127.0.0.9");
    expect({ wanted: await onMasters(wanted), pids: await pids() }).toEqual(before);
    expect(await declare({ ...KEPT, web: { version: "3" } }).apply()).toMatchObject({ code: 0 });
    expect(await pids()).toEqual(before.pids);
  });

  describe("at the end", () => {
    let running: string[];
    const saved = () => join(hosts.directory, "saved.tfstate");

    beforeAll(async () => {
      running = await pids();
      copyFileSync(stateFile(), saved());
    });

    it("hosts and key may have moved: the key is checked, both are noted, and nothing runs on a master", async () => {
      const moved = join(hosts.directory, "moved key");
      renameSync(key, moved);
      key = moved;
      const elsewhere = masters.map(({ instanceId }, index) => ({
        host: ELSEWHERE[index] as string,
        instanceId,
      }));

      const { code, output } = await declare(
        { ...KEPT, web: { version: "3" } },
        { masters: elsewhere },
      ).apply();

      expect({ code, output }).toMatchObject({
        code: 0,
        output: expect.stringContaining("1 added, 6 changed, 1 destroyed"),
      });
      expect(output.match(/\S+: Provisioning with '[\w-]+'/g)).toEqual([
        expect.stringMatching(/^terraform_data\.Cluster_PrivateKey_\w+: Provisioning with 'local-exec'$/),
      ]);
      expect(await pids()).toEqual(running);
    });

    it("a destroy that reaches no host fails with a hint, and the state is kept", async () => {
      leadNowhere(stateFile(), ELSEWHERE);

      const { code, output } = await hosts.project.stack("services").destroy();

      expect(code).toBe(1);
      expect(output).toContain(
        `stopping web: none of the masters (${NOWHERE} ${NOWHERE} ${NOWHERE}) could be reached.`,
      );
      expect(output).toContain("Is your address in admin_cidrs?");
      expect(output).toContain(
        "If the machines are gone: set CDKTF_MESOS_FORGET_CLUSTER=true and destroy again.",
      );
      const kept = Object.keys(await hosts.project.stack("services").resources());
      expect(kept.filter((address) => address.includes("Teardown_Services"))).toHaveLength(4);
      expect(await pids()).toEqual(running);
    });

    it("a destroy finds a moved private key at its declared path, without a deploy in between", async () => {
      const noted = key;
      key = join(hosts.directory, "moved again");
      renameSync(noted, key);

      const { code, output } = await declare({ ...KEPT, web: { version: "3" } }).destroy();

      expect(code).toBe(1);
      // the state still leads nowhere, which only a login with the key finds out
      expect(output).toContain(`none of the masters (${NOWHERE} ${NOWHERE} ${NOWHERE}) could be reached.`);
      expect(await pids()).toEqual(running);
    });

    it("a destroy that forgets the cluster contacts nobody", async () => {
      copyFileSync(saved(), stateFile());

      const { code, output } = await declare({ ...KEPT, web: { version: "3" } }, { forget: true }).destroy();

      expect({ code, output }).toMatchObject({ code: 0 });
      expect(output).not.toContain("-exec");
      expect(await hosts.project.stack("services").resources()).toEqual({});
      expect(await pids()).toEqual(running);
    });

    it("a destroy that does not reach one of the masters ends everything, and names that one", async () => {
      renameSync(key, join(hosts.directory, "key"));
      key = join(hosts.directory, "key");
      const folder = declare({ ...KEPT, web: { version: "3" } });
      const gone = masters.pop() as LoopbackHost;
      copyFileSync(saved(), stateFile());
      leadNowhere(stateFile(), [gone.host]);
      await hosts.rehearsal.hooks.deleted?.("aws_instance", { id: gone.instanceId });

      const { code, output } = await folder.destroy();

      expect({ code, output }).toMatchObject({
        code: 0,
        output: expect.stringMatching(/web-1-\d{14} is stopped/),
      });
      expect(output).toContain(`stopping web: not reached: ${NOWHERE}`);
      expect(await pids()).toEqual(["", "", "", ""]);
      const left =
        "ls -d /opt/cdktf-mesos/launcher /run/cdktf-mesos* /etc/systemd/system/mesos-{task@,jobs,launcher}.service 2>/dev/null || true";
      expect(await onMasters(left)).toEqual(["", ""]);
    });
  });
});
