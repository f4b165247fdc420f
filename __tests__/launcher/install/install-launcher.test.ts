import { LINKS, Master, ROOT, UNITS, UPLOAD } from "./master";

const [WEB, DB] = ["web-1-20260201000000", "db-1-20260101000000"];

describe("install-launcher on a new master", () => {
  it("installs the bundle, an entry point for each command, and the unit", async () => {
    const master = new Master();
    const { files } = master;

    expect(await master.installLauncher()).toEqual({
      code: 0,
      stdout: "",
      stderr: "",
    });

    expect(files.list(`${ROOT}/bin`)).toEqual(["api", "fetch-secrets", "status", "stop-service"]);
    expect(master.installed()).toMatchObject({
      [`${ROOT}/bin/status`]: `#!/bin/sh\nexec /usr/bin/node ${ROOT}/launcher.js status "$@"\n`,
      [`${ROOT}/bin/fetch-secrets`]: expect.stringContaining("\nexec /usr/bin/node "),
      [`${ROOT}/launcher.js`]: "new launcher.js",
      [`${ROOT}/etc/master`]: "new etc/master",
      [`${ROOT}/etc/launchers`]: "3\n",
      [`${ROOT}/etc/format`]: "7\n",
    });
    const modes = ["bin/status", "bin/fetch-secrets", "etc/master", "tasks"].map((path) =>
      files.modes.get(`${ROOT}/${path}`),
    );
    expect(modes).toEqual([0o755, 0o755, 0o600, 0o700]);
    expect(files.read(`${UNITS}/mesos-launcher.service`)).toMatch(
      new RegExp(`^ExecStart=/usr/bin/node .*${ROOT}/launcher.js serve$`, "m"),
    );
    expect(master.calls).toEqual([
      expect.stringMatching(/^ln --symbolic .*\.paused$/),
      `sync ${ROOT}/tasks`,
      "systemctl --quiet --no-reload enable mesos-launcher.service",
      `sync ${LINKS}`,
      "systemctl restart mesos-launcher.service",
      `/usr/bin/node ${ROOT}/launcher.js ping`,
      `${ROOT}/bin/amend-services ${UPLOAD}/etc/amendments`,
    ]);
  });

  it("lets an environment on a shared cluster replace only the launcher of another such guest", async () => {
    const master = new Master();
    const install = async (stack: string) => {
      master.files.put(`${UPLOAD}/launcher.js`, `of ${stack}`);
      master.files.put(`${UPLOAD}/etc/owner`, `--owner=1/${stack} nightly\n`);
      // It may stay from an earlier upload.
      if (stack !== "blog") master.files.put(`${UPLOAD}/etc/guest`, `--owner=1/${stack}\n`);
      await master.installLauncher();
      return master.files.read(`${ROOT}/launcher.js`);
    };

    const installed = [];
    for (const stack of ["staging", "pr-1", "blog", "pr-2"]) installed.push(await install(stack));

    expect(installed).toEqual(["of staging", "of pr-1", "of blog", "of blog"]);
    expect(master.calls.at(-1)).toBe(
      `${ROOT}/bin/amend-services ${UPLOAD}/etc/amendments --owner=1/pr-2 nightly`,
    );
  });

  it("names its folder, also for clients of older formats", async () => {
    const master = new Master();
    await master.installLauncher();

    expect(master.files.read(`${UNITS}/mesos-launcher.folder`)).toBe(`${ROOT}\n`);
    const template = master.files.read(`${UNITS}/mesos-task@.service`) ?? "";
    expect([...template.matchAll(/^ExecStart=(\/.*)\/bin\/run-task /gm)].map(([, root]) => root)).toEqual([
      ROOT,
    ]);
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

  it("replaces its empty files, and does not mistake an empty format for another one", async () => {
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

describe("install-launcher on a master that has a launcher", () => {
  function installedIn(root: string, format?: string): Master {
    const master = new Master();
    for (const file of ["bin/run-task", "bin/status", "launcher.js"])
      master.files.put(`${root}/${file}`, "old");
    master.files.put(`${UNITS}/mesos-task@.service`, `ExecStart=${root}/bin/run-task %i\n`);
    if (format !== undefined) master.files.put(`${root}/etc/format`, format);
    return master;
  }

  it.each([
    [ROOT, undefined, "in the project that creates it: npx cdktf-mesos deploy"],
    ["/srv/other/launcher", undefined, "in the project that creates it: npx cdktf-mesos deploy"],
    [ROOT, "8\n", "this master has format 8, so nothing was changed; update cdktf-mesos"],
  ])("changes nothing if that in %s has the format %j", async (root, format, fix) => {
    const master = installedIn(root, format);
    const before = master.installed();

    expect(await master.installLauncher()).toMatchObject({ code: 1, stderr: expect.stringContaining(fix) });
    expect([master.installed(), master.calls]).toEqual([before, []]);
  });

  it("replaces all its programs once the migration has written the format", async () => {
    const master = installedIn(ROOT, "7\n");

    expect(await master.installLauncher()).toMatchObject({ code: 0 });
    expect(Object.values(master.installed())).not.toContain("old");
  });

  it("finishes its own installation, wherever that was interrupted", async () => {
    const whole = new Master();
    await whole.installLauncher();

    for (let steps = 0, isInterrupted = true; isInterrupted; steps++) {
      const master = new Master();
      let left = steps;
      const step = (): undefined => {
        if (left-- <= 0) throw new Error("interrupted");
      };
      const write = master.files.write.bind(master.files);
      master.files.write = (...args) => step() ?? write(...args);
      master.instead = step;
      isInterrupted = (await master.installLauncher()).code !== 0;
      left = Infinity;

      await master.installLauncher();

      expect([steps, master.installed(), master.units]).toEqual([steps, whole.installed(), whole.units]);
    }
  });
});
