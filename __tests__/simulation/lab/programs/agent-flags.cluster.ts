import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { START_VARIABLE } from "../../../../lib/contracts/container-spec";
import { programText } from "../../../../lib/machine/programs";
import { makeCertificate } from "../../../../simulation/lab/certificate";
import {
  agentFlags,
  commandLine,
  FlagValues,
  get,
  SECRETS,
  stateBecomes,
  unitFlags,
  writeSecrets,
} from "./machines/cluster";
import { temporaryDirectory } from "../../rehearsal/support";
import { addImageArchive } from "../../../../simulation/mesos/registry/image-archive";
import { OWN_IMAGE_SAYS, ownImage } from "../../mesos/own-image";
import { installNetwork, writeNetwork } from "./machines/cni-network";
import { programsFolder } from "./machines/prepare";
import { TestLab } from "./machines/test-lab";
import { comesTrue, TestMachine, TestProgram } from "./machines/test-machine";

const images = temporaryDirectory();
let lab: TestLab;
let master: TestMachine;
let agent: TestMachine;
/** The process of mesos-master. */
let leader: TestProgram;
const started: TestProgram[] = [];

const ACLS = JSON.parse(
  fs.readFileSync(
    path.join(__dirname, "../../../../machines/rootfs/common/etc/cdktf-mesos/acls.json"),
    "utf8",
  ),
) as Readonly<Record<string, unknown>>;

/** Starts an agent whose flags differ from ours, and waits until it is registered unless it is not to be. */
function startAgent(changes: FlagValues, env: NodeJS.ProcessEnv = {}): TestProgram {
  const own = { master: `${master.address}:5050`, launcher_dir: "/etc/test/programs" };
  const flags = { ...agentFlags(agent, [master]), ...own, ...changes };
  const program = agent.start("mesos-agent", commandLine(flags), {
    CURL_CA_BUNDLE: "/etc/test/registry.crt",
    ...env,
  });
  started.push(program);
  return program;
}

async function registered() {
  const { slaves } = await stateBecomes(agent, master, ({ slaves: all }) => all.some(({ active }) => active));
  return slaves.find(({ active }) => active);
}

/** Whether a task is bounded to what the flags say: the first and the sixth capability. */
const BOUND =
  "case $(grep CapBnd /proc/self/status) in *:?0000000000000021) echo bounded ;; *) echo not bounded ;; esac";

const AS_LAUNCHER: FlagValues = { principal: "launcher", secret: "file:///etc/test/launcher-secret" };

/** Runs a task in a container of an image on the network, and gives what it and mesos-execute say. */
async function runTask(
  command: string | object,
  network: string | null = "weave",
  image = "mongo",
  as: FlagValues = AS_LAUNCHER,
  volumes?: readonly object[],
): Promise<string> {
  const task = {
    name: "t",
    task_id: { value: "t" },
    agent_id: { value: "" },
    resources: [
      { name: "cpus", type: "SCALAR", scalar: { value: 0.1 } },
      { name: "mem", type: "SCALAR", scalar: { value: 32 } },
    ],
    command: typeof command === "string" ? { shell: true, value: command, user: "root" } : command,
    container: {
      type: "MESOS",
      hostname: "task-host",
      mesos: { image: { type: "DOCKER", docker: { name: image } } },
      network_infos: network === null ? [] : [{ name: network }],
      volumes,
    },
  };
  await master.write("/etc/test/task.json", JSON.stringify(task));
  const flags = {
    master: `${master.address}:5050`,
    task: "file:///etc/test/task.json",
    ...as,
  };
  const { output } = await master.run("timeout", ["20", "mesos-execute", ...commandLine(flags)]);
  const sandbox = await agent.shell(
    "cat /var/lib/mesos/agent/slaves/*/frameworks/*/executors/t/runs/latest/std*",
  );
  return `${sandbox}\n${output}`;
}

const refuses = (text: string) => async (changes: FlagValues) => {
  expect(await startAgent(changes).ended).toMatchObject({ code: 1, output: expect.stringContaining(text) });
};

const comes =
  (text: string, command = "true") =>
  async (changes: FlagValues) => {
    startAgent(changes);
    await registered();
    expect(await runTask(command)).toContain(text);
  };

/** A registry on the agent's machine: it has the images of a folder and one OCI image, and gives what is called slow to nobody. */
const REGISTRY = `
const fs = require("fs");
const { serveRegistry } = require("${path.join(__dirname, "../../../../simulation/mesos/registry/registry-server")}");
const [cert, key] = ["crt", "key"].map((end) => fs.readFileSync("/etc/test/registry." + end));
require("https").createServer({ cert, key }, (request, response) => {
  if (request.url.endsWith("/slow")) return;
  if (request.url.startsWith("/v2/own/")) return serveRegistry(process.argv[1], request, response);
  const isOci = request.url.includes("/oci/");
  const type = isOci ? "application/vnd.oci.image.index.v1+json" : "application/vnd.docker.distribution.manifest.v2+json";
  response.writeHead(request.url.includes("/missing/") ? 404 : 200, { "Content-Type": type }).end();
}).listen(443, () => console.log("serves"));`;

const OWN_IMAGE = "registry.test/own/app:1";

async function startRegistry(): Promise<void> {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "registry-"));
  const { cert, key } = makeCertificate(["registry.test"], directory);
  fs.rmSync(directory, { recursive: true });
  await agent.write("/etc/test/registry.crt", cert);
  await agent.write("/etc/test/registry.key", key);
  await agent.shell("echo 127.0.0.1 registry.test >>/etc/hosts");
  const registries = path.join(images.directory, "registries");
  fs.mkdirSync(registries);
  await addImageArchive(await ownImage(images.directory), registries, OWN_IMAGE);
  const script = [
    "--require",
    require.resolve("tsx/cjs"),
    "-e",
    REGISTRY,
    path.join(registries, "registry.test"),
  ];
  await agent.start("node", script).says("serves");
}

/** Images are removed at once, as no disk is as empty as that. */
const IMAGE_GC = {
  image_disk_headroom: 1,
  image_disk_watch_interval: { nanoseconds: 100_000_000 },
  excluded_images: ["registry.test/redis:1"],
};

/** The images an agent has when two tasks, each with another one, are over, and the disk was looked at again. */
async function imagesAfterTasks(changes: FlagValues): Promise<string> {
  startAgent(changes);
  await registered();
  for (const image of ["mongo", "registry.test/redis:1"]) {
    expect(await runTask("true", null, image)).toContain("TASK_FINISHED");
  }
  return agent.shell("sleep 1; ls /var/lib/mesos/store/docker/images");
}

/** Flags that say what is so without them too, and what is different when they say something else. */
const OTHERWISE: Readonly<Record<string, () => Promise<void>>> = {
  port: async () => {
    startAgent({ port: "5052" });
    await registered();
    expect((await get(agent, `${agent.address}:5051/health`)).status).toBe(0);
    expect((await get(agent, `${agent.address}:5052/health`)).status).toBe(200);
  },
  containerizers: () =>
    comes("None of the enabled containerizers (docker) could create a container")({
      containerizers: "docker",
    }),
  launcher: () =>
    refuses("The 'filesystem/linux' isolator requires the 'linux' launcher")({ launcher: "posix" }),
  executor_registration_timeout: async () => {
    startAgent({ executor_registration_timeout: "1secs" });
    await registered();
    const said = await runTask("true", null, "registry.test/mongo:slow");
    expect(said).toContain("TASK_FAILED");
    expect(said).toContain("Executor did not register within 1secs");
  },
};

/** Every other flag of ours, and what is different without it. */
const WITHOUT: Readonly<Record<string, (changes: FlagValues) => Promise<void>>> = {
  master: refuses("Missing required option `--master`"),
  work_dir: refuses("Flag 'work_dir' is required, but it was not provided"),
  http_credentials: refuses("No credentials provided for the default 'basic' HTTP authenticator"),
  network_cni_config_dir: refuses(
    "Both `--network_cni_plugins_dir` and `--network_cni_config_dir` must be specified",
  ),
  network_cni_plugins_dir: refuses(
    "Both `--network_cni_plugins_dir` and `--network_cni_config_dir` must be specified",
  ),
  isolation: refuses("The 'filesystem/linux' isolator must be enabled for container image support"),
  launcher_dir: async (changes) => {
    startAgent(changes);
    await registered();
    expect(await runTask("true")).not.toContain("started by a program of ours");
  },
  image_gc_config: async (changes) => {
    expect(await imagesAfterTasks(changes)).toBe("mongo\nregistry.test%2Fredis%3A1");
  },
  "no-systemd_enable_support": async (changes) => {
    await agent.shell("mount -t cgroup2 none /sys/fs/cgroup");
    try {
      await refuses("Failed to initialize systemd: Failed to locate systemd cgroups hierarchy")(changes);
    } finally {
      await agent.shell("umount /sys/fs/cgroup");
    }
  },
  // only the master says so
  credential: async (changes) => {
    startAgent(changes);
    await leader.says("it is not authenticated");
  },
  bounding_capabilities: async (changes) => {
    startAgent(changes);
    await registered();
    expect(await runTask(BOUND, null)).toContain("not bounded");
  },
  acls: async (changes) => {
    startAgent(changes);
    await registered();
    expect(await runTask("true", null, "mongo", {})).toContain("TASK_FINISHED");
  },
  authenticate_http_readonly: async (changes) => {
    startAgent(changes);
    await registered();
    expect((await get(agent, `${agent.address}:5051/state`)).status).toBe(200);
  },
  authenticate_http_readwrite: async (changes) => {
    startAgent(changes);
    await registered();
    const { body } = await get(agent, `${agent.address}:5051/flags`, "operator");
    expect(JSON.parse(body)).not.toHaveProperty("flags.authenticate_http_readwrite");
  },
  ip: async (changes) => {
    await startAgent(changes).says("Starting Mesos agent on 127.0.0.1:5051");
    expect((await get(master, `${agent.address}:5051/health`)).status).toBe(0);
  },
  hostname: async (changes) => {
    startAgent({ ...changes, hostname: "elsewhere" });
    expect(await registered()).toMatchObject({ hostname: "elsewhere" });
  },
  resources: async (changes) => {
    startAgent(changes);
    expect(await registered()).not.toHaveProperty("resources.cpus", 2);
  },
  attributes: async (changes) => {
    startAgent(changes);
    expect(await registered()).toMatchObject({ attributes: {} });
  },
  image_providers: comes("Unsupported container image type: DOCKER"),
  docker_store_dir: async (changes) => {
    startAgent(changes);
    await registered();
    await runTask("true");
    expect(await agent.shell("ls -d /tmp/mesos/store/docker; rm -r /tmp/mesos")).toBe(
      "/tmp/mesos/store/docker",
    );
  },
  external_log_file: async (changes) => {
    startAgent(changes);
    await registered();
    expect((await asOperator("/files/download?path=/slave/log")).status).toBe(404);
  },
  network_cni_root_dir_persist: async (changes) => {
    startAgent(changes);
    await registered();
    expect(await agent.shell("ls /run/mesos")).toBe("isolators");
  },
};

const asOperator = (path: string) => get(agent, `${agent.address}:5051${path}`, "operator");

/** What rules let somebody do on an agent, by the action. */
const ALLOWED: Readonly<Record<string, () => Promise<boolean>>> = {
  view_flags: async () => (await asOperator("/flags")).status === 200,
  get_endpoints: async () => (await asOperator("/monitor/statistics")).status === 200,
  view_executors: async () => {
    const over = runTask("sleep 3", null);
    let frameworks: { executors: object[] }[] = [];
    await comesTrue(
      async () => {
        const { body } = await asOperator("/state");
        ({ frameworks } = JSON.parse(body) as { frameworks: typeof frameworks });
        return frameworks.length === 1;
      },
      () => "the framework of the task",
    );
    await over;
    return frameworks[0]?.executors.length === 1;
  },
  // of the task before
  access_sandboxes: async () => {
    const framework = await agent.shell("ls /var/lib/mesos/agent/slaves/*/frameworks | tail -n 1");
    const file = `/frameworks/${framework}/executors/t/runs/latest/stdout`;
    return (await asOperator(`/files/read?path=${file}&offset=-1`)).status === 200;
  },
};

/** What can be done, by the action, with these rules. */
async function canBeDone(acls: object): Promise<Readonly<Record<string, boolean>>> {
  await agent.write("/etc/test/other-acls.json", JSON.stringify(acls));
  startAgent({ acls: "file:///etc/test/other-acls.json" });
  await registered();
  const done: Record<string, boolean> = {};
  for (const [action, can] of Object.entries(ALLOWED)) done[action] = await can();
  return done;
}

describe("mesos-agent", () => {
  beforeAll(async () => {
    lab = await TestLab.open(programsFolder());
    [master, agent] = await Promise.all([lab.boot(), lab.boot()]);
    for (const machine of [master, agent]) await writeSecrets(machine, [master]);
    await installNetwork(agent);
    await startRegistry();
    const { address } = master;
    const credentials = "file:///etc/test/credentials.json";
    const flags = { ip: address, work_dir: "/var/lib/mesos/master", credentials, authenticate_agents: true };
    leader = master.start("mesos-master", commandLine(flags as FlagValues));
    await leader.says("Starting Mesos master");
  });
  beforeEach(async () => {
    await writeNetwork(agent);
    const programs = "/usr/libexec/mesos-stand-in/bin";
    await agent.shell(`mkdir -p /etc/test/programs && ln -sf ${programs}/mesos-executor /etc/test/programs/`);
    const start = `echo started by a program of ours; exec ${programs}/mesos-containerizer "$@"`;
    await agent.write("/etc/test/programs/mesos-containerizer", `#!/bin/bash\n${start}\n`);
    await agent.shell("chmod +x /etc/test/programs/mesos-containerizer");
    await agent.write("/etc/test/image-gc.json", JSON.stringify(IMAGE_GC));
  });
  afterEach(async () => {
    await Promise.all(started.splice(0).map((program) => program.stop()));
    await agent.shell("rm -rf /var/lib/mesos /run/mesos /etc/test/cni");
  });
  afterAll(async () => {
    await lab.close();
    images.remove();
  });

  it("puts a container on the network, as long as all flags are there", async () => {
    startAgent({});
    expect(await registered()).toMatchObject({
      hostname: agent.address,
      attributes: { zone: "a", instance_type: "t3.large" },
      resources: { cpus: 2, mem: 2048, ports: "[80-80, 31000-32000]" },
    });
    const said = await runTask(
      "cat /etc/hosts /etc/resolv.conf; hostname; grep NoNewPrivs /proc/self/status; echo $$",
    );
    expect(said).toContain(
      "10.33.0.9 task-host\nsearch mesos-executeinstance.weave.local\nnameserver 10.77.0.12\ntask-host",
    );
    expect(said).toContain("NoNewPrivs:\t1");
    expect(await runTask(BOUND, null)).toMatch(/^bounded$/m);
    expect(said).toContain("started by a program of ours");
    expect(said).toContain("TASK_FINISHED");
    await comesTrue(
      async () =>
        (await agent.shell("ls /var/lib/mesos/agent/isolators/network/cni; ls /run | grep mesos")) === "",
      () => "nothing of the container",
    );
    expect(await agent.shell("cat /run/plugin.log")).toBe("ADD eth0\nDEL eth0");
    expect((await get(agent, `${agent.address}:5051/state`)).status).toBe(401);
  });

  it.each(Object.entries(WITHOUT))("behaves differently without --%s", (name, outcome) =>
    outcome({ [name]: undefined }),
  );

  it.each(Object.entries(OTHERWISE))("behaves differently with another value of --%s", (_, outcome) =>
    outcome(),
  );

  it("runs no task of a framework that is not the launcher's, whatever its master says", async () => {
    startAgent({});
    await registered();
    const said = await runTask("true", null, "mongo", {});
    expect(said).toContain("is not authorized to launch task t");
    expect(said).toContain("TASK_ERROR");
  });

  it.each([true, false])("gives the operator access only with the ACLs: %s", async (has) => {
    const actions = Object.keys(ALLOWED);
    const without = Object.fromEntries(actions.map((action) => [action, []]));
    const done = await canBeDone(has ? ACLS : { ...ACLS, ...without });
    expect(done).toEqual(Object.fromEntries(actions.map((action) => [action, has])));
  });

  it.each([
    [
      "registry.test/missing/app:1",
      "Unexpected HTTP response '404 Not Found' when trying to get the manifest",
    ],
    ["registry.test/oci/app:1", "Unsupported manifest MIME type: application/vnd.oci.image.index.v1+json"],
  ])("refuses %s, as without our curl", async (image, reason) => {
    startAgent({});
    await registered();
    expect(await runTask("true", null, image)).toContain(reason);
  });

  it("runs an image of one's own as Docker does, with our programs", async () => {
    await agent.shell(`
      cp --recursive ${path.join(__dirname, "../../../../machines/rootfs/agent/opt/cdktf-mesos")} /opt/
      mkdir /opt/cdktf-mesos-node && ln -s "$(command -v node)" /opt/cdktf-mesos-node/node
      mkdir /run/programs && cd /run/programs
      ln -s /usr/libexec/mesos-stand-in/bin real
      ln -s real/* . && ln -sf /opt/cdktf-mesos/images/bin/mesos-containerizer .`);
    for (const name of ["registry", "start"])
      await agent.write(`/opt/cdktf-mesos/lib/${name}.js`, programText(name));
    const rights = JSON.stringify({ capabilities: ["CHOWN", "NET_BIND_SERVICE"] });
    startAgent(
      { launcher_dir: "/run/programs", bounding_capabilities: rights },
      { PATH: `/opt/cdktf-mesos/images/bin:${process.env.PATH}` },
    );
    await registered();
    const environment = { variables: [{ name: START_VARIABLE, value: "{}" }] };
    const said = await runTask({ shell: false, user: "root", environment }, null, OWN_IMAGE);
    expect(said).toContain(OWN_IMAGE_SAYS);
    expect(said).toContain("TASK_FINISHED");
  });

  it("removes images that no task uses, and keeps the excluded ones", async () => {
    expect(await imagesAfterTasks({})).toBe("registry.test%2Fredis%3A1");
  });

  it.each([
    ["image_disk_headroom", { image_disk_headroom: 0 }, "mongo\nregistry.test%2Fredis%3A1"],
    [
      "image_disk_watch_interval",
      { image_disk_watch_interval: { nanoseconds: 3_600_000_000_000 } },
      "mongo\nregistry.test%2Fredis%3A1",
    ],
    ["excluded_images", { excluded_images: [] }, ""],
  ])("keeps other images with another value of %s", async (_, change, images) => {
    await agent.write("/etc/test/image-gc.json", JSON.stringify({ ...IMAGE_GC, ...change }));
    expect(await imagesAfterTasks({})).toBe(images);
  });

  it("has each flag of our unit in one of the tables above", () => {
    expect([...Object.keys(WITHOUT), ...Object.keys(OTHERWISE)].sort()).toEqual(unitFlags("agent"));
    expect(unitFlags("agent")).toHaveLength(26);
    expect(Object.keys(agentFlags(agent, [master])).sort()).toEqual(unitFlags("agent"));
  });

  it.each([
    ["docker/runtime", refuses("Please add 'docker/runtime' to '--isolation' flags")],
    [
      "filesystem/linux",
      refuses("The 'filesystem/linux' isolator must be enabled for container image support"),
    ],
    ["linux/capabilities", comes("not bounded", BOUND)],
    ["linux/nnp", comes("NoNewPrivs:\t0", "grep NoNewPrivs /proc/self/status")],
    [
      "namespaces/pid",
      comes("sees mesos-agent", "pgrep --full mesos-agent >/dev/null && echo sees mesos-agent"),
    ],
  ])("behaves differently without the isolator %s", (name, outcome) => {
    const isolation = String(agentFlags(agent, [master]).isolation).split(",");
    return outcome({ isolation: isolation.filter((isolator) => isolator !== name).join(",") });
  });

  it.each([
    ["is gone", "rm /etc/test/cni/weave.conf", "Unknown CNI network 'weave'"],
    [
      "is a list",
      `echo '{"name":"weave","plugins":[]}' >/etc/test/cni/weave.conf`,
      "Unknown CNI network 'weave'",
    ],
    [
      "asks for version 0.3.1",
      "sed -i s/0.2.0/0.3.1/ /etc/test/cni/weave.conf",
      "Failed to obtain the IP address for 'task-host'",
    ],
    [
      "names no server",
      `echo '{"name":"weave","type":"test-net","cniVersion":"0.2.0"}' >/etc/test/cni/weave.conf`,
      "nameserver 127.0.0.1",
    ],
    [
      "names another network",
      "sed -i s/weave/other/ /etc/test/cni/weave.conf",
      "Unknown CNI network 'weave'",
    ],
    [
      "names another server",
      "sed -i s/10.77.0.12/192.0.2.9/ /etc/test/cni/weave.conf",
      "nameserver 192.0.2.9",
    ],
    [
      "names another domain",
      "sed -i s/mesos-executeinstance/other/ /etc/test/cni/weave.conf",
      "search other.weave.local",
    ],
    [
      "names another plugin",
      "sed -i s/test-net/false/ /etc/test/cni/weave.conf",
      "Failed to launch container",
    ],
  ])("fails when the network's file %s", async (_, change, text) => {
    await agent.shell(change);
    startAgent({});
    await registered();
    expect(await runTask("cat /etc/resolv.conf")).toContain(text);
  });

  it.each([{ secret: "wrong" }, { principal: "launcher" }])(
    "is refused by the master with %j",
    async (change) => {
      const right = { principal: "agent", secret: SECRETS.agent };
      await agent.write("/etc/test/wrong.json", JSON.stringify({ ...right, ...change }));
      await startAgent({ credential: "file:///etc/test/wrong.json" }).says("refused authentication");
    },
  );

  it.each([{ secret: "wrong" }, { principal: "other" }])(
    "refuses the operator's login if its credentials file has %j",
    async (change) => {
      const right = { principal: "operator", secret: SECRETS.operator };
      await agent.write("/etc/test/wrong.json", JSON.stringify({ credentials: [{ ...right, ...change }] }));
      startAgent({ http_credentials: "file:///etc/test/wrong.json" });
      await registered();
      expect((await get(agent, `${agent.address}:5051/state`, "operator")).status).toBe(401);
    },
  );

  it("refuses to restart under its id with other resources", async () => {
    const first = startAgent({});
    await registered();
    await first.stop();
    await refuses("Incompatible agent info detected")({ resources: "cpus:1;mem:1000" });
  });

  it("may come back with more resources than at its first start if its policy is additive, and not with fewer", async () => {
    const start = (more: string) =>
      startAgent({ resources: `cpus:2;mem:1000${more}` }, { MESOS_RECONFIGURATION_POLICY: "additive" });
    for (const more of [";volume-a:1", ";volume-a:1;volume-b:1", ";volume-a:1"]) {
      const program = start(more);
      const hasIt = ({ active, resources }: { active: boolean; resources?: object }) =>
        active && "volume-b" in (resources ?? {}) === more.includes("volume-b");
      await program.says("Recovered 0 executors");
      await stateBecomes(agent, master, ({ slaves }) => slaves.some(hasIt));
      await comesTrue(
        async () => (await agent.shell("ls /var/lib/mesos/agent/meta/slaves")).includes("latest"),
        () => "its id on its disk",
      );
      await program.stop();
    }
    expect((await start("").ended).output).toContain(
      "Configuration change not permitted under 'additive' policy",
    );
  });

  it("mounts folders of the machine as the real one does, also where that loses data", async () => {
    startAgent({});
    await registered();
    await agent.shell("mkdir -p /etc/test/volume && echo kept >/etc/test/volume/file");
    const run = (script: string, ...volumes: [string, string?, string?][]) =>
      runTask(
        script,
        null,
        "mongo",
        AS_LAUNCHER,
        volumes.map(([container_path, mode, host_path = "/etc/test/volume"]) => ({
          container_path,
          mode,
          host_path,
        })),
      );

    expect(await run("true", ["/data", "RW", "/missing"])).toContain(
      "Path '/missing' in HOST_PATH volume does not exist",
    );
    expect(await run("true", ["/data"])).toContain("Missing required fields: container.volumes[0].mode");
    const script =
      "echo new >>/new/file; touch /var/lib/x || echo read-only; cat /var/lib/file; ls /var/run/behind || echo lost";
    const said = await run(
      `{ ${script}; } 2>/dev/null`,
      ["/new", "RW"],
      ["/var/lib", "RO"],
      ["/var/run/behind", "RW"],
    );
    expect(said).toContain("read-only\nkept\nnew\nlost\n");
    expect(await agent.shell("rmdir /run/behind && echo made on the machine")).toBe("made on the machine");
  });

  it("says why a task is not healthy, and kills it", async () => {
    startAgent({});
    await registered();
    const check = {
      type: "COMMAND",
      command: { shell: true, value: "false" },
      delay_seconds: 0,
      interval_seconds: 0.1,
      grace_period_seconds: 0,
      consecutive_failures: 2,
    };
    await runTask("true", null);
    await master.shell(
      `jq '.health_check = ${JSON.stringify(check)} | .command.value = "sleep 60"' /etc/test/task.json >/etc/test/sick.json`,
    );
    const flags = {
      master: `${master.address}:5050`,
      task: "file:///etc/test/sick.json",
      principal: "launcher",
      secret: "l1",
    };
    const { output } = await master.run("mesos-execute", commandLine(flags));
    expect(output).toMatch(/TASK_KILLED[\s\S]*healthy\?: 0/);
    await comesTrue(
      async () => (await agent.shell("ls /var/lib/mesos/agent/provisioner/containers")) === "",
      () => "no container",
    );
  });
});
