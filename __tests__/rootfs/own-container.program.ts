/** The agent's real programs start tasks in an image of busybox, below the simulated Mesos. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { join } from "node:path";
import { installPrograms } from "./test-container";
import { IMAGE_VARIABLE } from "../../lib/contracts/image-settings";
import { type ContainerStart, START_VARIABLE } from "../../lib/contracts/container-spec";
import { DEFAULT_CAPABILITIES } from "../../lib/task/properties/limit-checks";
import { eventually } from "../../simulation/aws/account/eventually";
import { firstProcessBelow } from "../../simulation/aws/account/process-family";
import { containerCommand, TASK_PROGRAMS } from "../../simulation/mesos/task/container-command";
import type { TaskInfo } from "../../simulation/mesos/task-info";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const REPOSITORY = join(__dirname, "../..");
const ENTER_TASK = fs.readFileSync(join(REPOSITORY, "client/cluster/bin/enter-task"), "utf8");
const ADDRESS = "10.32.0.7";
const AGENT = `mount -t tmpfs tmpfs /run; ip link set lo up; ip address add ${ADDRESS} dev lo; exec "$@" >>stdout 2>&1`;
/** Like `gosu app`. */
const AS_APP = "nsenter -F -S 1234 -G 1234";
const SPEC: ContainerStart = {
  init: "follows",
  seccomp: true,
  addedCapabilities: ["AUDIT_WRITE", "SETFCAP"],
  identity: { containerName: "shop-web", numberedFrom: 1 },
};

const { directory, remove } = temporaryDirectory();
const [programs, wrapper] = [join(directory, "real"), installPrograms(directory)];
const children: ChildProcess[] = [];

function write(file: string, content: string | Buffer): void {
  fs.mkdirSync(join(file, ".."), { recursive: true });
  fs.writeFileSync(file, content, { mode: 0o755 });
}

beforeAll(() => {
  for (const name of TASK_PROGRAMS)
    write(join(programs, name), fs.readFileSync(join(REPOSITORY, "simulation/mesos/task", name)));
  write(join(directory, "hosts"), `127.0.0.1 localhost\n${ADDRESS} blog-web\n`);
});

afterAll(async () => {
  await Promise.all(children.map((child) => child.kill("SIGKILL") && once(child, "close")));
  remove();
});

function makeImage(root: string): void {
  const libraries = spawnSync("ldd", ["/usr/bin/busybox"], { encoding: "utf8" }).stdout.match(/\/\S+/g) ?? [];
  for (const file of ["/usr/bin/busybox", ...libraries]) write(root + file, fs.readFileSync(file));
  write(`${root}/etc/passwd`, "root:x:0:0::/:/usr/bin/sh\napp:x:1234:1234::/:/usr/bin/sh\n");
  write(`${root}/index.html`, "hello");
  spawnSync("busybox", ["--install", "-s", `${root}/usr/bin`]);
  fs.symlinkSync("usr/bin", `${root}/bin`);
}

/** Starts the second replica of `blog-web`. */
function start(script: string, spec: ContainerStart = {}, own: object = {}, isQuick = false) {
  const framework = `own-${process.pid}-${children.length}`;
  const root = join(directory, framework);
  const sandbox = join(directory, "frameworks", framework, "executors/blog-web-2-20270101000000/runs/1");
  makeImage(root);
  write(`${sandbox}/stdout`, "");
  const value = JSON.stringify({ ...SPEC, ...spec });
  const variables = [{ name: START_VARIABLE, value }];
  const given = { PATH: "/usr/bin", ...own, [START_VARIABLE]: value };
  const { argv, env } = containerCommand(
    {
      root,
      kind: "whole",
      sandbox,
      mounts: [],
      hostname: "blog-web",
      network: "weave",
      isolators: ["namespaces/pid", "linux/nnp", "linux/capabilities"],
      capabilities: DEFAULT_CAPABILITIES,
      task: { command: { environment: { variables } } } as unknown as TaskInfo,
      program: { argv: ["sh", "-c", script], env: given, workdir: "/" },
    },
    { programs, files: directory, launcherDir: isQuick ? undefined : directory },
  );
  const words = ["--mount", "--net", "bash", "-ec", AGENT, "agent", ...argv];
  const child = spawn("unshare", words, {
    cwd: sandbox,
    env: { ...env, OF_EXECUTOR: "yes" },
    stdio: "ignore",
  });
  children.push(child);
  const lines = () => fs.readFileSync(`${sandbox}/stdout`, "utf8").trim().split("\n");
  const executor = () => firstProcessBelow(child.pid ?? 0) as number;
  return {
    framework,
    sandbox,
    lines,
    executor,
    ended: once(child, "close"),
    prints: async (line: string) => {
      await eventually(() => lines().includes(line) || child.exitCode !== null, 60_000);
      expect(lines()).toContain(line);
    },
    check: (...args: string[]) =>
      spawnSync("nsenter", ["--all", `--target=${executor()}`, wrapper, ...args], { encoding: "utf8" }),
  };
}

/** Runs the script of `exec` and `run`, which loads a file of the agent. */
function enter(...args: string[]) {
  return spawnSync("perl", ["-e", ENTER_TASK.replaceAll("'/opt/", `'${directory}/opt/`), "--", ...args], {
    encoding: "utf8",
  });
}

const describeAsRoot = process.getuid?.() === 0 ? describe : describe.skip;

describeAsRoot("the HEALTHCHECK of an image", () => {
  const resultOf = ({ sandbox }: { sandbox: string }) => fs.readFileSync(`${sandbox}/image-health`, "utf8");
  const SCRIPT = "trap 'exit 7' TERM; echo ready; while :; do sleep 100 & wait; done";
  const WATCH = { healthCheck: "watch" } as const;
  const checking = (check: string, timeoutSec = 2) => ({
    [IMAGE_VARIABLE]: JSON.stringify({
      Healthcheck: { Test: ["CMD-SHELL", check], Interval: 1e9, Timeout: timeoutSec * 1e9 },
    }),
  });

  it("runs in the container, has its last result in the sandbox, and neither ends the task nor keeps it", async () => {
    const task = start(SCRIPT, WATCH, checking("cat /healthy"));
    await task.prints("ready");
    await eventually(() => /^failed\n.*No such file/.test(resultOf(task)), 60_000);
    task.check("check-task", "touch", "/healthy");
    await eventually(() => resultOf(task) === "passed\n", 60_000);
    expect([resultOf(task), task.lines()]).toEqual(["passed\n", ["ready"]]);
    process.kill(task.executor(), "SIGTERM");

    expect(await task.ended).toEqual([7, null]);
  });

  it("does not write the same result again, which would empty the file for a moment", async () => {
    const task = start(SCRIPT, WATCH, checking("echo >>/mnt/mesos/sandbox/checks", 60));
    const statOf = (name: string) => fs.statSync(join(task.sandbox, name));
    await task.prints("ready");
    await eventually(() => resultOf(task) === "passed\n", 60_000);
    const [{ size }, { mtimeMs }] = [statOf("checks"), statOf("image-health")];

    expect(await eventually(() => statOf("checks").size >= size + 2, 60_000)).toBe(true);
    expect([resultOf(task), statOf("image-health").mtimeMs]).toEqual(["passed\n", mtimeMs]);
  });

  it("fails at its time limit, and writes through no link of the task", async () => {
    const [own, target] = ["/mnt/mesos/sandbox/image-health", join(directory, "of-the-agent")];
    const task = start(
      `mv ${own} ${own}.moved; ln -s ${target} ${own}; ${SCRIPT}`,
      WATCH,
      checking("sleep 100"),
    );
    await task.prints("ready");
    const moved = () => fs.readFileSync(`${task.sandbox}/image-health.moved`, "utf8");
    await eventually(() => moved().startsWith("failed"), 60_000);

    expect([moved().trim(), fs.existsSync(target)]).toEqual(["failed", false]);
  });

  it("may be missing", async () => {
    const task = start(SCRIPT, WATCH);
    await task.prints("ready");

    expect(resultOf(task)).toBe("none\n");
  });
});

describeAsRoot("the container of a Compose service", () => {
  let task: ReturnType<typeof start>;

  beforeAll(async () => {
    const script = `echo first >/proc/1/fd/1; trap 'echo reloaded' HUP; trap 'exit 7' TERM
      ${AS_APP} httpd -p $(hostname -i):80 -h /; grep Seccomp: /proc/self/status; echo ready; while :; do sleep 100 & wait; done`;
    task = start(script, {}, { COLOUR: "deep blue" });
    await task.prints("ready");
  }, 90_000);

  it("can write to process 1 from its first moment, and has a filter", () => {
    expect(task.lines()).toEqual(["first", "Seccomp:\t2", "ready"]);
  });

  it.each([
    ["its host name", "echo $HOSTNAME; hostname -f; cat /etc/hostname", "blog-web-2 blog-web-2 blog-web-2"],
    ["its own names", "tail -n 1 /etc/hosts", `${ADDRESS} blog-web-2 blog-web shop-web-2`],
    ["Docker's mark", "ls /.dockerenv", "/.dockerenv"],
    [
      "Docker's capabilities but two",
      "grep -E 'CapEff|NoNew' /proc/2/status",
      "CapEff: 00000000a00405fb NoNewPrivs: 1",
    ],
    [
      "only its own variables in process 1",
      "xargs -0 </proc/1/environ",
      "PATH=/usr/bin COLOUR=deep blue HOSTNAME=blog-web-2 HOME=/",
    ],
    [
      "a process 1 without more rights",
      "grep -E 'CapPrm|NoNew|Seccomp:' /proc/1/status",
      "CapPrm: 00000000000000e0 NoNewPrivs: 1 Seccomp: 2",
    ],
    ["a process 1 without the agent's files", "cd /proc/1; ls fd; readlink root; readlink cwd", "0 1 2 / /"],
    ["no variables in the arguments of process 1", "xargs -0 </proc/1/cmdline", "task-init"],
    ["a read-only /proc/sys", "grep -c ' /proc/sys proc ro' /proc/mounts", "1"],
    [
      "no zombies",
      "orphan=$(sleep 0.1 & echo $!); while [ -e /proc/$orphan ]; do sleep 0.1; done; echo gone",
      "gone",
    ],
    ["no user namespaces", "unshare -U true 2>&1 | grep -o 'not permitted'", "not permitted"],
  ])("has %s", (_, script, expected) => {
    const { stderr } = task.check("check-task", "sh", "-c", `echo $(${script}); false`);

    expect(stderr).toBe(`health check: ${expected}\n`);
  });

  it("has the agent's Perl on a read-only mount", () => {
    const init = spawnSync("pgrep", ["--ns", `${task.executor()}`, "--nslist", "net", "task-init"]).stdout;
    const isReadOnly = `import os; print(os.statvfs("/proc/${Number(init)}/exe").f_flag & os.ST_RDONLY)`;

    expect(Number(spawnSync("python3", ["-ISc", isReadOnly]).stdout)).toBe(1);
  });

  it.each([
    ["80", 0, ""],
    ["80 /index.html", 0, ""],
    ["80 /missing", 1, "health check: /missing answered with 404\n"],
    ["81", 1, ""],
    ["81 /", 1, "health check: nothing listens at port 81\n"],
    ["80 /\t", 1, expect.stringMatching(/^health check: curl: .*\n$/)],
  ])("listens only at HOSTNAME, and the check of %j exits with %d", (words, status, stderr) => {
    expect(task.check("check-port", ...words.split(" "))).toMatchObject({ status, stderr });
  });

  it("gives exec the same container, where a signal to process 1 reaches the program", async () => {
    const script =
      "kill -HUP 1; xargs -0n1 </proc/$$/environ | sed -n s/^HOSTNAME=//p; grep -E 'CapEff|Seccomp:' /proc/self/status";

    expect(enter(task.framework, "", "sh", "-c", script).stdout).toBe(
      "blog-web-2\nCapEff:\t00000000a00405fb\nSeccomp:\t2\n",
    );
    await task.prints("reloaded");
  });

  it("stops, and reports the program's exit code", async () => {
    process.kill(task.executor(), "SIGTERM");

    expect(await task.ended).toEqual([7, null]);
  });
});

describeAsRoot("other containers", () => {
  it.each<[string, ContainerStart, object, string, string]>([
    [
      "a user writes to process 1",
      { user: "app", identity: {} },
      {},
      "echo $HOSTNAME >/proc/1/fd/2",
      "blog-web",
    ],
    [
      "process 1 follows the program's user",
      {},
      { HOSTNAME: "0.0.0.0" },
      `exec ${AS_APP} sh -c 'until kill -0 1 2>&-; do sleep 0.1; done; echo $HOSTNAME'`,
      "0.0.0.0",
    ],
    [
      "a task without an init has the filter",
      { init: undefined },
      {},
      "echo $(grep Seccomp: /proc/self/status)",
      "Seccomp: 2",
    ],
    [
      "the program is process 1, without a filter",
      { init: "none", seccomp: undefined },
      {},
      "echo $$ $(cat /proc/1/comm; grep Seccomp: /proc/1/status)",
      "1 sh Seccomp: 0",
    ],
  ])("%s", async (_, settings, own, script, line) => {
    const task = start(script, settings, own);

    expect([await task.ended, task.lines()]).toEqual([[0, null], [line]]);
  });

  it("exec needs no file of the agent for a placeholder of a rehearsal", async () => {
    const task = start("echo ready; exec sleep 100", {}, {}, true);
    await task.prints("ready");

    expect(
      spawnSync("perl", ["-e", ENTER_TASK, task.framework, "", "true"], { encoding: "utf8" }),
    ).toMatchObject({ status: 0, stderr: "" });
  });

  it("run has the filter in a task without an init", async () => {
    const task = start("grep Seccomp: /proc/self/status", { init: undefined, isHeld: true });
    await eventually(() => task.executor() > 0, 60_000);

    expect(enter("--held", task.framework)).toMatchObject({ status: 0, stdout: "Seccomp:\t2\n" });
  });

  it("run has a process 1 too, and the command's exit code", async () => {
    const task = start("echo $$ $(cat /proc/1/comm); exit 3", { isHeld: true });
    await eventually(() => task.executor() > 0, 60_000);

    expect(enter("--held", task.framework)).toMatchObject({ status: 3, stdout: "2 task-init\n", stderr: "" });
  });
});
