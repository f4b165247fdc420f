/** The wiring of a start. Its rules are in `machines/agent/start`. */
import * as fs from "node:fs";
import { START_VARIABLE } from "../../lib/contracts/container-spec";
import { CONFIGURATION_ERROR_FILE } from "../../lib/contracts/image-settings";
import { IS_ROOT, printed, TestContainer } from "./test-container";

const MIB = 2 ** 20;

const variable = (name: string, value: string) => ({ name, type: "VALUE", value });

let container: TestContainer;

beforeEach(() => {
  container = new TestContainer();
  container.write("image/etc/passwd", "root:x:0:0::/root:/bin/sh\napp:x:1234:1235::/home/app:/bin/sh\n");
  container.write("image/etc/group", "root:x:0:\nweb:x:4321:app\n");
});
afterEach(() => container.remove());

// Other users need root.
(IS_ROOT ? describe : describe.skip)("the user of an image", () => {
  it("gets the sandbox, and is known to Mesos with its groups", () => {
    const script = 'id -u app; id -G app; stat -c %u:%g $top/sandbox; jq -r .user <<<"$info"';

    expect(container.start({ spec: {}, image: { User: "app" } }, script)).toEqual(
      printed("1234\n1235 4321\n1234:1235\napp\n"),
    );
  });

  it("is found behind links, as in images that Nix has built", () => {
    container.write("image/nix/store/users", "web:x:80:81::/srv:/bin/sh\n");
    fs.rmSync(container.path("image/etc/passwd"));
    fs.symlinkSync("../etc/shared", container.path("image/etc/passwd"));
    fs.symlinkSync("/nix/store/users", container.path("image/etc/shared"));

    expect(container.start({ spec: {}, image: { User: "web" } }, "id -u web")).toEqual(printed("80\n"));
  });
});

it("gives a task its variables as they are, and lets none of them steer our programs", () => {
  const variables = {
    CDKTF_MESOS_ULIMITS: "x",
    CDKTF_MESOS_USER: "app",
    NODE_OPTIONS: "--require /missing",
    PERL5OPT: "-Mmissing",
    BASH_ENV: "/missing",
    PATH: "/missing",
    "a.b": "é\n'$(false)'*",
  };

  const info = container.started({ spec: {}, variables });

  const all = Object.entries({ ...variables, HOME: "/root" });
  expect(info.environment?.variables).toEqual(all.map(([name, value]) => variable(name, value)));
  expect([info.user, info.rlimits]).toEqual([undefined, undefined]);
  expect(
    container.start({ spec: {}, variables: { LD_LIBRARY_PATH: "/a" } }, "printenv | grep -c ^LD_").stdout,
  ).toBe("0\n");
});

it("leaves a task of another framework to Mesos", () => {
  expect(
    container.start({ image: { User: "app" } }, 'echo "$*"; jq -c "[.user, .environment]" <<<"$info"'),
  ).toEqual(printed('launch --more\n[null,{"variables":[]}]\n'));
});

it("takes no spec from an image", () => {
  const info = { environment: { variables: [variable(START_VARIABLE, "{}")] } };

  expect(container.start({ info }, "echo started")).toMatchObject({ status: 1, stdout: "" });
});

it("lets no link in an image lead the working directory out of it", () => {
  fs.symlinkSync("/proc/1/root", container.path("image/app"));

  expect(container.start({ spec: {}, info: { working_directory: "/app" } })).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("the working directory must not be in /proc, got '/app'"),
  });
});

it("reports the digest of the image, and a STOPSIGNAL that is none", () => {
  const { status, stderr } = container.start({ spec: {}, image: { digest: "sha256:1", StopSignal: "-l" } });

  expect([status, container.read("sandbox/image-digest")]).toEqual([0, "sha256:1\n"]);
  expect(stderr).toContain("STOPSIGNAL is no signal");
});

it("gives a task with a role the variables of its server, in place of its own", () => {
  container.write("agent/opt/cdktf-mesos/bin/serve-role", "#!/bin/sh\necho AWS_URI=http://a/?b=c", 0o755);

  const { environment } = container.started({
    spec: { role: "arn" },
    variables: { AWS_URI: "own", HOME: "/" },
  });

  expect(environment?.variables).toEqual([variable("HOME", "/"), variable("AWS_URI", "http://a/?b=c")]);
});

it("does not start a protected task without its rules", () => {
  container.write("agent/opt/cdktf-mesos/bin/await-rules", '#!/bin/sh\ntest "$1" != required', 0o755);

  expect(container.start({ spec: { isProtected: true } }, "echo started")).toMatchObject({
    status: 1,
    stdout: "",
  });
});

it("names the greatest limit if the kernel refuses one", () => {
  const { status, stderr } = container.start({ spec: { ulimits: { nofile: { soft: 1, hard: 9e9 } } } });

  expect(status).toBe(1);
  expect(stderr).toMatch(
    /^'ulimits.nofile' must be at most \d+ on this agent, got 9000000000; its kernel says: /,
  );
});

describe("the control groups of a task", () => {
  const inGroup = () => ({
    mounts: [{ source: container.path("mesos/task/leaf"), target: "/sys/fs/cgroup" }],
  });
  const write = (files: Record<string, string | number>) =>
    Object.entries(files).forEach(([name, value]) => container.write(`mesos/task/${name}`, `${value}\n`));
  const read = (...names: string[]) => names.map((name) => container.read(`mesos/task/${name}`).trim());

  it.each([
    ["may grow", 600, 599, "1", /^750\n$/],
    ["has only its reservation", 250, 250, "0", /^(?!750)/],
  ])("show the memory limit to a task that %s", (_, limit, shown, endsAsGroup, score) => {
    write({ "../memory.max": 1000 * MIB, "memory.low": 250 * MIB, "memory.max": limit * MIB });
    write({ "memory.oom.group": 0, "leaf/memory.max": "max" });

    expect(container.start({ spec: {}, info: inGroup() }, "cat /proc/self/oom_score_adj").stdout).toMatch(
      score,
    );
    expect(read("leaf/memory.max", "memory.oom.group")).toEqual([`${shown * MIB}`, endsAsGroup]);
  });

  it("limit CPUs and processes where the task cannot raise them", () => {
    write({ "cpu.max": "max", "leaf/cpu.max": "max", "pids.max": 4000, "pids.current": 20 });

    container.started({ spec: { cpuLimit: 0.5, processLimit: 100 }, info: inGroup() });

    expect(read("cpu.max", "leaf/cpu.max", "pids.max")).toEqual([
      ...["50000 100000", "50000 100000"],
      expect.stringMatching(/^1[123]\d$/),
    ]);
  });
});

const OWN = "10.32.0.9 my-db my-db.mesos-executeinstance.weave.local\n";

it.each<[string, Record<string, string>, string]>([
  ["my-db-2", { a: "192.0.2.1" }, `192.0.2.1 a\n${OWN}`],
  [
    "my-db-2",
    { "my-db": "10.32.0.9" },
    "10.32.0.9 my-db\n10.32.0.9 my-db.mesos-executeinstance.weave.local\n",
  ],
  ["db-1", { a: "192.0.2.1" }, "192.0.2.1 a\n"],
])(
  "/etc/hosts has the own names of %s only if its service has a fixed address: %j",
  (replica, extraHosts, added) => {
    const sandbox = `executors/${replica}-20260101000000/runs/c1`;
    container.write("image/etc/hosts", "127.0.0.1 localhost");
    container.write(
      "prepare",
      `mount -t tmpfs tmpfs /etc; mkdir -p /etc/cdktf-mesos /run/cdktf-mesos-names ${sandbox}; cd ${sandbox}
    echo 'NODE_ADDRESS="10.32.0.1"' >/etc/cdktf-mesos/facts.env; echo my-db 240.0.0.1 >/run/cdktf-mesos-names/fixed
    PATH+=:/usr/sbin; ip link set lo up; ip address add 10.32.0.9/32 dev lo; ip route add default dev lo src 10.32.0.9`,
    );

    expect(container.start({ spec: { extraHosts } }, "cat etc/hosts")).toEqual(
      printed(`127.0.0.1 localhost\n${added}`),
    );
  },
);

it("a task that does not fit its image leaves the reason in its sandbox, for the launcher", () => {
  const { status, stderr } = container.start({ spec: { user: "nobody" } });

  expect([status, `${container.read(`sandbox/${CONFIGURATION_ERROR_FILE}`)}\n`]).toEqual([1, stderr]);
  expect(stderr).toContain("the image has no 'nobody' in /etc/passwd");
});

describe("on an agent whose kernel cannot keep its own network from the metadata service", () => {
  it("a task in that network does not start, and says why", () => {
    container.write("prepare", "readlink /proc/self/ns/net >/run/cdktf-mesos-unwalled");

    expect(container.start({ spec: {} }, "echo started")).toMatchObject({ status: 1, stdout: "" });
    expect(container.read(`sandbox/${CONFIGURATION_ERROR_FILE}`)).toMatch(
      /'hostPorts' does not start .* 'publishedPorts' .* xt_cgroup/,
    );
  });

  it("a task with a network of its own starts", () => {
    container.write("prepare", `echo '${fs.readlinkSync("/proc/self/ns/net")}' >/run/cdktf-mesos-unwalled`);

    expect(container.start({ spec: {} }, "echo started")).toEqual(printed("started\n"));
  });
});

it("a task whose output is dropped leaves only the reason in its log, and keeps its exit code", () => {
  const script = "echo secret; echo secret >/dev/stderr; head -c 2M /dev/zero; exit 3";

  expect(container.start({ spec: { dropsOutput: true, mayComplete: true } }, script)).toEqual({
    status: 3,
    stdout: "",
    stderr: expect.stringMatching(/^[^\n]*logging: { driver: none }[^\n]*\n$/),
  });
});
