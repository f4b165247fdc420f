import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { START_VARIABLE } from "../../lib/contracts/container-spec";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const SCRIPT = readFileSync(join(__dirname, "../../client/cluster/bin/enter-task"), "utf8");

const SUPERVISOR = join(__dirname, "../../machines/rootfs/agent/opt/cdktf-mesos/images/bin/supervise-task");

/** Like Mesos' executor, it stays in the sandbox. The task gets a root with this host's programs, and fewer rights. */
const EXECUTOR = `
mount -t tmpfs -o mode=755 tmpfs root
mkdir root/usr root/dev root/proc root/etc root/work
mount --rbind /usr root/usr
touch root/dev/null && mount --bind /dev/null root/dev/null
mount -t proc proc root/proc
ln -s usr/bin usr/lib usr/lib64 root/
echo app:x:1234:99::/home/app: >root/etc/passwd
printf "%s\\n" lp:x:7:app mail:x:8:other,app >root/etc/group
ln -s /proc/1/root root/out
mount -t tmpfs tmpfs /run
mkdir /run/cdktf-mesos-task
printf "%s\\0" $SETTINGS >/run/cdktf-mesos-task/settings
\${SUPERVISE:+"$SUPERVISE" 15 any '' '' -} env -i PATH=/usr/bin unshare --mount --root root --wd /work setpriv --reuid 1234 --regid 99 \\
  --groups 7,8 --bounding-set -all,+chown,+net_bind_service --inh-caps +net_bind_service --ambient-caps +net_bind_service \\
  --no-new-privs perl -e "$TASK" &
wait`;

const { directory, remove } = temporaryDirectory();
const executors: ChildProcess[] = [];
afterAll(async () => {
  await Promise.all(executors.map((child) => child.kill("SIGKILL") && once(child, "close")));
  remove();
});

/** Starts a task that runs some Perl and then waits. Returns its framework. */
async function start(
  code: string,
  flags = ["--working_directory=/work"],
  SUPERVISE = "",
  settings = "user=app directory=/work",
): Promise<string> {
  const framework = `test-${process.pid}-${executors.length}`;
  const cwd = join(directory, "frameworks", framework, "executors/web/runs/1");
  mkdirSync(join(cwd, "root"), { recursive: true });
  const unshare = [
    "--mount",
    "--pid",
    "--fork",
    "--kill-child",
    "bash",
    "-ec",
    EXECUTOR,
    "executor",
    ...flags,
  ];
  const child = spawn("unshare", unshare, {
    cwd,
    env: {
      PATH: process.env.PATH,
      SUPERVISE,
      [START_VARIABLE]: "{}",
      SETTINGS: settings,
      GREETING: "a b",
      DECLARED: "own",
      TASK: `${code}; syswrite STDOUT, 1; sleep 100`,
    },
    stdio: ["ignore", "pipe", "inherit"],
  });
  executors.push(child);
  await once(child.stdout, "data");
  return framework;
}

function argumentsFor(framework: string, command: readonly string[]): string[] {
  return ["-e", SCRIPT, "--", framework, "DECLARED", ...command];
}

function enter(framework: string, ...command: string[]) {
  return enterWith({}, framework, ...command);
}

function enterWith(settings: object, framework: string, ...command: string[]) {
  const { status, stdout, stderr } = spawnSync("perl", argumentsFor(framework, command), {
    encoding: "utf8",
    env: { PATH: process.env.PATH, OF_THE_HOST: "yes", ...settings },
    input: "input\n",
  });
  return { status, stdout, stderr };
}

const itAsRoot = process.getuid?.() === 0 ? it : it.skip;

describe("enter-task", () => {
  it("reports it if the agent has no such container", () => {
    expect(enter("absent", "true")).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(
        /^cdktf-mesos: the agent has no container of this task; it may have just ended/,
      ),
    });
  });

  itAsRoot(
    "gives a command the rights, variables and folder of the task, and takes its exit code",
    async () => {
      const framework = await start("");

      const rights = enter(framework, "grep", "-E", "^(Uid|Gid|Groups|Cap|NoNew)", "/proc/self/status");

      expect(rights.stdout.split("\n").map((line) => line.replace(/\s+0*/g, " ").trim())).toEqual([
        ...["Uid: 1234 1234 1234 1234", "Gid: 99 99 99 99", "Groups: 7 8 99"],
        ...["CapInh: 400", "CapPrm: 400", "CapEff: 400", "CapBnd: 401", "CapAmb: 400", "NoNewPrivs: 1", ""],
      ]);
      expect(enter(framework, "printenv", "GREETING", "HOME", "OF_THE_HOST", START_VARIABLE).stdout).toBe(
        "a b\n/home/app\n",
      );
      expect(enter(framework, "sh", "-c", 'cat; pwd; echo "$1" >&2; exit 7', "sh", "$(id) '")).toEqual({
        status: 7,
        stdout: "input\n/work\n",
        stderr: "$(id) '\n",
      });
      expect(enter(framework, "absent")).toMatchObject({ status: 127 });
    },
  );

  itAsRoot("finds the variables of a task that has overwritten them with a title", async () => {
    const variables = [
      { name: "DECLARED", value: "of the image" },
      { name: "SECRET", type: "VALUE", value: 'ä"\n\\' },
    ];
    const framework = await start('$0 = "x" x 999', [`--task_environment=${JSON.stringify({ variables })}`]);

    expect(enter(framework, "printenv", "DECLARED", "SECRET").stdout).toBe('own\nä"\n\\\n');
  });

  itAsRoot("takes the image's user and folder, although the task has changed to others", async () => {
    const framework = await start("", [], "", "user=5:mail directory=/");

    expect(enter(framework, "sh", "-c", "id -u; id -G; pwd").stdout).toBe("5\n8\n/\n");
  });

  itAsRoot(
    "takes another user, folder and variables, but no more rights than the container has",
    async () => {
      const framework = await start("");
      const file = join(directory, "variables");
      writeFileSync(file, "GREETING=a=\nb\0");
      const settings = { AS_USER: "0", IN_FOLDER: "/etc", VARIABLES_FILE: file };

      const { stdout } = enterWith(
        settings,
        framework,
        "sh",
        "-c",
        'id -u; pwd; echo "$GREETING"; grep CapPrm /proc/self/status',
      );

      expect(stdout).toBe("0\n/etc\na=\nb\nCapPrm:\t0000000000000401\n");
      expect(existsSync(file)).toBe(false);
      for (const [wrong, words] of [
        [{ AS_USER: "absent" }, "has no 'absent' in /etc/passwd"],
        [{ AS_USER: "4294967295" }, "has no '4294967295'"],
        [{ IN_FOLDER: "/out" }, "cannot enter the folder /out"],
        [{ VARIABLES_FILE: file }, "have not arrived"],
      ] as const)
        expect(enterWith(wrong, framework, "true")).toMatchObject({
          status: 2,
          stderr: expect.stringContaining(words),
        });
    },
  );

  itAsRoot("finds a task below the supervisor of an agent", async () => {
    const framework = await start("", undefined, SUPERVISOR);

    expect(enter(framework, "sh", "-c", "id -u; pwd; echo $GREETING").stdout).toBe("1234\n/work\na b\n");
  });

  itAsRoot("ends the command when nobody reads its output any more", async () => {
    const command = ["sh", "-c", "echo; exec sleep 100"];
    const child = spawn("perl", argumentsFor(await start(""), command));
    await once(child.stdout, "data");
    child.stdout.destroy();

    expect(await once(child, "exit")).toEqual([129, null]);
  });
});

describe("enter-task for exec -d and kill", () => {
  itAsRoot("leaves a detached command running, and reports a missing program", async () => {
    const framework = await start("");

    expect(enterWith({ DETACH: "yes" }, framework, "sleep", "99")).toEqual({
      status: 0,
      stdout: "",
      stderr: "",
    });
    expect(enter(framework, "sh", "-c", "cat /proc/[0-9]*/comm").stdout).toContain("sleep\n");
    expect(enterWith({ DETACH: "yes" }, framework, "absent")).toMatchObject({
      status: 127,
      stderr: expect.stringContaining("cannot run absent"),
    });
  });

  itAsRoot("sends a signal to the program, and not to its supervisor", async () => {
    const framework = await start(
      "$SIG{USR1} = sub { syswrite STDOUT, q(got); sleep 100 }",
      undefined,
      SUPERVISOR,
    );
    const printed = once(executors.at(-1)?.stdout as NodeJS.ReadableStream, "data");

    expect(spawnSync("perl", ["-e", SCRIPT, "--", "--signal", framework, "10"]).status).toBe(0);
    expect(String(await printed)).toBe("got");
  });
});
