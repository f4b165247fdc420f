import * as fs from "node:fs";
import * as path from "node:path";
import type { TaskInfo } from "../../../../lib/contracts/definition-format";
import { parseTaskId, type TaskId } from "../../../../machines/runtime/model/ids";
import { fillDefinition } from "../../../../machines/launcher/services/volume-mounts";
import { START_VARIABLE } from "../../../../lib/contracts/container-spec";
import { TestHost } from "../../../launcher/support/test-host";
import { forMesos } from "../../../../machines/launcher/services/container-start";
import { HealthCheck, type MesosTaskProps, Protection } from "../../../../lib";
import { nodeArchive } from "../../../../lib/machine/setup/machine-files";
import { resolveTask } from "../../../../lib/task/properties/resolve-task";
import { within } from "../../../../simulation/lab/within";
import { addImageArchive } from "../../../../simulation/mesos/registry/image-archive";
import { OwnImages } from "../../../../simulation/rehearsal/mesos/own-images";
import { importedCluster, testStack } from "../../../support/stacks";
import { taskInfo } from "../../../support/task-info";
import { ownImage } from "../../mesos/own-image";
import { NodeCluster } from "../node-cluster";
import { temporaryDirectory } from "../support";

/** Other users of the image need user ids that a user namespace does not have. */
const describeAsRoot = process.getuid?.() === 0 ? describe : describe.skip;

const ARCHIVE = "/opt/cdktf-mesos/received.tar.gz";

/** Settings of the images, by their names. Each has the user `app`, and the folder `/data`. */
const IMAGES = {
  server: {
    Entrypoint: null,
    Cmd: ["id", "-un"],
    StopSignal: "SIGUSR1",
    Healthcheck: { Test: ["CMD-SHELL", 'test "$(id -un) $PWD $COLOR $OWN" = "app /data blue own"'] },
    Env: ["COLOR=blue", "PATH=/bin", `${START_VARIABLE}={"workingDirectory":"/etc"}`],
  },
  entry: { Entrypoint: ["busybox", "echo", "entry"], Cmd: ["command"] },
  bare: { Entrypoint: null },
};

/** A main process and its child, which both report signals. The main one then waits for the child, which ends by itself. */
const FAMILY = `report() { for s in TERM USR1 USR2; do trap "echo $1 got $s; : >/dev/shm/stop" $s; done; }
(report child; : >/dev/shm/ready; until [ -e /dev/shm/stop ]; do usleep 50000; done; usleep 300000) &
report main; until wait; do :; done; exit 7`;

describeAsRoot("the process of a task, started by the programs of an agent", () => {
  const { directory, remove } = temporaryDirectory();
  let cluster: NodeCluster;
  let [master, agent, count] = ["", "", 0];

  beforeAll(async () => {
    const registries = path.join(directory, "registries");
    fs.mkdirSync(registries);
    for (const [name, settings] of Object.entries(IMAGES))
      await addImageArchive(
        await ownImage(path.join(directory, name), settings),
        registries,
        `example.org/${name}:1`,
      );
    cluster = new NodeCluster({
      masters: 1,
      agents: 1,
      resources: "cpus:1;mem:1024;format-7:1",
      images: new OwnImages(registries),
    });
    await cluster.boot();
    master = cluster.masters[0] ?? "";
    agent = cluster.running.find((address) => address !== master) ?? "";
    cluster.write(agent, ARCHIVE, "");
    fs.writeFileSync(cluster.onHost(agent, ARCHIVE), Buffer.from(nodeArchive("agent"), "base64"));
  });
  afterAll(async () => {
    await cluster.close();
    remove();
  });

  /** Runs a task to its end, or ends it after a text of mesos-execute. Returns what that has printed, and the task's output. */
  async function run(image: keyof typeof IMAGES, props: Partial<MesosTaskProps>, until = "TASK_F") {
    const [stack, id] = [testStack(), `web-${++count}`];
    const given = {
      taskName: "web",
      image: `example.org/${image}:1`,
      memoryMiB: 32,
      protection: Protection.OFF,
      fixedAddress: false,
      ...props,
    };
    const task = taskInfo(resolveTask(stack, { cluster: importedCluster(stack), ...given }), id);
    // Only a Compose application may give a secret the name of a word.
    const text = JSON.stringify(task).replace("WORD_1", "word 1");
    cluster.write(master, "/task.json", forMesos(new TestHost(), "web", text).json);
    const execute = `exec mesos-execute --master=${master}:5050 --task=file:///task.json >/${id} 2>&1`;
    const command = cluster.instance(master).machine.start(["bash", "-c", execute]);
    const said = () => cluster.mustRun(master, `cat /${id} || true`);
    try {
      await within(30, until, async () => expect(await said()).toMatch(new RegExp(until, "s")));
    } finally {
      await command.end(0);
    }
    const mesos = "/var/lib/mesos/agent";
    const containers = () => cluster.mustRun(agent, `ls ${mesos}/provisioner/containers`);
    await within(30, "the end of the container", async () => expect(await containers()).toBe(""));
    const read = (name: string) =>
      cluster.mustRun(agent, `cat ${mesos}/frameworks/*/executors/${id}/runs/latest/${name}`);
    return {
      said: await said(),
      stdout: await read("stdout"),
      stderr: await read("stderr"),
    };
  }

  test.each<[keyof typeof IMAGES, Partial<MesosTaskProps>, string]>([
    ["server", { args: ["ls"] }, "file\n"],
    ["entry", { args: ["a"] }, "entry a\n"],
    ["entry", { args: [] }, "entry\n"],
    ["bare", { args: ["sh", "-c", "pwd"], workingDirectory: "/new/a $b" }, "/new/a $b\n"],
    // the working directory has a folder of the program's name
    ["bare", { command: ["id", "-u"], workingDirectory: "/", tmpfs: [{ path: "/id" }] }, "82\n"],
  ])("runs the image %s with %j", async (image, props, stdout) => {
    expect(await run(image, props)).toMatchObject({ stdout });
  });

  test.each<[Partial<MesosTaskProps>, string]>([
    [{ args: [] }, "the image has no ENTRYPOINT; name a program in 'args'"],
    [
      { args: ["id"], healthCheck: HealthCheck.fromImage() },
      "the image has no HEALTHCHECK; use another 'healthCheck'",
    ],
  ])("says why it cannot run with %j", async (props, reason) => {
    expect((await run("bare", props, "TASK_FAILED")).stderr).toContain(reason);
  });

  it("has its volume filled from the image first", async () => {
    const volumes = [{ container_path: "/data", host_path: "/volumes/web/data", mode: "RW" }];
    const mesos = { image: { type: "DOCKER", docker: { name: "example.org/bare:1" } } };
    const task = {
      agent_id: { value: "" },
      resources: Object.entries({ cpus: 0.1, mem: 32 }).map(([name, value]) => ({
        name,
        type: "SCALAR",
        scalar: { value },
      })),
      container: { mesos, volumes },
    };
    const fill = fillDefinition(parseTaskId("web-1-20270101000000") as TaskId, task as unknown as TaskInfo);
    cluster.write(master, "/fill.json", JSON.stringify(fill));
    await cluster.mustRun(agent, "mkdir -p /volumes/web");

    await cluster.mustRun(master, `mesos-execute --master=${master}:5050 --task=file:///fill.json`);

    expect((await cluster.mustRun(agent, "ls /volumes/web/data")).trim()).toBe("file");
  });

  it("keeps all output that is written by name, and the exit code", async () => {
    const shellCommand =
      "echo 1; echo 2 >/dev/stdout; echo 3 >&2; echo 4 >/proc/self/fd/2; printf 5 >/dev/stdout; exit 3";
    const { said, ...output } = await run("bare", { shellCommand });

    expect(output).toEqual({ stdout: "1\n2\n5", stderr: "3\n4\n" });
    expect(said).toContain("Command exited with status 3");
  });

  test.each<[Partial<MesosTaskProps>, string[]]>([
    [{}, ["main got USR1"]],
    [{ stopSignal: "usr2" }, ["main got USR2"]],
  ])("is stopped with %j", async (props, lines) => {
    const healthCheck = HealthCheck.command("ls /dev/shm/ready /data", { intervalSec: 1 });
    const { stdout } = await run("server", { shellCommand: FAMILY, healthCheck, ...props }, "healthy.: 1");

    expect(stdout.trimEnd().split("\n").sort()).toEqual(lines);
  });

  it("passes the check of its image, with its user, folder and variables", async () => {
    const healthCheck = HealthCheck.fromImage({ intervalSec: 1 });
    const props = { args: ["busybox", "sleep", "99"], environment: { OWN: "own" }, healthCheck };

    expect((await run("server", props, "healthy.: 1")).said).not.toContain("TASK_KILL");
  });

  it("gets the secret words of its command and its check, but not their variables", async () => {
    const environment = { WORD_1: "a 'b' $c" };
    const script = 'test "$0" = "a \'b\' \\$c" && ! env | grep ^word';
    const words = (rest: string) => ["sh", "-c", script + rest, "$(word 1)"];
    const healthCheck = HealthCheck.exec(words(""), { intervalSec: 1 });
    const props = { args: words(" && echo yes && exec busybox sleep 99"), environment, healthCheck };

    expect((await run("server", props, "healthy.: 1")).stdout).toBe("yes\n");
  });

  it("stays when it is unhealthy, if it may, and shows the output of the check", async () => {
    const options = { intervalSec: 1, graceSec: 0, consecutiveFailures: 1, restartWhenUnhealthy: false };
    const healthCheck = HealthCheck.exec(["grep", "CapEff", "/proc/self/status", "/none"], options);
    const props = { args: ["busybox", "sleep", "99"], user: "root", capabilities: ["CHOWN"], healthCheck };
    const { said, stderr } = await run("bare", props, "(healthy.: 0.*){4}");

    expect(said).not.toContain("TASK_KILL");
    expect(stderr).toContain("health check: /proc/self/status:CapEff:\t0000000000000001\n");
  });
});
