import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";

import { makeKeyPair } from "../../simulation/aws/account/key-pair";
import { eventually } from "../rootfs/sandbox";
import { fromConda } from "../support/conda";
import { freePort } from "../support/free-port";

const MODULES = join(__dirname, "../../client/cluster/ssh");

describe("the logins of a command, with a real sshd", () => {
  let [home, sshdPort, logins] = ["", 0, 0];
  let sshd: ChildProcess;
  const [hostKey, key] = [makeKeyPair(""), makeKeyPair("")];
  const open = new Set<Socket>();
  /** Counts the connections on their way to sshd. */
  const relay = createServer((socket) => {
    const onward = connect(sshdPort, "127.0.0.1").on("error", () => socket.destroy());
    logins++;
    open.add(socket);
    socket.on("error", () => undefined).on("close", () => open.delete(socket) && onward.destroy());
    socket.pipe(onward).pipe(socket);
  });
  const port = () => (relay.address() as AddressInfo).port;
  const write = (name: string, content: string) =>
    fs.writeFileSync(join(home, name), content, { mode: 0o600 });
  const record = (name: string, pair = hostKey) =>
    write(`.cdktf-mesos/known_hosts.d/${name}`, `${name} ${pair.public}\n`);
  const viaBastion = () => ({ bastion: { host: "127.0.0.1", port: port(), user: "bastion" } });

  beforeAll(async () => {
    home = fs.mkdtempSync("/tmp/command-logins-");
    fs.mkdirSync(join(home, ".cdktf-mesos/known_hosts.d"), { recursive: true });
    write("host", hostKey.private);
    write("key", key.private);
    write("script", "");
    for (const user of ["machine", "bastion"]) write(`${user}.keys`, key.public);
    sshdPort = await freePort();
    const program = fromConda("openssh", "openssh=10.5p1", "sshd");
    fs.writeFileSync(join(home, "sudo"), '#!/bin/sh\nexec "$@"\n', { mode: 0o755 });
    const args = ["-rm", join(__dirname, "../support/bin/run-sshd"), program, home, `${sshdPort}`];
    const server = spawn("unshare", args, { env: { ...process.env, PATH: `${home}:${process.env.PATH}` } });
    sshd = server;
    await Promise.all([once(server.stderr, "data"), once(relay.listen(0, "127.0.0.1"), "listening")]);
  });
  beforeEach(() => {
    logins = 0;
    for (const name of ["a", "b", `127.0.0.1:${port()}`]) record(name);
    for (const name of ["begun", "done"]) fs.rmSync(join(home, name), { force: true });
  });
  afterAll(() => {
    sshd.kill();
    relay.close();
    fs.rmSync(home, { recursive: true });
  });

  /** Runs code as a command for the machines a and b, and returns its output once no connection or socket is left. */
  async function command(code: string, more = {}): Promise<string> {
    const cluster = {
      user: "machine",
      sshPort: port(),
      privateKeyFile: join(home, "key"),
      masters: ["a"],
      agents: [],
      ...more,
    };
    const program = `
      const ssh = Object.assign({}, ...["run", "stream", "sharing", "ssh-args", "changed-host-key"].map((name) => require("./" + name)));
      const ownLogins = new Map(["a", "b"].map((name) => [name, { host: "127.0.0.1" }]));
      const cluster = { ...${JSON.stringify(cluster)}, instanceIds: new Map(), ownLogins };
      const say = ({ stdout, stderr }) => console.log(stdout.trim() + stderr);
      const note = () => fs.writeFileSync("${home}/list", process.env.CDKTF_MESOS_SSH_LOGINS);
      const until = async (name) => { while (!fs.existsSync("${home}/" + name)) await require("timers/promises").setTimeout(20); };
      const HANG = "touch begun; while [ -e begun ]; do sleep 0.1; done";
      (async () => { ${code} })().catch((error) => console.log(error.message)).then(note);`;
    const options = { cwd: MODULES, env: { ...process.env, HOME: home }, detached: true };
    const child = spawn(process.execPath, ["-r", "tsx/cjs", "-e", program], options);
    const output = await Promise.all([text(child.stdout), text(child.stderr)]);
    const folder = dirname(fs.readFileSync(join(home, "list"), "utf8"));
    await eventually(() => open.size === 0 && !fs.existsSync(folder));
    return output.join("").trim();
  }

  it("are one for each machine and the bastion, in a private folder", async () => {
    const output = await command(
      `say(ssh.onMaster(cluster, "echo 1"));
      (await ssh.onEach(cluster, ["a", "b", "b"], "echo 2")).forEach(say);
      for await (const chunk of ssh.outputOf(ssh.streamOn(cluster, "b", "echo 3"))) process.stdout.write(chunk);
      console.log(fs.statSync(path.dirname(process.env.CDKTF_MESOS_SSH_LOGINS)).mode.toString(8));`,
      viaBastion(),
    );

    expect([output, logins]).toEqual(["1\n2\n2\n2\n3\n40700", 3]);
  });

  it("are one for several scripts", async () => {
    await command(
      `for (const _ of "12") await ssh.outputOf(ssh.startScript(cluster, "a", "${home}/script")).next().catch(() => {})`,
    );

    expect(logins).toBe(1);
  });

  it("are more if sshd allows no further session", async () => {
    const meet = "echo >>begun; until [ $(wc -l <begun) = 11 ]; do sleep 0.2; done; echo ok";
    const output = await command(`(await ssh.onEach(cluster, Array(11).fill("a"), "${meet}")).forEach(say)`);

    expect([output.split("\n"), logins > 1]).toEqual([Array(11).fill("ok"), true]);
  });

  it("end when the command is killed in the middle of a session", async () => {
    await command(
      `ssh.onHost(cluster, "a", HANG); await until("begun"); note(); process.kill(process.pid, "SIGKILL")`,
    );

    expect(logins).toBe(1);
  });

  it.each([false, true])(
    "let Ctrl-C end a session, but no detached one (bastion: %s)",
    async (hasBastion) => {
      const output = await command(
        `process.on("SIGINT", () => {});
      const plain = ssh.onHost(cluster, "a", HANG);
      await until("begun");
      const upload = ssh.onHost(cluster, "a", "touch done; while [ -e done ]; do sleep 0.1; done; echo saved", { detached: true });
      await until("done");
      process.kill(0, "SIGINT");
      console.log((await plain).status);
      fs.rmSync("${home}/done");
      say(await upload);`,
        hasBastion ? viaBastion() : {},
      );

      expect(output).toBe("255\nsaved");
    },
  );

  it.each([
    ["a command", `await ssh.onHost(cluster, "a", "true")`],
    ["a blocking command", `ssh.onMaster(cluster, "true")`],
    ["the script", ""],
  ])("keep a lock behind a bastion at Ctrl-C, if %s has opened them", async (_, first) => {
    write("lock", "echo locked; cat >/dev/null");
    const output = await command(
      `process.on("SIGINT", () => {});
      ${first};
      const lock = ssh.detachedStreamOn(cluster, "a", ssh.scriptLine("${home}/lock", []));
      console.log(await ssh.firstLine(lock));
      process.kill(0, "SIGINT");
      await require("timers/promises").setTimeout(500);
      say(await ssh.onHost(cluster, "a", "echo cleaned"));
      lock.input.end();
      await lock.ended;`,
      viaBastion(),
    );

    expect([output, logins]).toEqual(["locked\ncleaned", 2]);
  });

  it("report a broken connection, repeat no command, and log in again", async () => {
    const output = command(
      `ssh.onMaster(cluster, "true");
      const login = ssh.sshArgs(cluster, "a");
      ssh.explainFailedSsh(login);
      say(await ssh.onHost(cluster, "a", HANG));
      ssh.explainFailedSsh(login);
      say(ssh.onMaster(cluster, "echo back"));`,
    );
    await eventually(() => fs.existsSync(join(home, "begun")));
    for (const socket of open) socket.destroy();

    expect(await output).toMatch(/^Connection closed\nback\n.*the connection to the machine was lost$/);
  });

  it("are new during and after a reboot", async () => {
    await command(`const ask = () => ssh.onHost(cluster, "a", "true");
      await ask(); await ssh.withOwnLogins(ask); await ask(); await ask();`);

    expect(logins).toBe(3);
  });

  it("work if no socket can be created", async () => {
    const output = await command(`ssh.sshArgs(cluster, "a", "open");
      fs.rmSync(path.dirname(process.env.CDKTF_MESOS_SSH_LOGINS), { recursive: true });
      say(ssh.onMaster(cluster, "echo once >>done; cat done"));`);

    expect(output).toBe("once");
  });

  it.each(["machine", "bastion"])("refuse and name a %s with another host key", async (kind) => {
    const name = kind === "machine" ? "a" : `127.0.0.1:${port()}`;
    record(name, key);

    expect(await command(`ssh.onMaster(cluster, "true")`, viaBastion())).toContain(
      `${name} has a different host key`,
    );
  });
});
