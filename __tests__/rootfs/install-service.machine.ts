import { existsSync, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";

import { sha256 } from "../../lib/private/hash";
import { filesWith } from "../terraform/contents";
import { Sandbox } from "./sandbox";
import { Turns } from "./turns";

const [FIRST, SECOND, THIRD] = ["20260101000000", "20260201000000", "20260301000000"];
const ENABLED = "etc/systemd/system/multi-user.target.wants";

describe("install-service", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
    mkdirSync(join(root, "tasks"));
    sandbox.command("systemctl", "");
    sandbox.templateOfUnits();
    sandbox.mesosRuns();
  });

  afterEach(() => sandbox.remove());

  interface Declared {
    readonly version?: string;
    readonly strategy?: string;
    readonly check?: boolean;
  }

  /** A line of an upload: text that a shell or jq could mistake for something else. */
  function definition(
    copy: string,
    { version = "1", strategy = "START_FIRST", check }: Declared = {},
  ): string {
    const text = `${version} a \\ "b" %s $(id) \u0001`;
    const labels = [{ key: "cdktf-mesos:update", value: strategy }];
    const health_check = check === true ? { type: "TCP" } : undefined;
    return JSON.stringify({ name: "web", task_id: { value: copy }, labels: { labels }, text, health_check });
  }

  function install(generation: string, ...lines: string[]) {
    const upload = sandbox.write("upload.json", lines.join("\n"));
    return sandbox.run(join(root, "bin/install-service"), ["web", upload, generation]);
  }

  const files = () => readdirSync(join(root, "tasks")).sort();
  const read = (file: string) => sandbox.read(`launcher/tasks/${file}`);

  /** What systemd was asked for. */
  function asked(): string[] {
    const calls = sandbox
      .calls("systemctl")
      .map((call) => call.filter((word) => !["--quiet", "--no-reload"].includes(word)).join(" "));
    return calls.filter((call) => !call.startsWith("reset-failed"));
  }

  /** Notes what has been asked so far, to see the rest. */
  function since(): () => string[] {
    const before = asked().length;
    return () => asked().slice(before);
  }

  /** Has a task's mesos-execute have said this. */
  const reported = (task: string, state: string, health = "") => {
    sandbox.write(`run/${task}/updates`, `1 ${state}\n`);
    sandbox.write(`run/${task}/health`, `${health}\n`);
  };

  describe("with secrets", () => {
    const LINE = JSON.stringify({
      task_id: { value: "web-1" },
      labels: { labels: [] },
      command: {
        environment: {
          variables: [
            { name: "A", value: "1" },
            { name: "B", type: "SECRET" },
          ],
        },
      },
    });
    const variables = (task: string) => JSON.parse(read(`${task}.json`)).command.environment.variables;

    it("adds what does not make it another definition: a delay of the first health check, and its amendment", async () => {
      const uploaded = JSON.parse(definition("web-1", { check: true }));
      const line = JSON.stringify({ ...uploaded, health_check: { type: "TCP", delay_seconds: 0 } });
      sandbox.write("launcher/tasks/web.amendment", '{"info":{"health_check":{"timeout_seconds":15}}}\n');

      expect(await install(FIRST, line)).toMatchObject({ code: 0 });

      expect(JSON.parse(read(`web-1-${FIRST}.json`)).health_check).toEqual({
        type: "TCP",
        delay_seconds: 2,
        timeout_seconds: 15,
      });
      expect(read("web-1.wanted")).toBe(`web-1-${FIRST} ${sha256(line)} ${FIRST}\n`);
    });

    it("puts their values into the definition, which nobody else may read, and keeps no other copy", async () => {
      sandbox.write("upload.secrets", '{"B":"aHVudGVyMg=="}');

      expect(await install(FIRST, LINE)).toEqual({ code: 0, stdout: "", stderr: "" });

      expect(variables(`web-1-${FIRST}`)).toEqual([
        { name: "A", value: "1" },
        { name: "B", type: "SECRET", secret: { type: "VALUE", value: { data: "aHVudGVyMg==" } } },
        { name: "CDKTF_MESOS_USER", value: "" },
      ]);
      expect(statSync(join(root, `tasks/web-1-${FIRST}.json`)).mode & 0o777).toBe(0o600);
      expect(filesWith(sandbox.directory, "aHVudGVyMg==")).toEqual([join(root, `tasks/web-1-${FIRST}.json`)]);
    });

    it("does not compare them: what is as declared stays as it is", async () => {
      sandbox.write("upload.secrets", '{"B":"b25l"}');
      await install(FIRST, LINE);
      sandbox.write("upload.secrets", '{"B":"dHdv"}');
      await install(SECOND, LINE);

      expect(variables(`web-1-${FIRST}`)[1].secret.value.data).toBe("b25l");
      expect(filesWith(sandbox.directory, "dHdv")).toEqual([]);
    });

    it("fails when one was not brought, and leaves nothing", async () => {
      sandbox.write("upload.secrets", '{"C":"aHVudGVyMg=="}');

      const { code, stderr } = await install(FIRST, LINE);

      expect({ code, stderr }).toEqual({
        code: 5,
        stderr: expect.stringContaining("the deploy uploaded no value for the secret B; deploy again"),
      });
      expect(files()).toEqual([]);
      expect(filesWith(sandbox.directory, "aHVudGVyMg==")).toEqual([]);
    });
  });

  it("writes the definition of a new service, completed, and starts its unit", async () => {
    const line = definition("web-1");
    expect(await install(FIRST, line)).toEqual({ code: 0, stdout: "", stderr: "" });

    const hash = sha256(line);
    const given = JSON.parse(line);
    expect(files()).toEqual([`web-1-${FIRST}.json`, "web-1.wanted"]);
    expect(JSON.parse(read(`web-1-${FIRST}.json`))).toEqual({
      ...given,
      task_id: { value: `web-1-${FIRST}` },
      labels: {
        labels: [
          ...given.labels.labels,
          { key: "cdktf-mesos:user", value: "image" },
          { key: "cdktf-mesos:definition", value: hash },
        ],
      },
      command: { environment: { variables: [{ name: "CDKTF_MESOS_USER", value: "" }] } },
    });
    expect(read("web-1.wanted")).toBe(`web-1-${FIRST} ${hash} ${FIRST}\n`);
    expect(statSync(join(root, `tasks/web-1-${FIRST}.json`)).mode & 0o777).toBe(0o600);
    expect(asked()).toEqual([`enable --now mesos-task@web-1-${FIRST}.service`]);
  });

  it("has a task run as its own user, or else that of its amendment, or else that of the image", async () => {
    const user = () => {
      const { command, labels } = JSON.parse(read(`web-1-${FIRST}.json`));
      return [command.environment.variables, labels.labels.at(-2).value];
    };
    const own = [{ name: "CDKTF_MESOS_USER", value: "app" }];
    const line = JSON.stringify({
      ...JSON.parse(definition("web-1")),
      command: { environment: { variables: own } },
    });
    sandbox.write("launcher/tasks/web.amendment", '{"user":"root"}\n');
    await install(FIRST, line);
    expect(user()).toEqual([own, "app"]);

    rmSync(join(root, `tasks/web-1-${FIRST}.json`));
    await install(FIRST, definition("web-1"));
    expect(user()).toEqual([[{ name: "CDKTF_MESOS_USER", value: "root" }], "root"]);
  });

  describe("of a service that an earlier release started as root", () => {
    const line = definition("web-1");
    const hasUser = (task: string) => read(`${task}.json`).includes('"CDKTF_MESOS_USER"');

    /** A run as Mesos lists it, of the release with users if it has one. */
    const run = (text: string, generation: string, user?: string) => ({
      id: `web-1-${generation}`,
      labels: [
        { key: "cdktf-mesos:definition", value: sha256(text) },
        ...(user === undefined ? [] : [{ key: "cdktf-mesos:user", value: user }]),
      ],
    });

    /** Has the leading master answer with these frameworks, and its only agent, which registered before, with others. */
    function mesosKnows(frameworks: object, ofAgent: object = {}): void {
      const slaves = [{ id: "earlier-S0", pid: "slave(1)@10.0.1.7:5051", reregistered_time: 1 }];
      const state = { leader_info: { id: "leader" }, slaves, recovered_slaves: [], ...frameworks };
      sandbox.write("master.json", JSON.stringify(state));
      sandbox.write("agent.json", JSON.stringify(ofAgent));
      sandbox.command(
        "curl",
        `case "$*" in *10.0.1.7:5051/state) cat '${sandbox.path("agent.json")}' ;; */state) cat '${sandbox.path("master.json")}' ;; *) exit 22 ;; esac`,
      );
    }

    test("asks no agent that has known only this leader", async () => {
      mesosKnows({ leader_info: { id: "earlier" } });

      expect((await install(SECOND, line)).code).toBe(0);
      expect(sandbox.calls("curl").flat()).not.toContain("10.0.1.7:5051/state");
    });

    test.each<[string, object, object]>([
      ["runs", { frameworks: [{ tasks: [run(line, FIRST)] }] }, {}],
      ["has lost its agent", { frameworks: [{ unreachable_tasks: [run(line, FIRST)] }] }, {}],
      ["has crashed or was stopped", { completed_frameworks: [{ completed_tasks: [run(line, FIRST)] }] }, {}],
      [
        "did so before all masters were replaced",
        {},
        { completed_frameworks: [{ completed_executors: [{ completed_tasks: [run(line, FIRST)] }] }] },
      ],
    ])("a master that was replaced keeps that for one that %s", async (_, known, ofAgent) => {
      mesosKnows(known, ofAgent);

      expect(await install(SECOND, line, definition("web-2"))).toEqual({ code: 0, stdout: "", stderr: "" });
      // a further copy is like the first one
      expect(["web-1", "web-2"].map((copy) => hasUser(`${copy}-${SECOND}`))).toEqual([false, false]);

      expect((await install(THIRD, definition("web-1", { version: "2" }))).code).toBe(0);
      expect(hasUser(`web-1-${THIRD}`)).toBe(true);
    });

    it("a master keeps that when the service returns to its definition after a bad update", async () => {
      const bad = definition("web-1", { version: "2" });
      mesosKnows({
        frameworks: [{ tasks: [run(bad, SECOND, "image")] }],
        completed_frameworks: [{ completed_tasks: [run(line, FIRST)] }],
      });
      await install(SECOND, bad);
      expect(hasUser(`web-1-${SECOND}`)).toBe(true);
      await install(THIRD, line);
      expect(hasUser(`web-1-${THIRD}`)).toBe(false);
    });

    it("its last run decides", async () => {
      mesosKnows({
        frameworks: [{ tasks: [run(line, SECOND, "image")] }],
        completed_frameworks: [{ completed_tasks: [run(line, FIRST)] }],
      });
      await install(THIRD, line);

      expect(hasUser(`web-1-${THIRD}`)).toBe(true);
    });

    it("its definition on a master decides, whatever Mesos knows", async () => {
      const old = JSON.stringify({
        ...JSON.parse(line),
        labels: { labels: [{ key: "cdktf-mesos:definition", value: sha256(line) }] },
      });
      sandbox.write(`launcher/tasks/web-1-${FIRST}.json`, old);
      await install(SECOND, line);

      expect(files()).toEqual([`web-1-${FIRST}.json`, "web-1.wanted"]);
      expect(read(`web-1-${FIRST}.json`)).toBe(old);
    });
  });

  it("leaves as it is what is declared the same, whatever the generation, and starts it where it does not run", async () => {
    await install(FIRST, definition("web-1"));
    const before = read(`web-1-${FIRST}.json`);
    sandbox.write(`run/web-1-${FIRST}/rest`, "9999999999 4\n");
    const asked = since();
    expect((await install(SECOND, definition("web-1"))).code).toBe(0);

    expect(files()).toEqual([`web-1-${FIRST}.json`, "web-1.wanted"]);
    expect(read(`web-1-${FIRST}.json`)).toBe(before);
    expect(asked()).toEqual([`enable --now mesos-task@web-1-${FIRST}.service`]);
    expect(existsSync(sandbox.path(`run/web-1-${FIRST}/rest`))).toBe(false);
  });

  describe("when the definition changed", () => {
    const old = `web-1-${FIRST}`;
    const stopped = [
      `disable --now mesos-task@${old}.service`,
      `enable --now mesos-task@web-1-${SECOND}.service`,
    ];
    const started = stopped.slice(1);

    /** Installs the old version, with a unit that starts at a boot. */
    async function installOld(declared: Declared = {}): Promise<void> {
      await install(FIRST, definition("web-1", declared));
      sandbox.write(`${ENABLED}/mesos-task@${old}.service`, "");
      sandbox.mesosRuns({ id: old, hash: sha256(definition("web-1", declared)) });
    }

    test.each<[string, Declared, string, string, string, string[]]>([
      ["runs", {}, "TASK_RUNNING", "", "go", started],
      ["is well", { check: true }, "TASK_RUNNING", "healthy", "go", started],
      ["is sick", { check: true }, "TASK_RUNNING", "sick", "go", stopped],
      ["is not known to be well", { check: true }, "TASK_RUNNING", "", "go", stopped],
      ["does not run", {}, "TASK_FAILED", "", "start", stopped],
      ["stands by", {}, "", "", `standby ${old} runs`, started],
      ["must stop first, when its turn comes", { strategy: "STOP_FIRST" }, "TASK_RUNNING", "", "go", started],
    ])("and the old one %s", async (_, declared, state, health, decision, expected) => {
      await installOld(declared);
      const before = read(`${old}.json`);
      reported(old, state, health);
      sandbox.write(`run/${old}/decision`, `${decision}\n`);
      const asked = since();
      expect((await install(SECOND, definition("web-1", { ...declared, version: "2" }))).code).toBe(0);

      expect(asked()).toEqual(expected);
      const kept = expected === started ? [`${old}.json`] : [];
      expect(files()).toEqual([...kept, `web-1-${SECOND}.json`, "web-1.wanted", "web.previous"]);
      expect(read("web-1.wanted")).toContain(`web-1-${SECOND} `);
      expect(read("web.previous")).toBe(before);
      expect(statSync(join(root, "tasks/web.previous")).mode & 0o777).toBe(0o600);
    });

    it("and the old one was stopped by hand, there is nothing to go back to", async () => {
      await install(FIRST, definition("web-1"));
      sandbox.write(`run/${old}/decision`, `standby ${old} runs without a mesos-execute\n`);
      sandbox.write("launcher/etc/periods", "VIEW_SEC=999\n");
      sandbox.write("run/view", `view ${Math.floor(Date.now() / 1000)} 10.0.0.4 500 0\n`);
      await install(SECOND, definition("web-1", { version: "2" }));

      expect(files()).toEqual([`web-1-${SECOND}.json`, "web-1.wanted"]);
    });

    it("twice without success, only the last deploy can go back, and to the version that served", async () => {
      await installOld();
      const before = read(`${old}.json`);
      await install(SECOND, definition("web-1", { version: "2" }));
      await install(THIRD, definition("web-1", { version: "3" }));
      const previous = async (generation: string) =>
        (await sandbox.run(join(root, "bin/previous-version"), ["web", generation])).stdout;

      expect([await previous(SECOND), await previous(THIRD)]).toEqual(["", before]);
    });

    it("to what still serves, that is wanted again, and what was tried goes", async () => {
      await installOld();
      reported(old, "TASK_RUNNING");
      await install(SECOND, definition("web-1", { version: "2" }));
      reported(`web-1-${SECOND}`, "TASK_FAILED");
      const asked = since();
      expect((await install(THIRD, definition("web-1"))).code).toBe(0);

      expect(asked()).toEqual([
        `disable --now mesos-task@web-1-${SECOND}.service`,
        `enable --now mesos-task@${old}.service`,
      ]);
      expect(files()).toEqual([`${old}.json`, "web-1.wanted", "web.previous"]);
      expect(read("web-1.wanted")).toMatch(new RegExp(`^${old} [0-9a-f]{64} ${THIRD}\n$`));
    });

    test.each([FIRST, "20251231235959"])(
      "but not to a generation that is no newer: %s",
      async (generation) => {
        await install(FIRST, definition("web-1"));
        const asked = since();

        expect(await install(generation, definition("web-1", { version: "2" }))).toMatchObject({
          code: 1,
          stderr:
            `install-service: web: web-1-${FIRST} is installed and as new as web-1-${generation} or newer; ` +
            "correct the clock of the machine that runs Terraform, and deploy again\n",
        });
        expect(files()).toEqual([`web-1-${FIRST}.json`, "web-1.wanted"]);
        expect(asked()).toEqual([]);
      },
    );
  });

  const units = (...tasks: string[]) => tasks.map((task) => `mesos-task@${task}.service`).join(" ");

  it("touches only the copies that come", async () => {
    await install(FIRST, definition("web-1"));
    expect(
      (await install(SECOND, ...["web-1", "web-2", "web-10"].map((copy) => definition(copy)))).code,
    ).toBe(0);

    expect(files().filter((file) => file.endsWith(".json"))).toEqual(
      [`web-1-${FIRST}`, `web-10-${SECOND}`, `web-2-${SECOND}`].map((task) => `${task}.json`),
    );
  });

  it("stops only the copies that go, however well they are", async () => {
    await install(FIRST, ...["web-1", "web-2", "web-3"].map((copy) => definition(copy)));
    for (const copy of ["web-2", "web-3"]) reported(`${copy}-${FIRST}`, "TASK_RUNNING");
    const asked = since();
    expect((await install(SECOND, definition("web-1"))).code).toBe(0);

    expect(asked()).toEqual([
      `disable --now ${units(`web-2-${FIRST}`, `web-3-${FIRST}`)}`,
      `enable --now ${units(`web-1-${FIRST}`)}`,
    ]);
    expect(files()).toEqual([`web-1-${FIRST}.json`, "web-1.wanted"]);
  });

  it("touches no other service, whose name may look like a copy's", async () => {
    const others = [`web-1-1-${FIRST}.json`, "web-1-1.wanted", `web-db-1-${FIRST}.json`, "web-db-1.wanted"];
    for (const other of others) sandbox.write(`launcher/tasks/${other}`, "{}");
    await install(SECOND, definition("web-2"));

    expect(files()).toEqual([...others, `web-2-${SECOND}.json`, "web-2.wanted"].sort());
    expect(asked()).toEqual([`enable --now mesos-task@web-2-${SECOND}.service`]);
  });

  it("leaves nothing of the upload behind", async () => {
    await install(FIRST, definition("web-1"));

    expect(existsSync(sandbox.path("upload.json"))).toBe(false);
    expect(readdirSync(sandbox.path("run"))).toEqual(["web.service.lock"]);
  });

  it("fails when another deploy took the upload, and changes nothing", async () => {
    const upload = sandbox.path("upload.json");

    expect(await sandbox.run(join(root, "bin/install-service"), ["web", upload, FIRST])).toMatchObject({
      code: 1,
      stderr: `install-service: web: ${upload} is gone, another deploy took it; deploy again\n`,
    });
    expect([files(), asked()]).toEqual([[], []]);
  });

  it("waits for another change of the same service", async () => {
    const turns = new Turns(sandbox);
    sandbox.command("systemctl", turns.last());
    const upload = (name: string) => sandbox.write(name, definition("web-1"));
    const script = join(root, "bin/install-service");

    const both = await Promise.all(
      ["a", "b"].map((name) => sandbox.run(script, ["web", upload(name), FIRST])),
    );

    expect(both.map(({ code }) => code)).toEqual([0, 0]);
    expect(turns.taken()).toEqual(["begin", "end", "begin", "end"]);
  });

  it("refuses a copy's name that is none", async () => {
    expect(await install(FIRST, definition("../web"))).toMatchObject({
      code: 1,
      stderr: "install-service: a task's name is a DNS label, got '../web'\n",
    });
    expect([files(), asked()]).toEqual([[], []]);
  });

  it("says how it is used", async () => {
    expect(await sandbox.run(join(root, "bin/install-service"), ["web"])).toMatchObject({
      code: 2,
      stderr: "usage: install-service NAME DEFINITIONS GENERATION\n",
    });
  });
});
