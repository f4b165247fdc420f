import { rmSync, symlinkSync } from "node:fs";
import { NodeSandbox } from "./node-sandbox";

const PROGRAM = "opt/cdktf-mesos/images/bin/mesos-containerizer";

/** A variable of a task, as Mesos passes it. */
const variable = (name: string, value: string) => ({ name, type: "VALUE", value });

describe("the mesos-containerizer of an agent", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
    sandbox.program("opt/cdktf-mesos/images/bin/real/mesos-containerizer", 'printf "%s\\n" "as Mesos" "$@"');
    sandbox.write("root/etc/passwd", "root:x:0:0::/root:/bin/sh\napp:x:1234:1235::/home/app:/bin/sh\n");
    sandbox.write("root/etc/group", "root:x:0:\nweb:x:4321:app\n");
    sandbox.write("groups/memory.max", "301989888\n");
    sandbox.write("groups/task/memory.max", "max\n");
    sandbox.command("chown", "");
    sandbox.command("mount", `[[ $3 == /etc/group ]] || cp "$2" '${sandbox.path("users")}'`);
    sandbox.command("unshare", 'printf "%s\\n" "$MESOS_CONTAINERIZER_LAUNCH_INFO"');
    // its /etc is that of the image, or a target of the simulated mount
    const users = "opt/cdktf-mesos/lib/task-user.sh";
    sandbox.write(users, sandbox.read(users).replaceAll(sandbox.path("etc"), "/etc"));
    const script = sandbox.read(PROGRAM);
    sandbox.write(PROGRAM, script.replace(/^PATH=.*$/m, `PATH='${sandbox.path("bin")}':$PATH`));
  });

  afterEach(() => sandbox.remove());

  /** Starts a task as Mesos' executor does, with `user` in its definition and `imageUser` in its image. */
  async function start(user: string | undefined, imageUser = "", more: object = {}) {
    const variables = [
      variable("MESOS_SANDBOX", "/mnt/mesos/sandbox"),
      variable("CDKTF_MESOS_IMAGE_USER", imageUser),
      ...(user === undefined ? [] : [variable("CDKTF_MESOS_USER", user)]),
    ];
    const info = {
      rootfs: sandbox.path("root"),
      command: { shell: false, value: "/app" },
      working_directory: "/mnt/mesos/sandbox",
      environment: { variables },
      mounts: [{ source: sandbox.path("groups/task"), target: `${sandbox.path("root")}/sys/fs/cgroup` }],
      ...more,
    };
    const call = sandbox.write("call", `cd '${sandbox.directory}'\nexec bash "$@"\n`);
    return sandbox.run(call, [sandbox.path(PROGRAM), "launch", `--launch_info=${JSON.stringify(info)}`]);
  }

  /** The arguments that Mesos' own program gets for a task. */
  async function started(...args: Parameters<typeof start>) {
    const { code, stdout, stderr } = await start(...args);
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    return JSON.parse(stdout);
  }

  it("starts a task with its image's user, home, memory limit and folder, as Docker does", async () => {
    expect(await started("", "app")).toMatchObject({
      user: "app",
      effective_capabilities: { capabilities: ["NET_BIND_SERVICE"] },
      working_directory: "/",
      environment: {
        variables: [variable("MESOS_SANDBOX", "/mnt/mesos/sandbox"), variable("HOME", "/home/app")],
      },
    });
    expect(sandbox.read("users")).toBe("app:x:1234:1235::/:\n");
    expect(sandbox.calls("chown")).toEqual([["1234:1235", ".", "/dev/stdout", "/dev/stderr"]]);
    expect(sandbox.read("groups/task/memory.max")).toBe("301989888\n");
  });

  test.each([
    ["1234", "app:x:1234:1235::/:\n"],
    ["77", "user-77:x:77:0::/:\n"],
    ["app:web", "app:x:1234:4321::/:\n"],
    ["77:88", "user-77:x:77:88::/:\n"],
  ])("takes the definition's user before the image's: %s", async (user, users) => {
    await started(user, "root");

    expect(sandbox.read("users")).toBe(users);
  });

  it("finds the user of an image in which /etc/passwd is a link", async () => {
    sandbox.write("root/nix/store/users", "web:x:80:81::/srv:/bin/sh\n");
    rmSync(sandbox.path("root/etc/passwd"));
    symlinkSync("../etc/shared", sandbox.path("root/etc/passwd"));
    symlinkSync("/nix/store/users", sandbox.path("root/etc/shared"));
    await started("", "web");

    expect(sandbox.read("users")).toBe("web:x:80:81::/:\n");
  });

  it("starts a task as root if neither names a user, or the definition names root", async () => {
    for (const [user, imageUser] of [
      ["", ""],
      ["root", "app"],
    ] as const) {
      const { user: given, environment } = await started(user, imageUser);
      expect([given, environment.variables.at(-1)]).toEqual([undefined, variable("HOME", "/root")]);
    }
  });

  it("fails if the image does not know the user", async () => {
    expect(await start("", "web")).toMatchObject({
      code: 1,
      stderr: "the image has no 'web' in /etc/passwd\n",
    });
  });

  it("runs no command that an image has in place of a number", async () => {
    sandbox.write("root/etc/passwd", `app:x:a[$(touch '${sandbox.path("run/taken")}')]:0::/:\n`);

    expect(await start("", "app")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("must have numbers"),
    });
    expect(() => sandbox.read("run/taken")).toThrow("ENOENT");
  });

  it("gives an init of s6-overlay the process id 1", async () => {
    await started("", "", { command: { shell: false, value: "/init" } });
    await started("");

    expect(sandbox.calls("unshare").map((call) => call.slice(4, 6))).toEqual([
      ["15", "first"],
      ["15", "any"],
    ]);
  });

  test.each([
    ["", "15", ""],
    ["SIGRTMIN+3", "37", ""],
    ["quit", "3", ""],
    ["28", "28", ""],
    ["-l", "15", "the image's STOPSIGNAL is no signal, so the task will get SIGTERM; set 'stopSignal'\n"],
  ])("stops a task whose image has the STOPSIGNAL '%s' with signal %s", async (signal, number, stderr) => {
    const settings = Object.entries({ USER: "", IMAGE_STOP_SIGNAL: signal });
    const variables = settings.map(([name, value]) => variable(`CDKTF_MESOS_${name}`, value));

    expect(await start("", "", { environment: { variables } })).toMatchObject({ code: 0, stderr });
    expect(sandbox.calls("unshare").map((call) => call[4])).toEqual([number]);
  });

  it("lets no link in an image lead the working directory out of it", async () => {
    symlinkSync("/proc/1/root", sandbox.path("root/app"));

    expect(await start("", "", { working_directory: "/app" })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("the working directory must not be in /proc, got '/app'"),
    });
  });

  it("leaves tasks of other frameworks, and all that is no task, to Mesos", async () => {
    expect((await start(undefined, "app")).stdout).toBe("as Mesos\nlaunch\n");
    const script = sandbox.path(PROGRAM);
    expect((await sandbox.run(script, ["network-cni-setup", "--pid=7"])).stdout).toBe(
      "as Mesos\nnetwork-cni-setup\n--pid=7\n",
    );
    expect(sandbox.calls("unshare")).toEqual([]);
  });
});
