import * as fs from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { Readable } from "node:stream";
import { Testing } from "cdktf";
import { folderPath, storedName, UNUSABLE_FOLDER, verifiedFiles } from "../../lib/contracts/artifact-folder";
import { savedArtifacts } from "../../lib/cluster/common/artifact-upload";
import { stackFolder } from "../../lib/private/stack-paths";
import { writeFolder } from "../../cli/commands/save-artifacts/write-folder";
import { imageParts } from "../../cli/machine-image/packer-template";
import { testCluster, testStack, warningsOf } from "../support/stacks";
import { type Block, configurationOf } from "../support/template";

function warningFor(folder: string): string | undefined {
  const stack = testStack();
  savedArtifacts(stack, folder);
  return warningsOf(stack)[0];
}

describe("a folder of artifacts", () => {
  let folder: string;
  const save = (files: Record<string, Iterable<string>>) =>
    writeFolder(folder, async (store) => {
      for (const [name, data] of Object.entries(files)) await store(name, Readable.from(data));
    });
  const pathOf = (end: string) =>
    join(folder, fs.readdirSync(folder).find((name) => name.endsWith(end)) ?? end);
  const contents = () =>
    verifiedFiles(folder).map((file) => fs.readFileSync(join(folder, storedName(file)), "utf8"));
  const editList = (edit: (text: string) => string | Buffer) =>
    fs.writeFileSync(pathOf("SUMS"), edit(fs.readFileSync(pathOf("SUMS"), "utf8")));

  beforeEach(() => {
    folder = fs.mkdtempSync(join(tmpdir(), "artifacts-"));
    return save({ "mesos-debian-12.deb": "twelve", "weave.tar.gz": "weave" });
  });
  afterEach(() => fs.rmSync(folder, { recursive: true }));

  it("keeps the packages of other systems and the user's files, and drops what a save replaces", async () => {
    fs.writeFileSync(join(folder, "notes"), "");
    await save({ "mesos-debian-13.deb": "thirteen", "weave.tar.gz": "newer" });

    expect(contents()).toEqual(["thirteen", "newer", "twelve"]);
    expect(fs.readdirSync(folder)).toHaveLength(5);
  });

  it("stays intact during a save, and after it breaks off", async () => {
    function* broken() {
      yield "half";
      throw new Error(`lost with ${contents().join()}`);
    }

    await expect(save({ "mesos-debian-12.deb": "newer", "weave.tar.gz": broken() })).rejects.toThrow(
      "lost with twelve,weave",
    );
    expect(contents()).toEqual(["twelve", "weave"]);
    expect(fs.readdirSync(folder)).toHaveLength(3);
  });

  it("does not overwrite the checksums of other files", async () => {
    editList(() => `${"0".repeat(64)}  photo.png\n`);

    await expect(save({})).rejects.toThrow("name another folder");
  });

  it("may be named with ~", () => {
    const written = `~/${relative(homedir(), folder)}`;

    expect(savedArtifacts(testStack(), written).map(({ path }) => resolve(folderPath(path)))).toEqual([
      pathOf(".deb"),
      pathOf(".gz"),
    ]);
  });

  it("must exist, and not be a file", async () => {
    expect(warningFor(pathOf("typo"))).toContain("which does not exist");
    await expect(writeFolder(pathOf("SUMS"), async () => {})).rejects.toThrow("which is a file");
  });

  it("stops the plan of each machine and the build of an image if it is missing, but not the synth", () => {
    const stack = testStack();
    testCluster(stack, { artifactFolder: pathOf("typo"), agentCount: 1 });
    const template = JSON.parse(Testing.synth(stack));
    const { terraform_data: checks, aws_instance: machines } = template.resource;
    const refusing = Object.keys(checks).find((id) => JSON.stringify(checks[id]).includes(UNUSABLE_FOLDER));
    const waits = { depends_on: expect.arrayContaining([`terraform_data.${refusing}`]) };

    expect(Object.values(machines)).toMatchObject([waits, waits]);
    expect(() => imageParts(stack.toTerraform(), "mine", { folder })).toThrow(UNUSABLE_FOLDER);
  });

  it("reads a list that Windows has saved", () => {
    editList((text) => Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le"));

    expect(contents()).toEqual(["twelve", "weave"]);
  });

  it("is uploaded by Packer as by Terraform, before the wait for the boot", () => {
    const stack = testStack();
    testCluster(stack, { artifactFolder: relative(".", folder) });
    const { build } = imageParts(configurationOf(stack), "mine", { folder: stackFolder(stack) })
      .template as Block;

    expect(build.provisioner).toMatchObject([
      { shell: { inline: expect.arrayContaining([expect.stringMatching(/^mkdir/)]) } },
      { file: { source: pathOf(".deb") } },
      { file: { source: pathOf(".gz") } },
      { shell: { inline: expect.arrayContaining([expect.stringContaining("sha256sum --check")]) } },
      { file: { destination: "/tmp/forget-identity" } },
      { file: { destination: "/tmp/forget.sh" } },
      { shell: { script: expect.stringMatching(/prepare-image$/) } },
    ]);
  });

  it.each([
    ["mesos-debian-12.deb differs from its checksum", () => fs.truncateSync(pathOf(".deb"), 1)],
    ["weave.tar.gz is missing", () => fs.rmSync(pathOf(".gz"))],
    ["SHA256SUMS is missing", () => fs.rmSync(pathOf("SUMS"))],
    ["SHA256SUMS does not list Mesos", () => editList((text) => text.replace(/.*\n/, ""))],
    ["line 2 of SHA256SUMS is not a checksum", () => editList((text) => text.slice(0, -5))],
  ])("is refused if %s", (problem, damage) => {
    damage();

    expect(warningFor(folder)).toMatch(
      new RegExp(`^a deploy will be refused: 'artifactFolder' must be an intact folder .*${problem}`),
    );
  });
});
