import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { macosPath } from "../../development/macos/macos-path";
import { describeTerraform } from "../support/terraform";
import { KeptProject, writeHostsProject } from "../simulation/kept-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { boxImage } from "./containers/box-image";
import { describeBinds } from "./containers/describe-binds";
import { describeContainers } from "./containers/describe-containers";
import { describeUploads } from "./containers/describe-uploads";
import { describePlans } from "./describe-plans";

const NOTHING_LEFT = "nothing is left: no process, no listener, no mount, no namespace, no file";

describeTerraform("a rehearsal of the template for own hosts, with only the programs of macOS", () => {
  const { directory, remove } = temporaryDirectory();
  const images = temporaryDirectory();
  let kept: KeptProject;
  beforeAll(async () => {
    writeHostsProject(directory);
    kept = await KeptProject.start("rehearse", directory, "--image", await boxImage(images.directory));
    // The rehearsal's own `terraform init` needs umount.
    kept.path = macosPath(images.directory, "umount");
  });
  afterAll(async () => {
    await kept.end();
    remove();
    images.remove();
  });

  /** Changes the program of the rehearsal's copy. */
  async function edit(text: string, replacement: string): Promise<void> {
    const file = join((await kept.shell("pwd")).output, "main.ts");
    const program = readFileSync(file, "utf8");
    expect(program).toContain(text);
    writeFileSync(
      file,
      program.replace(text, () => replacement),
    );
  }

  it("shows the services on the declared hosts, and its URL answers", async () => {
    expect(kept.output).toMatch(/^database-1 +running +\S+ +agent-1 /m);
    expect(kept.output).toMatch(/^ +master-1 +ssh /m);
    expect(await (await fetch(kept.url)).text()).toContain("This is the task web-");
  });

  it("lets the commands work in a second shell", async () => {
    const { code, output } = await kept.shell("for c in status open 'logs web'; do npx cdktf-mesos $c; done");

    expect(output).toContain("3 of 3 replicas are healthy");
    expect(output).toContain(kept.url);
    // The placeholder writes nothing, and a healthy service has no records of its starts in the log.
    expect(output).not.toContain("web-1 unit");
    expect(code).toBe(0);
  });

  it.each(["ps", "events", "diff", "stop web", "start web", "restart web"])(
    "runs the command %s",
    async (line) => {
      const { code, output } = await kept.shell(`npx cdktf-mesos ${line}`);

      expect([code, output]).toEqual([0, expect.not.stringMatching(/command not found|not work on macOS/)]);
    },
  );

  it("replaces an agent by one with a name and a login of its own, behind a jump host", async () => {
    const login = 'port: 2202, user: "j.doe", privateKeyFile: "/etc/no/such/key"';
    await edit('{ host: "192.0.2.13" }', `{ name: "new", host: "Gate.example.com", ${login} }`);
    await edit('user: "me"', 'user: "me", bastionHost: "gate.example.com", bastionUser: "jump"');

    const { code, output } = await kept.shell(
      "npx cdktf-mesos deploy --auto-approve\nnpx cdktf-mesos ssh new -- 'echo logged in as $USER'",
    );

    expect(output).toContain("logged in as j.doe");
    expect(code).toBe(0);
  });

  it("renews an agent that is out of date, and deploys afterwards", async () => {
    const age = "sudo sed -i /GENERATION/d /etc/cdktf-mesos/node.env /etc/cdktf-mesos/facts.env";
    await kept.shell(`npx cdktf-mesos ssh new -- '${age}'`);
    await edit('jobName: "nightly"', 'jobName: "daily"');

    const { code, output } = await kept.shell(
      "for c in renew 'deploy --auto-approve' status; do npx cdktf-mesos $c; done",
    );

    expect(output).not.toContain("nothing to do");
    expect(output).toMatch(/^daily /m);
    expect(code).toBe(0);
  });

  it("shares a live volume without a restart of its task, and stops all its users for a restore", async () => {
    const task = async () =>
      /"task":"database-1-\d+","framework":"[^"]+"/.exec(
        (await kept.shell("npx cdktf-mesos status --json")).output,
      )?.[0];
    const before = await task();
    const mount = '{ volume, path: "/srv", subPath: "files", readOnly: true }';
    const reader = `{ cluster, image: "reader:1", volumes: [${mount}] }`;
    await edit(
      "app.synth();",
      `new MesosTask(stack, "Reader", { ...${reader}, taskName: "reader", replicas: 2 });
      new MesosJob(stack, "Scan", { ...${reader}, jobName: "scan", runOnDeploy: false });
      app.synth();`,
    );

    expect(await kept.shell("npx cdktf-mesos deploy --auto-approve")).toMatchObject({ code: 0 });
    expect([before, await task()]).toEqual([expect.any(String), before]);

    const restic = "export RESTIC_PASSWORD=test RESTIC_REPOSITORY=$PWD/backups RESTIC_CACHE_DIR=$PWD/cache";
    const { code, output } = await kept.shell(
      `${restic}\nnpx cdktf-mesos backup\nnpx cdktf-mesos restore data --auto-approve`,
    );

    expect([code, output]).toEqual([
      0,
      expect.stringMatching(/stopping scan[^]*stopping database[^]*stopping reader[^]*is restored/),
    ]);
  });

  it("fails a deploy whose backup cannot work, until that is corrected", async () => {
    const deploy = (password: string, line: string) =>
      kept.shell(`echo 'backup_password = "${password}"' >z.auto.tfvars\nnpx ${line} --auto-approve`);
    const restic = (from: string, to: string) =>
      kept.shell(`npx cdktf-mesos ssh agent-1 -- sudo mv /usr/local/bin/${from} /usr/local/bin/${to}`);
    // The agent then has the real one.
    expect(await restic("restic", "simulated")).toMatchObject({ code: 0 });
    await edit('repository: "/var/backups/', 'memoryMiB: 99_000, repository: "/var/lib/cdktf-mesos/');
    expect(await deploy("first", "cdktf-mesos deploy")).toEqual({
      code: 1,
      output: expect.stringMatching(/failed while checking the backup[^]*backup-data has no capacity to run/),
    });

    await edit("memoryMiB: 99_000, ", "");
    expect(await deploy("first", "cdktf-mesos deploy")).toMatchObject({ code: 0 });

    await edit("keep: 14", "keep: 15");
    const wrong = await deploy("canary", "cdktf deploy");
    expect(wrong).toEqual({ code: 1, output: expect.stringContaining("has another 'password'") });
    expect(wrong.output).not.toContain("canary");

    expect(await kept.shell("npx cdktf-mesos diff")).toMatchObject({
      output: expect.stringContaining("it has not passed its check yet"),
    });
    expect(await deploy("first", "cdktf-mesos deploy backup-data")).toMatchObject({ code: 0 });
    await restic("simulated", "restic");
  });

  it("runs a task with a secret that AWS stores", async () => {
    const script = "/opt/cdktf-mesos/launcher/bin/fetch-secrets";
    // This comes first, because the launcher's own script would try the metadata address.
    expect((await kept.shell(`npx cdktf-mesos ssh master-1 -- sudo cat ${script}`)).output).toContain(
      "only-for-a-rehearsal",
    );
    await edit(
      'taskName: "reader"',
      'taskName: "reader", secrets: { A: TaskSecret.fromParameter("/a", { field: "b" }) }',
    );

    expect(await kept.shell("npx cdktf-mesos deploy --auto-approve")).toMatchObject({ code: 0 });
  });

  describePlans(() => kept, edit);
  describeContainers(() => kept, edit);
  describeBinds(() => kept, edit);
  describeUploads(() => kept, edit);

  it("destroys everything, and leaves nothing", async () => {
    const { code, output } = await kept.end();

    expect(output).not.toContain("refused a connection");
    expect(output.split("\n").slice(-2)).toEqual(["every state is empty", NOTHING_LEFT]);
    expect(code).toBe(0);
  });
});
