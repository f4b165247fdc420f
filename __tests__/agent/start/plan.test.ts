import { renamed, replicaNames, withOwnAddress } from "../../../machines/agent/start/hosts";
import { imageOf } from "../../../machines/agent/start/image";
import type { LaunchInfo } from "../../../machines/agent/start/launch-info";
import { growth, processLimit, withCapabilities, withRlimits } from "../../../machines/agent/start/limits";
import { foundInPath, withArguments, workingDirectory } from "../../../machines/agent/start/program";
import { secretArguments, withSecretArguments } from "../../../machines/agent/start/secrets";
import { settingsFile, signalNumber, supervisor, type Task } from "../../../machines/agent/start/supervision";
import { mayChangeUser, possibleUsers, userOf, withUser } from "../../../machines/agent/start/user";
import type { ContainerStart } from "../../../lib/contracts/container-spec";
import type { ImageSettings } from "../../../lib/contracts/image-settings";

const ACCOUNTS = {
  passwd:
    "root:x:0:0::/root:/bin/sh\napp:x:1234:1235::/home/app:/bin/sh\nodd:x:a[$(id)]:0::/:\nnobody:x:65534:1\n",
  group: "root:x:0:\nweb:x:4321:other,app\n",
};
const INFO: LaunchInfo = { rootfs: "/r", command: { shell: false, value: "app", arguments: ["app"] } };

const image = (settings: ImageSettings) => imageOf(JSON.stringify(settings));
const having = (variables: Record<string, string>, more: Partial<LaunchInfo> = {}): LaunchInfo => ({
  ...INFO,
  environment: { variables: Object.entries(variables).map(([name, value]) => ({ name, value })) },
  ...more,
});

describe("the settings of an image", () => {
  it.each<[ImageSettings, object]>([
    [
      { User: "", Entrypoint: [""] },
      { user: "0", entrypointWords: 0, check: undefined },
    ],
    [
      { User: 7, Entrypoint: "a", Volumes: ["/a"], Healthcheck: null },
      { user: "0", volumes: [] },
    ],
    [{ Healthcheck: { Test: ["NONE"] } }, { check: undefined }],
    [
      { Healthcheck: { Test: ["CMD", "a"], Interval: 15e8 } },
      { check: { words: ["a"], intervalSec: 2, timeoutSec: 30 } },
    ],
    [{ Healthcheck: { Test: ["CMD-SHELL", "a"] } }, { check: { words: ["/bin/sh", "-c", "a"] } }],
    [{ Healthcheck: { Test: ["CMD-SHELL", "a"] }, Shell: ["zsh"] }, { check: { words: ["zsh", "a"] } }],
    [{ Volumes: { "b/../a/": {}, "/a/b": {}, "/a": {}, "/c\n": {} } }, { volumes: ["/a", "/a/b"] }],
  ])("%j are read as %j", (settings, expected) => {
    expect(image(settings)).toMatchObject(expected);
  });
});

describe("the user of a task", () => {
  it.each([
    ["app", { name: "app", uid: 1234, groups: [1235, 4321], home: "/home/app" }],
    ["1234", { name: "app", uid: 1234, gid: 1235 }],
    ["77", { name: "user-77", uid: 77, groups: [0], home: "/" }],
    ["app:web", { uid: 1234, groups: [4321] }],
    ["77:88", { uid: 77, groups: [88] }],
  ])("%s is %j", (given, user) => {
    expect(userOf(given, ACCOUNTS)).toMatchObject(user);
  });

  it.each([
    ["web", "the image has no 'web' in /etc/passwd"],
    ["app:staff", "the image has no 'staff' in /etc/group"],
    ["odd", "must have numbers"],
    ["4294967295", "must have numbers"],
  ])("%s is refused", (given, message) => {
    expect(() => userOf(given, ACCOUNTS)).toThrow(message);
  });

  it("may listen at low ports, and keeps a HOME of its own", () => {
    const info = having({ HOME: "/own" });

    expect(withUser(info, userOf("root", ACCOUNTS))).toEqual(info);
    expect(withUser(INFO, userOf("app", ACCOUNTS))).toMatchObject({
      user: "app",
      effective_capabilities: { capabilities: ["NET_BIND_SERVICE"] },
      environment: { variables: [{ name: "HOME", value: "/home/app" }] },
    });
  });

  it("may become another only if it starts as the image's root, with its rights", () => {
    const root = userOf("0", ACCOUNTS);

    expect(possibleUsers(having({ PUID: "5", UUID: "a-1" }), ACCOUNTS)).toEqual([
      "5",
      "1234",
      "1000",
      "65534",
    ]);
    expect([
      mayChangeUser(root, {}, image({ User: "root:web" })),
      mayChangeUser(root, {}, image({ User: "app" })),
      mayChangeUser(root, { droppedCapabilities: ["DAC_OVERRIDE"] }, image({})),
      mayChangeUser(userOf("app", ACCOUNTS), {}, image({})),
    ]).toEqual([true, false, false, false]);
  });
});

describe("the names of a replica", () => {
  it.each([
    [1, { numberedFrom: 1, containerName: "shop-web" }, ["web-1", "web", "shop-web-1"]],
    [1, { numberedFrom: 2 }, ["web", "web-1"]],
    [2, { numberedFrom: 2 }, ["web-2", "web"]],
    [2, {}, ["web", "web-2"]],
  ])("number %i with %j are %j", (number, identity, names) => {
    expect(replicaNames("web", { service: "web", number }, identity)).toEqual(names);
  });

  it("are each on one line of /etc/hosts", () => {
    const hosts = renamed("127.0.0.1\tlocalhost\n10.0.0.7 web\n", "web", ["web-1", "web"]);

    expect(withOwnAddress(hosts, "web", "10.0.0.7")).toBe(
      "127.0.0.1\tlocalhost\n10.0.0.7 web-1 web\n10.0.0.7 web.mesos-executeinstance.weave.local\n",
    );
    expect(withOwnAddress("", "db", "10.0.0.7")).toMatch(/^10.0.0.7 db db\./);
  });
});

describe("the program of a task", () => {
  it.each([
    [["entry", "-x"], 1, ["entry", "-x", "a"], ["entry", "-x", "a"]],
    [["entry"], 0, ["entry", "default"], ["entry"]],
    [[], 2, ["default", "a", "b"], ["a", "b"]],
  ])(
    "with the entrypoint %j and %i args replaces the image's command",
    (Entrypoint, argumentCount, given, words) => {
      expect(withArguments({ arguments: given }, { argumentCount }, image({ Entrypoint }))).toEqual({
        value: words[0],
        arguments: words,
      });
    },
  );

  it("must be named by the image or the task", () => {
    expect(() => withArguments({}, { argumentCount: 0 }, image({}))).toThrow("no ENTRYPOINT");
  });

  it("gets secret words, and leaves other references alone", () => {
    const words = secretArguments(
      new Map([
        ["word 1", "a 'b'"],
        ["HOME", "/"],
      ]),
    );

    expect(withSecretArguments({ arguments: ["$(word 1)", "$(HOME)"] }, words).arguments).toEqual([
      "a 'b'",
      "$(HOME)",
    ]);
  });

  it.each([
    [{}, "/sandbox", "/"],
    [{}, "/app", "/app"],
    [{ workingDirectory: "/own" }, "/app", "/own"],
  ])("with %j, and %s from Mesos, starts in %s", (spec, given, expected) => {
    const info = having({ MESOS_SANDBOX: "/sandbox" }, { working_directory: given });

    expect(workingDirectory(info, spec, { resolve: (path) => path })).toBe(expected);
  });

  it("is taken from PATH, although the working directory has its name", () => {
    const files = {
      exists: (path: string) => path.startsWith("/srv/"),
      isProgram: (path: string) => path.startsWith("/bin/"),
    };
    const info = having({ PATH: "/sbin:/bin" }, { working_directory: "/srv" });

    expect(foundInPath(info, files)).toMatchObject({ value: "/bin/app", arguments: ["app"] });
    expect(foundInPath({ ...info, command: { value: "a; b" } }, files)).toEqual({
      shell: false,
      value: "/bin/sh",
      arguments: ["sh", "-c", "a; b"],
    });
    expect(foundInPath({ ...info, working_directory: "/" }, files)).toBe(info.command);
  });
});

describe("the limits of a task", () => {
  it("add only harmless capabilities, and drop any", () => {
    const info = {
      ...INFO,
      bounding_capabilities: { capabilities: ["CHOWN", "KILL", "NET_BIND_SERVICE"] },
      effective_capabilities: { capabilities: ["NET_BIND_SERVICE"] },
    };
    const spec = {
      addedCapabilities: ["SETFCAP", "SYS_ADMIN"],
      droppedCapabilities: ["NET_BIND_SERVICE", "KILL"],
    };

    expect(withCapabilities(info, spec)).toMatchObject({
      bounding_capabilities: { capabilities: ["CHOWN", "SETFCAP"] },
      effective_capabilities: { capabilities: [] },
    });
  });

  it("are set by Mesos, with the kernel's most for unlimited files", () => {
    const ulimits = { cpu: { soft: 9, hard: -1 }, nofile: { soft: 64, hard: -1 } };
    const kernel = { mostOpenFiles: () => 1000, refusal: () => undefined };

    expect(withRlimits(INFO, { ulimits }, kernel).rlimits?.rlimits).toEqual([
      { type: "RLMT_CPU", soft: 9, hard: -1 },
      { type: "RLMT_NOFILE", soft: 64, hard: 1000 },
    ]);
  });

  it("never allow more processes than before", () => {
    expect([processLimit(100, 10, Infinity), processLimit(9000, 10, 4000)]).toEqual([126, 4000]);
  });

  it("rank only a task that may grow", () => {
    expect([growth(2e6, 4e6, 1e6)?.score, growth(0, 4e6, 1e7), growth(2e6, Infinity, 1e7)]).toEqual([
      0,
      undefined,
      undefined,
    ]);
  });
});

describe("the supervisor of a task", () => {
  const taskOf = (spec: ContainerStart, program = "app"): Task => ({
    spec,
    program,
    info: INFO,
    image: image({}),
    user: userOf("0", ACCOUNTS),
    words: new Map(),
    stopSignal: 15,
  });

  it.each([
    ["SIGRTMIN+3", 37],
    ["RTMAX", 64],
    ["quit", 3],
    ["SIGWINCH", 28],
    ["SYS", 31],
    ["28", 28],
    ["-l", undefined],
    ["65", undefined],
  ])("takes the signal %s as %s", (signal, number) => {
    expect(signalNumber(signal)).toBe(number);
  });

  it.each<[ContainerStart, string, RegExp]>([
    [{}, "app", /^unshare .*supervise-task 15 any .* - launch$/],
    [{ mayComplete: true }, "/init", /^unshare .*supervise-task 15 first .* may-complete launch$/],
    [{ healthCheck: "definition" }, "app", /^\/own\/supervise-task 15 any .* unshare .* launch$/],
    [{ init: "follows", seccomp: true }, "app", /^\/own\/supervise-task 15 own .*seccomp.pl launch$/],
    [{ isHeld: true }, "/init", /^perl -e sleep held unshare .* --pid --fork launch$/],
  ])("with %j and the program %s is %s", (spec, program, command) => {
    expect(supervisor(taskOf(spec, program), "/own", ["launch"]).join(" ")).toMatch(command);
  });

  it("lets an init of the image be process 1", () => {
    expect(settingsFile(taskOf({ init: "follows" }, "/usr/bin/tini")).split("\0")).toContain("init=none");
  });

  it("gets no setting from a text of the image", () => {
    const task = { ...taskOf({}), image: image({ Healthcheck: { Test: ["CMD", "a\0root=/"] } }) };

    expect(settingsFile(task).match(/root=[^\0]*/g)).toEqual(["root=/r"]);
  });
});
