import { execFile } from "node:child_process";
import { appendFileSync, cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { bundlesFolder, programText } from "../../../lib/machine/programs";
import { directoryHash } from "../../../lib/machine/script-directory";
import { launcherFolder } from "../../../lib/deployment/launcher-folder";
import { stageLibrary } from "../../../cli/new-project/stage";
import { Sandbox } from "../../rootfs/sandbox";

const REPOSITORY = join(__dirname, "../../..");
const FORMAT = "lib/contracts/definition-format.ts";

describe("the launcher's bundle", () => {
  let clone: Sandbox;

  beforeEach(() => {
    clone = new Sandbox();
    for (const path of ["machines", "lib/contracts", "client", "cli/bin", "cli/migration", "tsconfig.json"])
      cpSync(join(REPOSITORY, path), clone.path(path), { recursive: true });
    // a copy, so that this clone has a cache of its own
    cpSync(join(REPOSITORY, "node_modules/esbuild"), clone.path("node_modules/esbuild"), { recursive: true });
    symlinkSync(join(REPOSITORY, "node_modules/@esbuild"), clone.path("node_modules/@esbuild"));
  });

  afterEach(() => clone.remove());

  async function build(): Promise<string> {
    const program = 'process.stdout.write(require("./machines/bundle.js").builtFolder())';
    return (await promisify(execFile)(process.execPath, ["-e", program], { cwd: clone.directory })).stdout;
  }

  it("is the same in every clone, also when several processes build it at once", async () => {
    const folders = await Promise.all([build(), build(), build()]);

    expect(folders.map(directoryHash)).toEqual(folders.map(() => directoryHash(bundlesFolder())));
    expect(readdirSync(clone.path("node_modules/.cache/cdktf-mesos-launcher"))).toHaveLength(1);
  });

  it.each([
    ["machines/launcher/main.ts", "process.title = 'changed';"],
    ["machines/agent/main.ts", "process.title = 'changed';"],
    ["machines/runtime/model/errors.ts", "process.title = 'changed';"],
    ["client/cluster/provisioners/main.ts", "process.title = 'changed';"],
    [FORMAT, "Object.freeze(LABELS);"],
    ["machines/scripts/launcher/lib/count-failures", "# changed"],
  ])("is built again when %s changes", async (file, line) => {
    const before = directoryHash(await build());
    appendFileSync(clone.path(file), `${line}\n`);

    expect(directoryHash(await build())).not.toBe(before);
  });

  it("refuses an import whose changes it would miss", async () => {
    clone.write("lib/other.ts", "process.title = 'other';\n");
    appendFileSync(clone.path("machines/launcher/main.ts"), 'import "../../lib/other";\n');

    await expect(build()).rejects.toThrow(/the launcher must import only from .*, got lib\/other.ts/);
  });

  it("is in the published library", () => {
    mkdirSync(clone.path("stage"));
    stageLibrary(REPOSITORY, clone.path("stage"));

    expect(clone.read("stage/machines/bundles/launcher/launcher.js")).toBe(
      readFileSync(join(launcherFolder(), "launcher.js"), "utf8"),
    );
    expect(clone.read("stage/machines/bundles/programs/agent.js")).toBe(programText("agent"));
    expect(clone.read("stage/machines/bundles/sessions/upload.js")).toContain("manifest.json");
  });
});
