import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { newProject } from "../../tools/new-project/new-project";
import { projectName, writeTemplate } from "../../tools/new-project/template-files";
import { variableFiles } from "../../tools/stacks/variable-files";

let parent: string;
beforeEach(() => (parent = fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-new-"))));
afterEach(() => fs.rmSync(parent, { recursive: true }));

it.each([
  ["/home/me/My Café.2", "my-cafe-2"],
  ["2024-sg-shop", "shop"],
  ["日本", "app"],
  [`${"a".repeat(31)}_b`, "a".repeat(31)],
])("the project in %s is called %s", (folder, name) => {
  expect(projectName(folder)).toBe(name);
});

it.each(["aws", "hosts"] as const)(
  "a project for %s has a short program, and a private password for each secret",
  (kind) => {
    const project = join(parent, "notes");
    const read = (file: string) => fs.readFileSync(join(project, file), "utf8");

    writeTemplate(project, kind);

    const program = read("main.ts");
    expect(program.trimEnd().split("\n").length).toBeLessThanOrEqual(60);
    expect(program).toContain('clusterName: "notes"');
    const secrets = [...program.matchAll(/secret\("(\w+)"\)/g)].map(([, name]) => name);
    expect(read("secrets.auto.tfvars").match(/^\w+(?= = "[0-9a-f]{48}"$)/gm)).toEqual(secrets);
    expect(variableFiles(project)).toEqual([join(project, "secrets.auto.tfvars")]);
    expect(fs.statSync(join(project, "secrets.auto.tfvars")).mode & 0o777).toBe(0o600);
    expect(read(".gitignore")).toMatch(/^secrets\.auto\.tfvars$/m);
  },
);

describe("newProject", () => {
  const interrupted = (folder: string) =>
    newProject({ folder, kind: "aws", print: () => undefined, signal: AbortSignal.abort() });

  it("leaves a folder with files alone, and a file too", async () => {
    fs.writeFileSync(join(parent, "mine"), "");

    await expect(interrupted(parent)).rejects.toThrow(
      `the folder must be new or empty, got "${parent}", which contains "mine"; choose another one`,
    );
    await expect(interrupted(join(parent, "mine"))).rejects.toThrow("the folder must be new or empty");
    expect(fs.readdirSync(parent)).toEqual(["mine"]);
  });

  it.each([".", "new/notes"])("removes what it has created in %s if it does not finish", async (folder) => {
    await expect(interrupted(join(parent, folder))).rejects.toThrow(
      "interrupted\nno project was created, and its files are removed",
    );

    expect(fs.readdirSync(parent)).toEqual([]);
  });
});
