import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { addWeaveImages, weaveReferences } from "../../../simulation/lab/programs/package/docker-archive";
import {
  describePrograms,
  programsIn,
  readProgramFolder,
} from "../../../simulation/lab/real-programs/program-folder";
import { temporaryDirectory } from "../rehearsal/support";

const MESOS = "aventer-mesos_1.11.0-0.7.1.debian12_amd64.deb";
const REPOSITORY = join(__dirname, "../../..");

describe("a folder with real programs", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(remove);

  it("is sorted by the names of its files, and missing programs are simulated", () => {
    const programs = programsIn("/p", [MESOS, "mesos-dns", "README"]);

    expect(programs).toEqual({ mesos: `/p/${MESOS}`, mesosDns: "/p/mesos-dns", weave: undefined });
    expect(describePrograms(programs)).toBe(
      `Mesos: real (${MESOS}), Mesos-DNS: real (mesos-dns), Weave Net: simulated`,
    );
  });

  it.each([
    [["README"], /must have real programs, got none in "\/p"; it may have a Debian package of Mesos/],
    [
      [MESOS, "mesos_2_amd64.deb"],
      /must have one file of Mesos, got .* and mesos_2_amd64.deb .*; remove one/,
    ],
    [["weave"], /must have all of Weave or none in "\/p"; add 'weave.tar'/],
    [["weave.tar"], /add the script 'weave'/],
  ])("with %j is refused", (names, message) => {
    expect(() => programsIn("/p", names)).toThrow(message);
  });

  it("must exist", async () => {
    await expect(readProgramFolder(join(directory, "none"))).rejects.toThrow(
      "must have real programs, got none",
    );
  });
});

describe("an archive of Weave's images", () => {
  const all = ["me/weave:3.0.2", "me/weaveexec:3.0.2", "me/weavedb:3.0.2"];
  const { directory, remove } = temporaryDirectory();
  afterAll(remove);

  /** Writes what `docker save` writes. */
  function save(architecture: string): string {
    const files = join(directory, architecture);
    mkdirSync(files);
    writeFileSync(join(files, "config.json"), JSON.stringify({ architecture }));
    writeFileSync(join(files, "layer.tar"), "files");
    const images = all.map((tag) => ({ Config: "config.json", RepoTags: [tag], Layers: ["layer.tar"] }));
    writeFileSync(join(files, "manifest.json"), JSON.stringify(images));
    execFileSync("tar", ["--create", "--file", `${files}.tar`, "--directory", files, "."]);
    return `${files}.tar`;
  }

  it("becomes a registry with all three", async () => {
    expect(await addWeaveImages(save("amd64"), directory)).toEqual(all);

    const manifest = readFileSync(join(directory, "v2/me/weavedb/manifests/3.0.2"), "utf8");
    const [layer] = (JSON.parse(manifest) as { layers: { digest: string }[] }).layers;
    expect(readFileSync(join(directory, "v2/me/weavedb/blobs", layer?.digest ?? ""), "utf8")).toBe("files");
  });

  it("is refused if it is for other machines or lacks an image", async () => {
    await expect(addWeaveImages(save("arm64"), directory)).rejects.toThrow("got me/weave:3.0.2 for arm64");
    expect(() => weaveReferences(["mongo:3.4", ...all.slice(0, 2)])).toThrow(
      "got none named me/weavedb:3.0.2; run docker save --output weave.tar me/weave:3.0.2",
    );
  });
});

it("real programs are tried with the packages of a node", () => {
  const script = readFileSync(join(REPOSITORY, "machines/rootfs/common/opt/cdktf-mesos/lib/role.sh"), "utf8");
  const packages = readFileSync(join(REPOSITORY, "simulation/lab/packages/node.txt"), "utf8")
    .trim()
    .split("\n");

  const [, names = ""] = /^ROLE_PACKAGES=\((.*)\)$/m.exec(script) ?? [];
  expect(names.split(" ").sort()).toEqual(packages.slice(1));
});
