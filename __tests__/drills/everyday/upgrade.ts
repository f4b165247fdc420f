import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { shellWord } from "../../../lib/contracts/shell-word";
import { npmAssignments } from "../npm-settings";
import { requireText } from "../require-text";
import type { EverydayDrill, EverydayProject } from "./everyday-project";

/** Upgrades to copies of the installed package. The project keeps the last one, in `vendor/`. */
export const UPGRADE: readonly EverydayDrill[] = [
  {
    name: "everyday-failed-upgrade",
    title: "an upgrade whose synth fails leaves the project as it was",
    play: fail,
  },
  {
    name: "everyday-upgrade",
    title: "upgrade lists the breaking changes, deploys, and restarts nothing",
    play: succeed,
    lasting: true,
  },
];

async function fail(project: EverydayProject): Promise<void> {
  const files = () =>
    project.type("ls; cksum package*.json main.ts *.tfstate node_modules/cdktf-mesos/lib/index.js");
  const before = await files();
  const output = await upgrade(project, "lib/index.js", 'throw new Error("a broken release");\n', 1);
  requireText("the error", output, /a broken release.*the project keeps its version$/s);
  requireText("the project's files", await files(), before);
  await project.type("npx cdktf-mesos ps");
}

async function succeed(project: EverydayProject): Promise<void> {
  const ended = await project.cluster.endedBy(async () => {
    const output = await upgrade(
      project,
      "CHANGELOG.md",
      "## 99.0.0\n### Breaking\n- A change.\n## Earlier\n",
      0,
    );
    requireText(
      "the output",
      output,
      /Breaking changes \(99\.0\.0\):\n- A change\.\n.*The upgrade is deployed\.\n(?!.*could not be checked)/s,
    );
  });
  requireText("the restarted tasks", ended.map(({ name }) => name).join(), "");
}

/** Upgrades to a copy in which a file begins with a text. Returns the output. */
async function upgrade(project: EverydayProject, file: string, text: string, code: number): Promise<string> {
  const source = fs.mkdtempSync(path.join(os.tmpdir(), "cdktf-mesos-release-"));
  try {
    await fs.promises.cp(path.join(project.folder, "node_modules/cdktf-mesos"), source, {
      recursive: true,
      dereference: true,
    });
    fs.writeFileSync(path.join(source, file), text + fs.readFileSync(path.join(source, file), "utf8"));
    // npm finds all it needs in the cache that the installation has filled.
    const line = `npm_config_offline=true ${npmAssignments()} npx cdktf-mesos upgrade ${shellWord(source)} --auto-approve`;
    return (await project.type(line, code)).trimEnd();
  } finally {
    fs.rmSync(source, { recursive: true });
  }
}
