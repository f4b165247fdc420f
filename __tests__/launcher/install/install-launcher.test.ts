import { dirname } from "node:path";
import { LINKS, Master, ROOT, UNITS, UPLOAD } from "./master";

const [WEB, OLD_WEB, DB] = ["web-1-20260201000000", "web-1-20260101000000", "db-1-20260101000000"];
const unitOf = (task: string): string => `mesos-task@${task}.service`;

describe("install-launcher on a new master", () => {
  it("installs the bundle, an entry point for each command, and the unit", async () => {
    const master = new Master();
    const { files } = master;

    expect(await master.installLauncher()).toEqual({
      code: 0,
      stdout: "",
      stderr: `install-launcher: installed in ${ROOT}\n`,
    });

    expect(files.list(`${ROOT}/bin`)).toEqual(["fetch-secrets", "fill-volumes", "status", "stop-task"]);
    expect(master.installed()).toMatchObject({
      [`${ROOT}/bin/status`]: `#!/bin/sh\nexec /usr/bin/node ${ROOT}/launcher.js status "$@"\n`,
      [`${ROOT}/bin/fetch-secrets`]: expect.stringContaining("\nexec /usr/bin/node "),
      [`${ROOT}/launcher.js`]: "new launcher.js",
      [`${ROOT}/etc/master`]: "new etc/master",
      [`${ROOT}/etc/launchers`]: "3\n",
    });
    const modes = ["bin/status", "bin/fetch-secrets", "etc/master", "tasks"].map((path) =>
      files.modes.get(`${ROOT}/${path}`),
    );
    expect(modes).toEqual([0o755, 0o755, 0o600, 0o700]);
    expect(files.read(`${UNITS}/mesos-launcher.service`)).toMatch(
      new RegExp(`^ExecStart=/usr/bin/node .*${ROOT}/launcher.js serve$`, "m"),
    );
    expect(master.calls).toEqual([
      "systemctl --quiet --no-reload enable mesos-launcher.service",
      `sync ${LINKS}`,
      "systemctl list-units --plain --no-legend --state=failed mesos-*",
      "systemctl restart mesos-launcher.service",
      `/usr/bin/node ${ROOT}/launcher.js ping`,
      `${ROOT}/bin/amend-services ${UPLOAD}/etc/amendments`,
    ]);
  });

  it("leaves the marks by which earlier commands and scripts find the launcher and its jobs", async () => {
    const master = new Master();
    await master.installLauncher();

    const template = master.files.read(`${UNITS}/mesos-task@.service`) ?? "";
    expect([...template.matchAll(/^ExecStart=(\/.*)\/bin\/run-task /gm)].map(([, root]) => root)).toEqual([
      ROOT,
    ]);
    expect(master.files.exists(`${UNITS}/mesos-jobs.service`)).toBe(true);
  });

  it("has systemd read its units again only if one has changed, and keeps manual stops and settings", async () => {
    const master = new Master();
    await master.installLauncher();
    for (const file of ["etc/periods", `tasks/${WEB}.json`, `tasks/${DB}.json`, "tasks/db.paused"])
      master.files.put(`${ROOT}/${file}`, "");
    const before = master.installed();

    await master.installLauncher();
    expect(master.installed()).toEqual(before);
    expect(master.calls).not.toContain("systemctl daemon-reload");

    master.files.append(`${UPLOAD}/lib/mesos-launcher.service`, "# more\n");
    await master.installLauncher();
    expect(master.calls).toContain("systemctl daemon-reload");
  });

  it("replaces its empty files, and does not mistake an empty unit for an earlier release", async () => {
    const master = new Master();
    await master.installLauncher();
    master.files.put(`${ROOT}/tasks/${WEB}.json`, "{}");
    const before = master.installed();
    for (const path of Object.keys(before).filter((one) => !one.includes("/tasks/")))
      master.files.put(path, "");

    await master.installLauncher();
    expect(master.installed()).toEqual(before);
  });

  it("installs no upload that a loss of power has emptied", async () => {
    const master = new Master();
    master.files.put(`${UPLOAD}/etc/master`, "");

    expect(await master.installLauncher()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("etc/master is empty"),
    });
  });

  it("passes the uploading stack to amend-services", async () => {
    const master = new Master();
    master.files.put(`${UPLOAD}/etc/owner`, "--owner=1/shop backup\n");
    await master.installLauncher();

    expect(master.calls.pop()).toBe(
      `${ROOT}/bin/amend-services ${UPLOAD}/etc/amendments --owner=1/shop backup`,
    );
  });

  it("fails with the end of the log if the process does not answer", async () => {
    const master = new Master();
    master.instead = (call) => {
      if (call.endsWith(" ping")) return { code: 1 };
      return call.startsWith("journalctl") ? { stdout: "SyntaxError\n" } : undefined;
    };

    expect(await master.installLauncher()).toMatchObject({
      code: 1,
      stderr:
        "install-launcher: mesos-launcher.service has not answered within 60s; its log ends with:\nSyntaxError\n",
    });
  });

  it("passes on the messages and the failure of amend-services", async () => {
    const master = new Master();
    master.instead = (call) =>
      call.includes("amend-") ? { code: 1, stderr: "amend-services: no\n" } : undefined;

    expect(await master.installLauncher()).toMatchObject({ code: 1, stderr: "amend-services: no\n" });
  });

  it("touches no file while another installation runs", async () => {
    const master = new Master();
    master.files.locked.add("/run/cdktf-mesos-launcher.lock");

    expect(await master.installLauncher()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("another"),
    });
    expect([master.installed(), master.calls]).toEqual([{}, []]);
  });
});

describe("install-launcher on a master of an earlier release", () => {
  /** `web` is in the middle of an update, and `db` was stopped by hand. */
  function earlier(): Master {
    const master = new Master();
    const { files, units } = master;
    for (const file of ["bin/run-task", "bin/status", "lib/decide.sh", "lib/launcher.sh"])
      files.put(`${ROOT}/${file}`, "old");
    for (const task of [WEB, OLD_WEB, DB]) files.put(`${ROOT}/tasks/${task}.json`, "{}");
    files.put(`/run/cdktf-mesos/${WEB}/definition`, "secret");
    for (const unit of ["mesos-task@", "mesos-jobs", "mesos-routes"])
      files.put(`${UNITS}/${unit}.service`, "old");
    for (const unit of [
      unitOf(OLD_WEB),
      "mesos-jobs.service",
      "mesos-routes.service",
      "mesos-master.service",
    ]) {
      files.put(`${LINKS}/${unit}`, "");
      units.set(unit, "active");
    }
    units.set(unitOf("web-1-20250101000000"), "failed");
    return master;
  }

  it("keeps stopped services stopped and routes published, and leaves nothing of the old launcher", async () => {
    const master = earlier();
    const { files } = master;

    expect(await master.installLauncher()).toMatchObject({ code: 0 });

    expect(files.list(`${ROOT}/tasks`).filter((file) => file.endsWith(".paused"))).toEqual(["db.paused"]);
    expect(files.exists(`${ROOT}/etc/publishes-routes`)).toBe(true);
    expect([...master.units.keys()]).toEqual(["mesos-master.service", "mesos-launcher.service"]);
    expect(files.list(LINKS)).toEqual(["mesos-launcher.service", "mesos-master.service"]);
    expect(files.list(UNITS)).not.toContain("mesos-routes.service");
    expect(files.list("/run/cdktf-mesos")).toEqual([]);
    expect(Object.values(master.installed())).not.toContain("old");
  });

  it("kills the scripts without their traps and their children, while none can submit a task", async () => {
    const master = earlier();
    const { files } = master;
    const seen: unknown[] = [];
    const isLocked = () => files.locked.has("/run/cdktf-mesos/offers.lock");
    master.processes.find = (prefixes) => [{ kill: (signal) => seen.push([prefixes, signal, isLocked()]) }];
    master.instead = (call) => {
      const sparesChildren = (unit: string) =>
        files.read(`${UNITS}/${unit}.service`)?.includes("\nKillMode=process\nKillSignal=SIGKILL\n");
      if (call.endsWith("daemon-reload"))
        seen.push(["reload", ...["mesos-task@", "mesos-jobs"].map(sparesChildren)]);
      if (/ (stop|restart) /.test(call)) seen.push([call, isLocked()]);
      return undefined;
    };

    await master.installLauncher();

    expect(seen).toEqual([
      ["reload", true, true],
      [`systemctl stop ${unitOf(OLD_WEB)} mesos-jobs.service mesos-routes.service`, true],
      [[`${ROOT}/bin/run-`], "SIGKILL", true],
      ["systemctl restart mesos-launcher.service", false],
    ]);
  });

  it("is finished by the next deploy, wherever it was interrupted", async () => {
    const whole = earlier();
    await whole.installLauncher();

    for (let steps = 0, isInterrupted = true; isInterrupted; steps++) {
      const master = earlier();
      let left = steps;
      const step = (): undefined => {
        if (left-- <= 0) throw new Error("interrupted");
      };
      const { files } = master;
      const [write, remove] = [files.write.bind(files), files.remove.bind(files)];
      files.write = (...args) => step() ?? write(...args);
      // MemoryFiles removes a folder before its files, which must not count as steps.
      files.remove = (path) => (files.exists(dirname(path)) ? step() : undefined) ?? remove(path);
      master.instead = step;
      isInterrupted = (await master.installLauncher()).code !== 0;
      left = Infinity;

      await master.installLauncher();

      expect([steps, master.installed(), master.units]).toEqual([steps, whole.installed(), whole.units]);
    }
  });

  it("lets the schedule of a job that a fast clock has declared count from now", async () => {
    const master = earlier();
    const now = master.clock.now();
    const lineAt = (time: number) => `h1 ${time} 1 100 60 UTC Mon 03:00\n`;
    master.files.put(`${ROOT}/jobs/future.job`, lineAt(now + 86400));
    master.files.put(`${ROOT}/jobs/past.job`, lineAt(now - 86400));

    await master.installLauncher();

    expect(["future", "past"].map((job) => master.files.read(`${ROOT}/jobs/${job}.job`))).toEqual(
      [now, now - 86400].map(lineAt),
    );
  });

  describe("that a deploy from an old checkout has installed again", () => {
    /** As `install-launcher` of 0.1.0 and 0.2.0, which enables no unit and leaves the new launcher's alone. */
    async function downgraded(): Promise<Master> {
      const master = earlier();
      await master.installLauncher();
      for (const file of [`${ROOT}/bin/run-task`, `${UNITS}/mesos-task@.service`])
        master.files.put(file, "old");
      return master;
    }
    const paused = ({ files }: Master) =>
      files.list(`${ROOT}/tasks`).filter((file) => file.endsWith(".paused"));

    it("stops no service that runs, and starts none that was stopped", async () => {
      const master = await downgraded();

      expect(await master.installLauncher()).toMatchObject({ code: 0 });

      expect(paused(master)).toEqual(["db.paused"]);
      expect(Object.values(master.installed())).not.toContain("old");
    });

    it("keeps a service running that the old launcher has started", async () => {
      const master = await downgraded();
      master.files.put(`${LINKS}/${unitOf(DB)}`, "");

      await master.installLauncher();

      expect(paused(master)).toEqual([]);
    });

    it("goes by the old units if that checkout has also destroyed the new launcher's folder", async () => {
      const master = await downgraded();
      master.files.remove(`${ROOT}/launcher.js`);
      master.files.put(`${LINKS}/${unitOf(DB)}`, "");

      await master.installLauncher();

      expect(paused(master)).toEqual(["web.paused"]);
    });
  });

  it("has the first health check wait, and changes nothing else in a definition", async () => {
    const master = earlier();
    const text = JSON.stringify({ delay_seconds: 0 });
    const definition = (delay_seconds: number) =>
      JSON.stringify({ text, health_check: { delay_seconds, interval_seconds: 5 } });
    const paths = [WEB, OLD_WEB, DB].map((task) => `${ROOT}/tasks/${task}.json`);
    [0, 0.5, 15].forEach((seconds, index) => master.files.put(paths[index] ?? "", definition(seconds)));

    await master.installLauncher();

    expect(paths.map((path) => master.files.read(path))).toEqual([2, 0.5, 15].map(definition));
  });
});
