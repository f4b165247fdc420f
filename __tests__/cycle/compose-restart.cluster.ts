import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { describeTerraform } from "../support/terraform";
import { KeptProject, writeHostsProject } from "../simulation/kept-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { boxImage } from "./containers/box-image";
import { BOX } from "./containers/tasks";

const PROGRAM = `import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";
import { ComposeApplication, HealthCheck, HostCluster, MesosJob, MesosTask } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "my-app");
new NullProvider(stack, "Null");
const cluster = new HostCluster(stack, "Mesos", {
  clusterName: "my-app",
  masters: [{ host: "192.0.2.11" }, { host: "192.0.2.12" }, { host: "192.0.2.13" }], agents: [{ host: "192.0.2.14" }],
  ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" }, router: { cidrs: ["0.0.0.0/0"] },
});
new MesosTask(stack, "Once", { cluster, taskName: "once", image: "${BOX}", args: ["echo", "only once"], ports: [80], mayComplete: true, keepImageVolumes: false });
new MesosTask(stack, "Notes", { cluster, taskName: "notes", image: "${BOX}", args: ["serve", "first"], tmpfs: [{ path: "/scratch" }], healthCheck: HealthCheck.fromImage() });
const rows = cluster.addVolume("rows");
new MesosTask(stack, "Rows", { cluster, taskName: "rows", image: "${BOX}", args: ["sleep", "100000"], volumes: [{ volume: rows, path: "/shared" }] });
new MesosJob(stack, "Tally", { cluster, jobName: "tally", image: "${BOX}", args: ["sh", "-c", "echo run >>/shared/runs; echo runs: $(wc -l </shared/runs)"] });
new ComposeApplication(stack, "App", {
  cluster, applicationName: "app", services: { web: { routes: [{ port: 8080 }], keepImageVolumes: false } },
});
app.synth();
`;

const after = (name: string) => `{${name}: {condition: service_started, restart: true}}`;
/** It needs a secret word and a variable. The file `/shared/check` changes its result. */
const CHECK = `{timeout: 5s, test: [CMD, sh, -c, 'test "$$0" = "$$TOKEN" && eval "$$(cat /shared/check)"', '\${WORD}']}`;
const COMPOSE = `services:
  web: {image: "${BOX}", command: httpd -f -p 8080, depends_on: ${after("migrate")}}
  migrate: {image: "${BOX}", command: echo migrated, depends_on: ${after("db")}}
  db: {image: "${BOX}", command: sleep 100000, environment: [TOKEN=canary], healthcheck: ${CHECK}}
`;

describeTerraform("a rehearsal of services that complete, follow others, or have a VOLUME", () => {
  const [project, images] = [temporaryDirectory(), temporaryDirectory()];
  let kept: KeptProject;
  beforeAll(async () => {
    writeHostsProject(project.directory);
    writeFileSync(join(project.directory, "main.ts"), PROGRAM);
    writeFileSync(join(project.directory, "compose.yaml"), COMPOSE);
    writeFileSync(join(project.directory, ".env"), "WORD=canary\n");
    kept = await KeptProject.start(
      "rehearse",
      project.directory,
      "--image",
      await boxImage(images.directory),
    );
  });
  afterAll(async () => {
    await kept.end();
    project.remove();
    images.remove();
  });

  async function command(line: string, code = 0): Promise<string> {
    const run = await kept.shell(`node_modules/.bin/cdktf-mesos ${line}`);
    if (run.code !== code) throw new Error(`${line} must exit with ${code}, got ${run.code}:\n${run.output}`);
    return run.output;
  }

  async function deploy(name: string, text: string, replacement: string, code = 0): Promise<string> {
    // A rehearsal runs a copy of the program, which reads the original Compose file.
    const file = join(name === "main.ts" ? (await kept.shell("pwd")).output : project.directory, name);
    writeFileSync(file, readFileSync(file, "utf8").replace(text, replacement));
    return command("deploy --auto-approve", code);
  }

  it("shows a completed task and its output, and all masters know of it", async () => {
    expect(await command("status")).toMatch(/^once-1 +completed/m);
    expect(await command("logs once")).toContain("only once");
    for (const master of ["master-1", "master-2", "master-3"])
      expect(
        await command(
          `ssh ${master} -- sudo /opt/cdktf-mesos/launcher/bin/api await-service name=once limitSec=20`,
        ),
      ).toContain("once-1 has completed");
  });

  it("lets a service of a Compose file complete", async () => {
    expect(await command("status")).toMatch(/^app-migrate-1 +completed/m);
  });

  it("runs the health checks of a Compose service and of an image", async () => {
    const healthWith = async (check: string, code: number) => {
      await command(`exec app-db sh -c 'echo "${check}" >/shared/check'`);
      return (await command("health --timeout 0", code)).replace(/\s+/g, " ");
    };

    expect(await healthWith("echo no rows; exit 3", 1)).toContain(
      "app-db unhealthy the check exited with 3: no rows notes healthy",
    );
    expect(await healthWith("sleep 1000", 1)).toContain("no result within 5 s");
    expect(await healthWith("true", 0)).toContain("2 of 2 services are healthy");
  });

  it("restarts the followers in order, by the command and in a deploy, and keeps a VOLUME", async () => {
    await command("exec app-db sh -c 'echo kept >/shared/row'");

    expect(await command("restart app-db")).toMatch(
      /app-db-1 was restarted[^]*app-migrate-1 was restarted and has completed[^]*app-web-1 was restarted and is healthy/,
    );
    expect(await command("exec app-db cat /shared/row")).toContain("kept");
    expect(await deploy("compose.yaml", "100000", "200000")).toMatch(
      /changes app-migrate \(restartWith\)[^]*app-migrate-1 has completed/,
    );
  });

  it("undoes an update of a server with routes to a version that exits with 0", async () => {
    expect(await deploy("compose.yaml", "httpd -f", "httpd", 1)).toContain(
      "the new version has exited with 0",
    );
    expect(await command("status")).toMatch(/^app-web-1 +running/m);
    expect((await command("events once")).match(/started/g)).toHaveLength(1);
    await deploy("compose.yaml", "httpd -p", "httpd -f -p");
  });

  it("keeps the data in the VOLUME of a task's image through a restart, an update and new names", async () => {
    const row = (task: string) => command(`exec ${task} cat /shared/row`);
    await command("exec notes sh -c 'echo kept >/shared/row'");

    await command("restart notes");
    expect(await row("notes")).toBe("kept");
    await deploy("main.ts", '"first"', '"second"');
    expect([await command("exec notes cat /scratch/index.html"), await row("notes")]).toEqual([
      "second",
      "kept",
    ]);

    const entry = 'dataFolders: { "services/memos": "services/notes" }';
    expect(
      await deploy(
        "main.ts",
        '"Notes", { cluster, taskName: "notes"',
        '"Memos", { cluster, taskName: "memos"',
        1,
      ),
    ).toContain(entry);
    await deploy("main.ts", 'taskName: "memos"', `taskName: "memos", ${entry}`);
    expect(await row("memos")).toBe("kept");
  });

  it("finds the data of a removed task again, although its volume was removed too", async () => {
    await deploy("main.ts", 'new MesosTask(stack, "Memos"', '// new MesosTask(stack, "Memos"');

    expect(await deploy("main.ts", "// new", "new")).toContain(
      "keeps its image's VOLUME in image-volumes/services/notes",
    );
    expect(await command("exec memos cat /shared/row")).toBe("kept");
  });

  it("keeps the VOLUME of a job from one run to the next", async () => {
    expect(await command("run tally")).toContain("runs: 2");
  });

  it("refuses another volume for a task, until move-data has copied its data", async () => {
    await command("exec rows sh -c 'echo kept >/shared/row'");

    expect(await deploy("main.ts", "volume: rows", 'volume: cluster.addVolume("lines")', 1)).toContain(
      "rows would no longer find its data at /shared",
    );
    await command("move-data --with-edits");
    expect(await command("exec rows cat /shared/row")).toBe("kept");
  });

  it("starts a service with an external volume only once its data is there", async () => {
    const service = `  old: {image: "${BOX}", command: sleep 100000, volumes: ["old:/shared"]}\n`;
    const edit = `volumes: {old: {external: true}}\nservices:\n${service}`;
    const copy = "cp --archive --volume FOLDER app-data:/volumes/old";

    expect(await deploy("compose.yaml", "services:\n", edit, 1)).toContain(copy);
    await kept.shell("mkdir FOLDER && echo copied >FOLDER/row");
    await command(copy);
    await command("deploy --auto-approve");
    expect(await command("exec app-old cat /shared/row")).toBe("copied");
  });

  it("fails a deploy with a VOLUME that only the agent finds, until it is declared disposable", async () => {
    const record = JSON.stringify({ images: { [BOX]: { unread: "the registry does not answer" } } });
    await kept.shell(`echo '${record}' >compose-images.json`);
    const task = `new MesosTask(stack, "Late", { cluster, taskName: "late", image: "${BOX}", args: ["sleep", "100000"] });`;

    // The task with data must not lose its folder because of that record.
    expect(await command("diff", 1)).toContain("or set keepImageVolumes to true");
    await kept.shell(`sed -i 's/jobName: "tally"/&, keepImageVolumes: true/' main.ts`);
    await deploy("main.ts", 'taskName: "memos"', 'taskName: "memos", keepImageVolumes: true');
    expect(await deploy("main.ts", "app.synth();", `${task}\napp.synth();`, 1)).toContain(
      "the image's VOLUME '/shared' would lose its data at each restart; set keepImageVolumes to true",
    );
    await deploy("main.ts", 'taskName: "late"', 'taskName: "late", keepImageVolumes: false');
    expect(await command("status")).toMatch(/^late-1 +running/m);
  });
});
