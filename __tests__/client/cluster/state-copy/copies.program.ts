import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { App, LocalBackend, S3Backend, TerraformStack, TerraformVariable } from "cdktf";
import { HostCluster, MesosCluster, MesosTask } from "../../../../lib";
import { localProvisioner } from "../../../../lib/ssh/provisioner";
import { ALL_KEYS_AT } from "../../../../client/cluster/ssh/records";
import { type Purpose, StateCopies } from "../../../../client/cluster/state-copy";
import { provideState } from "../../../../client/cluster/state-copy/current-states";
import { Master } from "../../../../client/cluster/state-copy/master";
import { accessTo, environmentFor, SLEEP_COMMAND, provisionerBundle } from "../provisioners/support";

// Jest's process.env is a copy, which neither children nor homedir get by themselves.
jest.mock("node:os", () => ({ ...jest.requireActual<object>("node:os"), homedir: () => process.env.HOME }));
jest.mock("node:child_process", () => {
  const real = jest.requireActual<typeof import("node:child_process")>("node:child_process");
  const withEnv =
    (start: (file: string, args: string[], options: object) => unknown) =>
    (file: string, args: string[], options: object) =>
      start(file, args, { env: process.env, ...options });
  return { ...real, spawn: withEnv(real.spawn), spawnSync: withEnv(real.spawnSync) };
});

const HOSTS = ["127.0.0.11", "127.0.0.12", "127.0.0.13"] as const;
const [STATES, LOCK] = ["var/lib/cdktf-mesos/states", "run/cdktf-mesos-state.lock"];

const top = fs.mkdtempSync(join(tmpdir(), "state-copy-"));
const environment = process.env;
let root: string;
let printed: string;

const read = (...parts: string[]) => fs.readFileSync(join(root, ...parts), "utf8");

function write(file: string, text = ""): void {
  fs.mkdirSync(dirname(join(root, file)), { recursive: true });
  fs.writeFileSync(join(root, file), text);
}

function stateText(serial: number, id = "a"): string {
  return JSON.stringify({
    lineage: "l",
    serial,
    resources: [{ type: "null_resource", instances: [{ id: id + serial }] }],
  });
}

async function command(
  clone: string,
  purpose: Purpose = "change",
  work?: (copies: StateCopies) => Promise<void>,
): Promise<void> {
  const copies = new StateCopies(join(root, clone), ["shop"], {});
  try {
    await copies.open(purpose);
    await work?.(copies);
    await copies.save();
  } finally {
    await copies.close();
  }
}

function deploy(clone: string, serial: number, meanwhile?: () => void): Promise<void> {
  return command(clone, "change", (copies) =>
    copies.during("mesos", async () => {
      write(`${clone}/mesos.tfstate`, stateText(serial, clone));
      meanwhile?.();
    }),
  );
}

beforeAll(() => {
  const app = new App({ outdir: join(top, "out") });
  const [mesos, shop, far] = [
    new TerraformStack(app, "mesos"),
    new TerraformStack(app, "shop"),
    new TerraformStack(app, "far"),
  ];
  for (const stack of [mesos, shop]) new LocalBackend(stack, { path: `../../../${stack.node.id}.tfstate` });
  new S3Backend(far, { bucket: "b", key: "k" });
  const masters = HOSTS.map((host) => ({ host }));
  const ssh = {
    privateKeyFile: "/no/key",
    port: new TerraformVariable(mesos, "port", { default: 2222 }).numberValue,
  };
  const clusterSecret = new TerraformVariable(mesos, "secret", { default: "" }).stringValue;
  const cluster = new HostCluster(mesos, "Mesos", {
    clusterName: "home",
    masters,
    agents: masters,
    ssh,
    clusterSecret,
  });
  for (const taskName of ["web", "monitoring"])
    new MesosTask(mesos, taskName, { cluster, taskName, image: "a:1" });
  for (const stack of [shop, far]) MesosCluster.fromCluster(stack, "Mesos", cluster);
  app.synth();
});
afterAll(() => fs.rmSync(top, { recursive: true }));

beforeEach(() => {
  root = fs.mkdtempSync(join(top, "case-"));
  process.env = {
    ...environment,
    HOME: root,
    MASTERS: root,
    PATH: `${join(__dirname, "bin")}:${environment.PATH}`,
  };
  printed = "";
  jest.spyOn(process.stderr, "write").mockImplementation((text) => Boolean((printed += String(text))));
  for (const clone of ["a", "b"])
    fs.cpSync(join(top, "out"), join(root, clone, "cdktf.out"), { recursive: true });
  for (const host of HOSTS) {
    for (const file of ["root/any", "run/any", "etc/cdktf-mesos/secrets/joined"]) write(`${host}/${file}`);
    write(`${host}/etc/cdktf-mesos/node.env`, 'CLUSTER_NAME="home"\n');
  }
  write("a/mesos.tfstate", stateText(1));
});
afterEach(() => {
  process.env = environment;
  jest.useRealTimers();
  jest.restoreAllMocks();
});

it("gives a clone the local states and the secret, which only root can read on the masters", async () => {
  const password = createHash("sha256").update("weave:my secret").digest("hex");
  for (const host of HOSTS) write(`${host}/etc/cdktf-mesos/secrets/weave`, `WEAVE_PASSWORD="${password}"\n`);
  write(`${HOSTS[1]}/etc/cdktf-mesos/secrets/cluster`, `0123abcd ${btoa("my secret")}\n`);
  write("a/shop.tfstate", stateText(7));
  await command("a");

  await command("b", "read");

  expect([read("b/mesos.tfstate"), read("b/shop.tfstate")]).toEqual([stateText(1), stateText(7)]);
  expect([read("b/.cluster-secrets/home-0123abcd.fetched"), read("b/.cluster-secrets/.gitignore")]).toEqual([
    "my secret",
    "*\n",
  ]);
  expect(fs.readdirSync(join(root, HOSTS[0], STATES))).toEqual(
    ["mesos.copy", "mesos.version", "shop.copy", "shop.version"].map((name) => `default@${name}`),
  );
  for (const file of [STATES, "etc/cdktf-mesos/secrets/cluster"])
    expect(fs.statSync(join(root, HOSTS[0], file)).mode & 0o77).toBe(0);
  expect(printed).not.toContain("my secret");
  expect(read("b/.cluster-secrets/home-0123abcd.hash")).toBe(
    createHash("sha256").update(password).digest("hex"),
  );
});

it("forgets the hash of the passwords only once all masters are blank", async () => {
  for (const name of ["home", "home-2"]) write(`a/.cluster-secrets/${name}-0123abcd.hash`);
  for (const host of HOSTS) fs.rmSync(join(root, host, "etc"), { recursive: true });
  write(`${HOSTS[0]}/down`);
  await command("a");
  expect(fs.readdirSync(join(root, "a/.cluster-secrets"))).toHaveLength(2);

  fs.rmSync(join(root, HOSTS[0], "down"));
  await command("a");

  expect(fs.readdirSync(join(root, "a/.cluster-secrets"))).toEqual(["home-2-0123abcd.hash"]);
});

describe("the state of a closed preview", () => {
  const copiesOn = (host: string) =>
    fs.readdirSync(join(root, host, STATES)).filter((one) => /shop/.test(one));
  const close = () => command("a", "change", (copies) => copies.forget("shop"));
  const preview = (lineage: string) => stateText(7).replace('"l"', `"${lineage}"`);

  beforeEach(async () => {
    write("a/shop.tfstate", preview("first"));
    await command("a");
    await command("b");
  });

  it("does not come back from another clone, or from a master that was down", async () => {
    write(`${HOSTS[0]}/down`);
    await close();
    fs.rmSync(join(root, HOSTS[0], "down"));

    await command("b");

    expect(HOSTS.flatMap(copiesOn)).toEqual([]);
    expect(fs.readdirSync(join(root, "b")).filter((one) => /shop/.test(one))).toEqual([
      expect.stringMatching(/\.backup$/),
    ]);
    expect(read("b/mesos.tfstate")).toBe(stateText(1));
  });

  it("gives way to that of a new preview of its name", async () => {
    await close();
    write("a/shop.tfstate", preview("second"));
    await command("a");

    await command("b", "plan");

    expect(read("b/shop.tfstate")).toBe(preview("second"));
  });
});

describe("a folder without a state", () => {
  function writeServices(stack: string, ...names: string[]): void {
    const state = JSON.parse(stateText(1)) as { resources: object[] };
    const instances = names.map((index_key) => ({ index_key }));
    state.resources.push({ name: "Mesos_Launcher_Teardown_Services_0123ABCD", instances });
    write(`a/${stack}.tfstate`, JSON.stringify(state));
  }

  it("gets nothing of a project with other services, unless it is forced", async () => {
    writeServices("mesos", "wiki", "monitoring");
    await command("a");

    for (const purpose of ["read", "change"] as const)
      await expect(command("b", purpose)).rejects.toThrow(/remove them: wiki\n.*fromProject/);
    expect(fs.readdirSync(join(root, "b"))).toEqual(["cdktf.out"]);

    process.env.CDKTF_MESOS_FORCE_STATE = "true";
    await command("b");
    expect(read("b/mesos.tfstate")).toContain("wiki");
  });

  it("may remove services, also the last one of a stack", async () => {
    writeServices("mesos", "web", "old");
    writeServices("shop", "cart");
    await command("a");

    await command("b");

    expect(read("b/shop.tfstate")).toContain("cart");
  });
});

describe("the lock", () => {
  const locked = () => HOSTS.filter((host) => fs.existsSync(join(root, host, LOCK)));
  const expire = () => HOSTS.forEach((host) => fs.utimesSync(join(root, host, LOCK), 0, 0));
  let child: ChildProcess | undefined;
  afterEach(() => void child?.kill("SIGKILL"));

  /** Starts a command in the folder a, and waits until its apply has written a state. */
  async function hold(): Promise<ChildProcess> {
    const args = ["-r", require.resolve("tsx/cjs"), join(__dirname, "hold-lock.ts"), stateText(2)];
    const started = spawn(process.execPath, args, { cwd: join(root, "a") });
    child = started;
    await Promise.race([once(started.stdout, "data"), once(started, "exit")]);
    expect([started.exitCode, locked()]).toEqual([null, HOSTS]);
    return started;
  }

  it("is renewed again and again before it expires, but not taken back from another command", async () => {
    jest.useFakeTimers({ doNotFake: ["nextTick", "setImmediate", "queueMicrotask"] });
    const renew = jest.spyOn(Master.prototype, "renew");
    const afterMinute = async () => {
      jest.advanceTimersByTime(60_000);
      await Promise.allSettled(renew.mock.results.map(({ value }) => value as unknown));
      return HOSTS.map((host) => fs.statSync(join(root, host, LOCK)).mtimeMs);
    };

    await command("a", "change", async () => {
      expire();
      expect(await afterMinute()).not.toContain(0);
      expire();
      write(`${HOSTS[0]}/${LOCK}`, "elsewhere-1 ann\n");
      expect(await afterMinute()).not.toContain(0);
    });

    expect([locked(), read(HOSTS[0], LOCK), jest.getTimerCount()]).toEqual([
      [HOSTS[0]],
      "elsewhere-1 ann\n",
      0,
    ]);
  });

  it("is released after Ctrl-C, with the state uploaded", async () => {
    const holder = await hold();
    holder.kill("SIGINT");

    expect([await once(holder, "exit"), locked()]).toEqual([[130, null], []]);
    await command("b");
    expect(read("b/mesos.tfstate")).toBe(stateText(2));
  });

  it("of a killed command stops other folders, even after it has expired, but not its own", async () => {
    const holder = await hold();
    const folder = jest.spyOn(process, "cwd").mockReturnValue(fs.realpathSync(join(root, "a")));
    await expect(command("a")).rejects.toThrow("is locked by");
    folder.mockRestore();
    holder.kill("SIGKILL");
    await once(holder, "exit");
    const left = read(HOSTS[0], LOCK);

    await expect(command("b")).rejects.toThrow("If it was killed, the lock expires in");
    expire();
    await expect(command("b")).rejects.toThrow("is outdated");

    write(`${HOSTS[0]}/${LOCK}`, left);
    jest.spyOn(process, "cwd").mockReturnValue(fs.realpathSync(join(root, "a")));
    await command("a", "read");
    await command("b");
    expect([read("b/mesos.tfstate"), locked()]).toEqual([stateText(2), []]);
  });
});

it("keeps the state of a workspace apart", async () => {
  const file = "cdktf.out/stacks/mesos/terraform.tfstate.d/test/terraform.tfstate";
  write(`a/${file}`, stateText(3));
  process.env.TF_WORKSPACE = "test";
  await command("a");

  await command("b", "plan");

  expect([read("b", file), fs.readdirSync(join(root, "b"))]).toEqual([stateText(3), ["cdktf.out"]]);
});

it("uploads after a failed apply, and fetches the newest copy although a master has missed it", async () => {
  const fail = () => {
    write(`${HOSTS[0]}/down`);
    throw new Error("the apply has failed");
  };
  await expect(deploy("a", 2, fail)).rejects.toThrow("the apply has failed");
  fs.rmSync(join(root, HOSTS[0], "down"));
  write("b/mesos.tfstate", stateText(1));

  await command("b");

  expect(read("b/mesos.tfstate")).toBe(stateText(2));
  expect(read(/b\/mesos\S+backup/.exec(printed)?.[0] ?? "")).toBe(stateText(1));
  expect(fs.readdirSync(join(root, HOSTS[0], STATES))).toEqual([
    "default@mesos.copy",
    "default@mesos.version",
  ]);
});

it("mentions no lock to a command that only reads, and has the state", async () => {
  write(`${HOSTS[0]}/${LOCK}`, "elsewhere-1 ann@laptop (deploy)\n");
  write("a/mesos.tfstate.pending");
  jest.spyOn(process, "cwd").mockReturnValue(join(root, "a"));
  const asked = jest.spyOn(Master.prototype, "change");

  await provideState("mesos", {});

  await expect(asked.mock.results[0]?.value).rejects.toThrow("is locked by");
  expect(printed).toBe("");
});

it("is refused by the lock of another command until that expires, and leaves none of its own", async () => {
  write(`${HOSTS[1]}/${LOCK}`, "elsewhere-1 ann@laptop (deploy)\n");

  await expect(command("a")).rejects.toThrow("the cluster home is locked by ann@laptop (deploy)");
  await command("a", "plan");
  fs.utimesSync(join(root, HOSTS[1], LOCK), 0, 0);
  await command("a");

  expect(HOSTS.filter((host) => fs.existsSync(join(root, host, LOCK)))).toEqual([]);
});

it("lets only the owner of the newest state go on while the masters cannot write, and notices an override", async () => {
  await command("a");
  const fill = () => {
    for (const host of HOSTS)
      for (const kind of ["copy", "outdated"]) write(`${host}/${STATES}/default@mesos.${kind}.new/full`);
  };
  fill();
  await deploy("a", 2);
  await deploy("a", 9);
  expect(printed).toContain("the state of mesos is only in this folder for now");
  await expect(command("b")).rejects.toThrow(/is outdated[^]*--force-state/);

  for (const host of HOSTS)
    fs.rmSync(join(root, host, STATES, "default@mesos.copy.new"), { recursive: true });
  process.env.CDKTF_MESOS_FORCE_STATE = "true";
  await deploy("b", 3);
  delete process.env.CDKTF_MESOS_FORCE_STATE;

  await expect(command("a")).rejects.toThrow("(serial 9) and the masters' copy (serial 3) have both changed");
  expect(read("a/mesos.tfstate")).toBe(stateText(9));
});

describe("a damaged copy", () => {
  const COPY = `${STATES}/default@mesos.copy`;
  const halve = (text: string) => text.slice(0, text.length - 40);
  const damage = (change: (text: string) => string, hosts: readonly string[] = HOSTS, file = COPY) =>
    hosts.forEach((host) => write(`${host}/${file}`, change(read(host, file))));
  const ADVICE = /copy of the state of mesos is damaged[^]*deploy in the folder that has deployed last/;

  it.each<[string, (text: string) => string]>([
    ["that is cut off", halve],
    ["that is cut off in its first line", (text) => text.slice(0, 14)],
    ["that is empty", () => ""],
    ["of other bytes", () => "\0\0x[$y] é\n\0?\n"],
    ["with a wrong digest", (text) => text.replace(/[0-9a-f]\n/, (end) => (end[0] === "0" ? "1\n" : "0\n"))],
  ])("%s stops a new clone with advice, until the good clone has deployed", async (_, change) => {
    await command("a");
    damage(change);

    await expect(command("b")).rejects.toThrow(ADVICE);
    await command("a");
    await command("b");

    expect(read("b/mesos.tfstate")).toBe(stateText(1));
  });

  it("is repaired from another master", async () => {
    await command("a");
    const whole = read(HOSTS[0], COPY);
    damage(halve, HOSTS.slice(0, 2));

    await command("b");

    expect([read("b/mesos.tfstate"), read(HOSTS[0], COPY).split("\n")[1]]).toEqual([
      stateText(1),
      whole.split("\n")[1],
    ]);
  });

  it("is replaced by an older state, of a clone or of a master, only by force", async () => {
    await command("a");
    await command("b");
    write(`${HOSTS[2]}/down`);
    await deploy("a", 2);
    fs.rmSync(join(root, HOSTS[2], "down"));
    damage(() => "", HOSTS.slice(0, 2));

    await expect(command("b")).rejects.toThrow(ADVICE);
    fs.rmSync(join(root, "b/mesos.tfstate"));
    await expect(command("b")).rejects.toThrow(ADVICE);
    process.env.CDKTF_MESOS_FORCE_STATE = "true";
    await command("b");
    delete process.env.CDKTF_MESOS_FORCE_STATE;

    await command("b");
    expect(read("b/mesos.tfstate")).toBe(stateText(1));
  });

  it("of an unknown version, with a damaged mark, is replaced only by force", async () => {
    await command("a");
    for (const host of HOSTS) {
      for (const name of fs.readdirSync(join(root, host, STATES))) write(`${host}/${STATES}/${name}`);
      fs.writeFileSync(join(root, host, STATES, "default@mesos.outdated"), Buffer.from([255, 0, 254]));
    }

    await expect(command("a")).rejects.toThrow(/is damaged[^]*--force-state/);
    process.env.CDKTF_MESOS_FORCE_STATE = "true";
    await deploy("a", 2);
    delete process.env.CDKTF_MESOS_FORCE_STATE;
    await command("b");

    expect(read("b/mesos.tfstate")).toBe(stateText(2, "a"));
  });
});

it("leaves nothing on a blank host, or on one of another cluster", async () => {
  fs.rmSync(join(root, HOSTS[0], "etc"), { recursive: true });
  write(`${HOSTS[1]}/etc/cdktf-mesos/node.env`, 'CLUSTER_NAME="other"\n');

  await deploy("a", 2);

  expect(HOSTS.map((host) => fs.existsSync(join(root, host, "var")))).toEqual([false, false, true]);
  expect(printed).toContain(`${HOSTS[1]} was set up for the cluster other, so it keeps no copy`);
});

it("keeps the state with which a stale clone has recovered lost masters", async () => {
  await command("a");
  await command("b", "read");
  for (const serial of [20, 30, 40]) await deploy("a", serial);
  for (const host of HOSTS) fs.rmSync(join(root, host, STATES), { recursive: true });
  jest.spyOn(Date, "now").mockReturnValue(Date.now() + 60_000);
  await deploy("b", 5);

  await command("a");

  expect(read("a/mesos.tfstate")).toBe(stateText(5, "b"));
  expect(read(`a/mesos.tfstate.${Date.now()}.backup`)).toBe(stateText(40));
});

it("forgets the masters of a stack that no longer uses them", () => {
  const app = new App({ outdir: join(root, "a/cdktf.out") });
  localProvisioner(new TerraformStack(app, "shop"), "report-secret", { file: "" });
  expect(read("a/cdktf.out/stacks/shop/state-copy.json")).toContain("home");

  app.synth();

  expect(fs.readdirSync(join(app.outdir, "stacks/shop"))).not.toContain("state-copy.json");
});

describe("a plain apply", () => {
  const key = join(top, "key");
  const access = accessTo(key, [`${HOSTS[0]}/first`]);
  beforeAll(() => void spawnSync("ssh-keygen", ["-t", "ed25519", "-N", "", "-f", key]));

  /** Begins one with a state of this serial, and returns the refusal, if any. */
  function begin(
    clone: string,
    serial: number,
    step = environmentFor("check-host-keys", { access }),
  ): string {
    write(`${clone}/mesos.tfstate`, stateText(serial));
    write(`${clone}/.mesos.tfstate.lock.info`, JSON.stringify({ ID: clone + serial }));
    const cwd = join(root, clone);
    const settings = {
      stack: "mesos",
      stateFile: join(cwd, "mesos.tfstate"),
      workspaces: cwd,
      clusters: ["home"],
    };
    write(`${clone}/state-copy.json`, JSON.stringify(settings));
    // It counts as just seen.
    write(".cdktf-mesos/known_hosts.d/first", `${ALL_KEYS_AT}${HOSTS[0]}\n`);
    const env = { ...process.env, ...step, NODE_OPTIONS: SLEEP_COMMAND.join(" ") };
    const { stderr } = spawnSync(process.execPath, [provisionerBundle()], { cwd, env, encoding: "utf8" });
    fs.rmSync(join(cwd, ".mesos.tfstate.lock.info"));
    return stderr;
  }

  it("stays refused in a stale folder, although each refusal raises its serial", async () => {
    expect([begin("a", 1), begin("b", 5)]).toEqual(["", ""]);

    expect(begin("a", 5)).toContain("is outdated");
    expect(begin("a", 7)).toContain("mesos.tfstate.refused");
    await expect(command("a")).rejects.toThrow("is outdated");

    fs.rmSync(join(root, "a/mesos.tfstate.refused"));
    expect(begin("a", 9)).toBe("");
  });

  it("is refused with the state of a closed preview", async () => {
    await command("a", "change", (copies) => copies.forget("mesos"));

    expect(begin("b", 1)).toContain("is older than the masters' copy");
  });

  it("does not replace the copy by a state from which it has dropped the cluster", async () => {
    await command("a");
    const claim = environmentFor("claim-masters", { access, cluster: "home", isNew: true });
    expect(begin("a", 1, claim)).toContain("is running already");
    write("a/mesos.tfstate", JSON.stringify({ lineage: "l", serial: 40, resources: [] }));

    await command("a");

    expect(read("a/mesos.tfstate")).toBe(stateText(1));
  });

  it("is not stopped by masters that have an earlier name of the cluster", () => {
    write(`${HOSTS[0]}/etc/cdktf-mesos/node.env`, 'CLUSTER_NAME="earlier"\n');

    expect(
      begin(
        "a",
        1,
        environmentFor("keep-secret", {
          access,
          cluster: "home",
          passwords: { hash: "" },
          secret: "0123abcd eA==",
        }),
      ),
    ).toBe("");
    expect(begin("a", 1, environmentFor("claim-masters", { access, cluster: "home", isNew: false }))).toMatch(
      /^warning: .* was set up for the cluster earlier/,
    );
  });

  it.each([
    ["waits for", "read", /^$/],
    ["is refused by", "change", /is locked by/],
  ] as const)("%s the lock of a command that wants to %s the state", async (_, purpose, refusal) => {
    write("a/mesos.tfstate.pending");
    for (const end of ["unlock", "close"] as const) jest.spyOn(Master.prototype, end).mockImplementation();
    await command("a", purpose);
    // The lock goes during the first pause.
    write("bin/sleep", `#!/bin/sh\n[ "$1" != 1 ] || rm "$MASTERS/${HOSTS[0]}/${LOCK}"\n`);
    fs.chmodSync(join(root, "bin/sleep"), 0o755);
    process.env.PATH = `${join(root, "bin")}:${process.env.PATH}`;

    expect(begin("a", 1)).toMatch(refusal);
    expect(fs.existsSync(join(root, HOSTS[0], LOCK))).toBe(purpose === "change");
  });

  it("leaves no mark on an agent", () => {
    write(`${HOSTS[0]}/etc/cdktf-mesos/node.env`, 'CLUSTER_NAME="home"\nNODE_ROLE="agent"\n');

    expect([begin("a", 1), fs.existsSync(join(root, HOSTS[0], STATES))]).toEqual(["", false]);
  });
});
