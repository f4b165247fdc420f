import { makeKeyPair } from "../../tools/simulation/aws/account/key-pair";
import { readableLine } from "../../tools/cluster-client/ssh/login-shell";
import { BEGINS, inEachLoginShell } from "../support/login-shells";
import { Sandbox, shipped } from "./sandbox";

const SCRIPT = shipped("mesos/ssh/local-scripts/bin/start-service");

const BIN = "/opt/cdktf-mesos/launcher/bin";
const INSTALL =
  `sudo ${BIN}/install-service web "$HOME/.cdktf-mesos/web.json" 20261221120000 --format=7 || exit 1; ` +
  `sudo ${BIN}/is-leading || exit 3`;
const WAIT = `sudo ${BIN}/wait-service web 600`;

const HOSTS = ["10.0.0.4", "10.0.0.5", "10.0.0.6"];

describe("start-service", () => {
  let sandbox: Sandbox;
  let env: Record<string, string>;

  beforeEach(() => {
    sandbox = new Sandbox();
    sandbox.command("sleep", "");
    env = {
      SSH_HOSTS: HOSTS.map((host) => `${host}/i-${host.at(-1)}`).join(" "),
      SSH_USER: "ubuntu",
      SSH_PORT: "22",
      SSH_KEY_FILE: sandbox.write("key", makeKeyPair("").private, 0o600),
      SSH_BASTION: "",
      SSH_BASTION_PORT: "22",
      LAUNCHER_ROOT: "/opt/cdktf-mesos/launcher",
    };
  });
  afterEach(() => sandbox.remove());

  const run = () => sandbox.run(SCRIPT, ["web", "20261221120000", "600"], env);

  /** Host and command of each login. The masters install at the same time, so the order of those logins varies. */
  const logins = () => sandbox.calls("ssh").map((args) => args.slice(-2));
  /** Those that follow the question for the generation. */
  const asked = () => logins().filter(([, command]) => !command?.includes("next-generation"));
  const installs = HOSTS.map((host) => [`ubuntu@${host}`, readableLine(INSTALL)]);

  /** An ssh whose installation ends with a code, by host; every wait succeeds. */
  function installEnds(codes: Record<string, number>, says = ""): void {
    const cases = Object.entries(codes).map(
      ([host, code]) => `*@${host}*install-service*) ${says} ${code === 255 ? ":" : BEGINS}; exit ${code} ;;`,
    );
    sandbox.command(
      "ssh",
      `case "$*" in ${cases.join(" ")} *wait-service*) ${BEGINS}; echo waited >&2 ;; *) ${BEGINS} ;; esac`,
    );
  }

  it("has every master install the definitions, and the one that leads wait", async () => {
    installEnds({ "10.0.0.4": 3, "10.0.0.5": 0, "10.0.0.6": 3 });

    expect(await run()).toEqual({ code: 0, stdout: "", stderr: "waited\n" });
    expect(asked().slice(0, 3)).toEqual(expect.arrayContaining(installs));
    expect(asked().slice(3)).toEqual([["ubuntu@10.0.0.5", readableLine(WAIT)]]);
  });

  it("with --no-start, has every master create the service, and neither updates its application nor waits", async () => {
    Object.assign(env, { DEPLOY_OPTIONS: "--limit=5 --no-start", MESOS_APPLICATION: "shop 1 web=a" });
    installEnds({});

    expect(await run()).toMatchObject({ code: 0 });
    expect(asked().map(([, line]) => line)).toEqual(
      HOSTS.map(() => expect.stringMatching(/install-service web .* --no-start /)),
    );
  });

  it("passes the newest pin of any master to all, with the digest of a pull", async () => {
    env.MESOS_PINS = "my-web=a.pulled.1 web=a.pulled.2";
    const answers =
      "*.4*current-pin*) echo pin 20260101000000 a.ran.3 ;; *.5*current-pin*) echo pin 20260201000000 a.pulled.4 ;;";
    sandbox.command("ssh", `${BEGINS}; case "\${*: -2}" in ${answers} esac`);
    await run();

    expect(
      asked().filter(([, command]) => command?.includes(" --pull=a.pulled.2 --pin=a.pulled.4 --format=7")),
    ).toHaveLength(3);
  });

  it("installs and waits in one session with a single master", async () => {
    env.SSH_HOSTS = "10.0.0.4/i-4";
    installEnds({ "10.0.0.4": 0 });

    expect(await run()).toMatchObject({ code: 0 });
    expect(asked()).toEqual([
      ["ubuntu@10.0.0.4", readableLine(`${INSTALL.split("; ")[0]}; echo installed; ${WAIT}`)],
    ]);
  });

  inEachLoginShell("installs what was uploaded, and waits", async (ssh) => {
    env.SSH_HOSTS = "10.0.0.4/i-4";
    env.LAUNCHER_ROOT = sandbox.path("my launcher");
    for (const script of ["install-service", "wait-service"])
      sandbox.write(`my launcher/bin/${script}`, `#!/bin/sh\necho ${script} "$@" >&2\n`, 0o755);
    sandbox.write("my launcher/bin/next-generation", "#!/bin/sh\n", 0o755);
    sandbox.command("ssh", ssh);
    sandbox.command("sudo", 'exec "$@"');

    expect(await run()).toEqual({
      code: 0,
      stdout: "",
      stderr: `install-service web ${sandbox.path(".cdktf-mesos/web.json")} 20261221120000 --format=7\nwait-service web 600\n`,
    });
  });

  describe("with the commands of a launcher", () => {
    beforeEach(() => {
      Object.assign(env, { LAUNCHER_ROOT: sandbox.path("launcher"), DEPLOY_OPTIONS: "--owner=1/shop" });
      for (const script of [
        "install-service",
        "wait-service",
        "is-leading",
        "previous-version",
        "note-failure",
        "current-pin",
        "next-generation",
      ])
        sandbox.write(`launcher/bin/${script}`, `#!/bin/sh\necho ${script} "$@" >>"$HOME/ran"\n`, 0o755);
      sandbox.command("ssh", 'HOST=${*: -2:1} exec sh -c "${*: -1}"');
      sandbox.command("sudo", 'exec "$@"');
    });

    const ran = (script: string) =>
      sandbox
        .read("ran")
        .split("\n")
        .filter((line) => line.startsWith(script));
    const installed = (rest: string) =>
      HOSTS.map(() => `install-service web ${sandbox.path(".cdktf-mesos/web.json")} ${rest}`);

    it("names the owner, and installs and undoes the largest generation that they propose, whatever this computer's clock says", async () => {
      sandbox.write(
        "launcher/bin/next-generation",
        '#!/bin/sh\necho "2025010100000$((${HOST##*.} % 6))"\n',
        0o755,
      );
      sandbox.write("launcher/bin/wait-service", "#!/bin/sh\nexit 1\n", 0o755);

      expect(await run()).toMatchObject({ code: 1, stderr: "" });
      expect(ran("install-service")).toEqual(installed("20250101000005 --owner=1/shop --format=7"));
      expect(ran("previous-version")[0]).toBe("previous-version web 20250101000005");
      expect(ran("note-failure")).toEqual(HOSTS.map(() => "note-failure web 20250101000005"));
    });

    it.each([
      [0, []],
      [1, HOSTS.map(() => "note-failure migrate")],
    ])("deploy-job notes only a failed run on all masters (exit code %d)", async (code, noted) => {
      sandbox.write("launcher/bin/ask-run", "#!/bin/sh\necho 20261221120000\n", 0o755);
      sandbox.write("launcher/bin/wait-run", `#!/bin/sh\nexit ${code}\n`, 0o755);
      const script = shipped("mesos/ssh/local-scripts/bin/deploy-job");

      expect(await sandbox.run(script, ["run", "migrate"], env)).toMatchObject({ code, stderr: "" });
      expect(ran("note-failure")).toEqual(noted);
    });

    it("waits for a repeated update that it starts after, and says what runs after a failure", async () => {
      Object.assign(env, {
        MESOS_APPLICATION: "shop today web=1 api=2",
        MESOS_AWAITED: "api",
        SSH_TIMEOUT_SEC: "0",
      });
      const scripts = {
        "begin-update": "echo repeated api 60; echo repeated worker 70",
        "fail-update": "echo returns worker 70; echo stays db it writes",
        "wait-service": '[ "$1" != web ]',
      };
      for (const [name, text] of Object.entries(scripts))
        sandbox.write(`launcher/bin/${name}`, `#!/bin/sh\necho ${name} "$@" >>"$HOME/ran"\n${text}\n`, 0o755);
      const { code, stderr } = await run();

      expect(code).toBe(1);
      expect([...new Set(ran("").filter((line) => /^(begin|fail|wait)-/.test(line)))]).toEqual([
        "begin-update web shop today web=1 api=2 --format=7",
        "wait-service api 60",
        "wait-service web 600",
        "fail-update web shop today",
        "wait-service worker 70",
      ]);
      expect(stderr).toContain(
        "web: it has no version to roll back to, so a replica that fails stays down\n" +
          "web: worker runs its previous version again, until the next deploy\n" +
          "web: db keeps its new version, because it writes\nweb: fix the new version",
      );
    });

    it("takes the time of the plan if no master proposes a generation", async () => {
      expect(await run()).toMatchObject({ code: 0, stderr: "" });
      expect(ran("install-service")).toEqual(installed("20261221120000 --owner=1/shop --format=7"));
    });
  });

  describe("with definitions to upload", () => {
    const DEFINITIONS = '{"name":"web","a":"$HOME \\n \'"}\n{"name":"web"}';

    /** An ssh that runs uploads in a home directory for each host, after a test of its arguments. */
    function uploadsHere(before = ":"): void {
      Object.assign(env, { DEFINITIONS, SSH_TIMEOUT_SEC: "600" });
      sandbox.command(
        "ssh",
        `${before}; [[ $* == *"cat >"* ]] || { ${BEGINS}; exit; }
        mkdir -p "$HOME/\${*: -2:1}"; cd "$HOME/\${*: -2:1}"; exec sh -c "\${*: -1}"`,
      );
    }

    it("sends them to every master as they are, before any installs them", async () => {
      uploadsHere();

      expect(await run()).toEqual({ code: 0, stdout: "", stderr: "" });
      expect(HOSTS.map((host) => sandbox.read(`ubuntu@${host}/.cdktf-mesos/web.json`))).toEqual(
        HOSTS.map(() => DEFINITIONS),
      );
      expect(asked().slice(3, 6)).toEqual(expect.arrayContaining(installs));
    });

    it("keeps them apart from those of other stacks", async () => {
      uploadsHere();
      env.UPLOAD_SUFFIX = ".own";
      await run();

      expect(sandbox.read("ubuntu@10.0.0.5/.cdktf-mesos/web.own.json")).toBe(DEFINITIONS);
      expect(JSON.stringify(asked())).toContain("$HOME/.cdktf-mesos/web.own.json");
    });

    it("changes nothing if one master cannot be reached", async () => {
      uploadsHere('[[ $* != *@10.0.0.5* ]] || { echo "No route to host" >>"$4"; exit 255; }');
      env.SSH_TIMEOUT_SEC = "0";

      expect(await run()).toEqual({
        code: 1,
        stdout: "",
        stderr: "i-5 could not be reached at 10.0.0.5: No route to host\n",
      });
      expect(asked().join()).not.toContain("install-service");
    });

    it("waits for a master that is rebooting, and says so once", async () => {
      const tries = sandbox.path("tries");
      uploadsHere(
        `[[ $* != *@10.0.0.5* ]] || { echo >>${tries}; (($(wc -l <${tries}) > 3)); } || { echo "Connection refused" >>"$4"; exit 255; }`,
      );

      expect(await run()).toEqual({
        code: 0,
        stdout: "",
        stderr: "i-5 could not be reached at 10.0.0.5: Connection refused\n",
      });
      expect(sandbox.read("ubuntu@10.0.0.5/.cdktf-mesos/web.json")).toBe(DEFINITIONS);
    });
  });

  it("has the first one wait while none leads", async () => {
    installEnds({ "10.0.0.4": 3, "10.0.0.5": 3, "10.0.0.6": 3 });

    expect(await run()).toMatchObject({ code: 0 });
    expect(asked().slice(3)).toEqual([["ubuntu@10.0.0.4", readableLine(WAIT)]]);
  });

  it("waits for nothing if one master could not install them", async () => {
    installEnds({ "10.0.0.4": 0, "10.0.0.5": 3, "10.0.0.6": 1 });

    expect(await run()).toEqual({ code: 1, stdout: "", stderr: "" });
    expect(asked()).toHaveLength(3);
  });

  it("waits for a master whose firewall refuses some connections", async () => {
    const refuses = `(( $(wc -l <"$0.calls") > 1 )) || { echo "Connection refused" >>"$4"; exit 255; }`;
    env.SSH_HOSTS = "10.0.0.4/i-4";
    sandbox.command("ssh", `${refuses.replace("$0.calls", sandbox.path("ssh.calls"))}; ${BEGINS}`);

    expect(await run()).toEqual({
      code: 0,
      stdout: "",
      stderr:
        "i-4 refuses connections at 10.0.0.4; trying again for 4 minutes, as its firewall may limit them\n",
    });
    expect(sandbox.calls("sleep")).toEqual([[expect.stringMatching(/^(3[1-9]|[45]\d|60)$/)]]);
  });

  it("names a master that could not be reached, and why", async () => {
    installEnds({ "10.0.0.4": 0, "10.0.0.5": 255 }, 'echo "No route to host" >>"$4";');

    expect(await run()).toEqual({
      code: 1,
      stdout: "",
      stderr: "i-5 could not be reached at 10.0.0.5: No route to host\n",
    });
  });

  it("sends nothing to a master with another host key", async () => {
    const refused = "Host key for i-4 has changed and you have requested strict checking.";
    installEnds({ "10.0.0.4": 255 }, `printf '%s\\n' '${refused}' 'Host key verification failed.' >>"$4";`);

    const { code, stderr } = await run();

    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/^i-4 has a different host key than the recorded one/),
    ]);
  });

  it("fails if the wait fails", async () => {
    const ends = 'case "$*" in *wait-service*) echo "web: is TASK_FAILED" >&2; exit 1 ;; esac';
    sandbox.command("ssh", `${BEGINS}; ${ends}`);

    expect(await run()).toEqual({ code: 1, stdout: "", stderr: "web: is TASK_FAILED\n" });
  });

  it("waits on the next master if one reboots, and then gives all the version that one of them has kept", async () => {
    const once = (name: string) =>
      `[[ -e ${sandbox.path(name)} ]] || { : >${sandbox.path(name)}; echo gone >>"$4"; exit 255; }`;
    sandbox.command(
      "ssh",
      `case "$*" in *wait-service*) ${once("waited")} ;; *@10.0.0.4*roll-back*) ${once("asked")} ;; esac
      ${BEGINS}
      case "$*" in
        *@10.0.0.[56]*install-service*) exit 3 ;;
        *wait-service*) [[ -e ${sandbox.path("given")} ]] ;;
        *@10.0.0.5*previous-version*) printf 'secret 1\\nsecret 2\\n' ;;
        *roll-back*) cat >>${sandbox.path("given")} ;;
      esac`,
    );

    expect(await run()).toEqual({
      code: 1,
      stdout: "",
      stderr:
        "i-4 could not be reached at 10.0.0.4: gone\ntrying again in 10 s, as a master may be rebooting\n" +
        "web: the update has failed; going back to the previous version\n" +
        "i-4 could not be reached at 10.0.0.4: gone\ntrying again in 10 s, as a master may be rebooting\n" +
        "web: the previous version runs on all replicas again, until the next deploy; see above why the new one has failed\n",
    });
    expect(sandbox.read("given")).toBe("secret 1\nsecret 2\n".repeat(3));
    expect(asked().join()).not.toContain("secret");
  });

  it("prints its usage", async () => {
    expect(await sandbox.run(SCRIPT, ["web"], env)).toEqual({
      code: 2,
      stdout: "",
      stderr: "usage: start-service NAME GENERATION TIMEOUT_SEC\n",
    });
  });
});
