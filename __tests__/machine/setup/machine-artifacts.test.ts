import { TerraformVariable, Testing } from "cdktf";

import { type AptPackage, ArtifactSource } from "../../../lib/machine/artifact-source";
import { ARTIFACTS } from "../../../lib/machine/artifacts";
import { artifactsFile, type NodeArtifacts } from "../../../lib/machine/setup/machine-artifacts";
import { testStack } from "../../support/stacks";

const SHA256 = "9e6207ab67434c0cff4cebb0f96772674c72da0675f547650b222daed1471c79";
const FINGERPRINT = "BA227EBC312D2E43498A533963F8CEE149ACA59E";
const REPOSITORY: AptPackage = {
  packageName: "aventer-mesos",
  url: "http://rpm.aventer.biz/Ubuntu",
  keyUrl: "https://www.aventer.biz/assets/support_aventer.asc",
  keyFingerprint: FINGERPRINT,
};
const { apt, distribution, download, image, onImage } = ArtifactSource;

function rendered(artifacts: NodeArtifacts, mirror?: string) {
  return JSON.parse(artifactsFile(testStack(), artifacts, { mirror }).content);
}

describe("artifactsFile", () => {
  it("is a file on the machine with the routes of the table", () => {
    expect(artifactsFile(testStack(), {})).toMatchObject({
      path: "/etc/cdktf-mesos/artifacts.json",
      mode: "0644",
    });
    expect(rendered({})).toEqual(
      Object.fromEntries(Object.entries(ARTIFACTS).map(([name, { routes }]) => [name, routes])),
    );
  });

  it("holds the given sources in their order", () => {
    const artifacts = rendered({
      mesos: [apt({ ...REPOSITORY, version: "1.11.0-0.9.0" }), apt(REPOSITORY), onImage()],
      zooKeeper: [
        download("http://files.example/zookeeper", { sha256: SHA256 }),
        download("http://files.example/zookeeper", { allowUnverified: true }),
        download("https://files.example:8443/a/zookeeper_0.9.0~1+b%20c.deb", { allowUnverified: false }),
      ],
      weaveImages: [image("registry.example:5000/avhost/weave:3.0.2"), onImage()],
    });

    const { packageName, ...repository } = REPOSITORY;
    const { mesos, zooKeeper, weaveImages, ...rest } = artifacts;
    expect(mesos).toEqual([
      { kind: "apt", package: packageName, version: "1.11.0-0.9.0", ...repository },
      { kind: "apt", package: packageName, ...repository },
      { kind: "onImage" },
    ]);
    expect(zooKeeper).toEqual([
      { kind: "download", url: "http://files.example/zookeeper", sha256: SHA256 },
      { kind: "download", url: "http://files.example/zookeeper", allowUnverified: true },
      { kind: "download", url: "https://files.example:8443/a/zookeeper_0.9.0~1+b%20c.deb" },
    ]);
    expect(weaveImages).toEqual([
      { kind: "image", image: "registry.example:5000/avhost/weave:3.0.2" },
      { kind: "onImage" },
    ]);
    expect(rest).toEqual({ node: ARTIFACTS.node.routes });
  });

  it("keeps only the router among Weave's images", () => {
    const weaveImages = ["me/weavedb:3", "me/weave:3", "me/weaveexec@sha256:" + SHA256].map(image);

    expect(rendered({ weaveImages }).weaveImages).toEqual([{ kind: "image", image: "me/weave:3" }]);
  });

  it("accepts a fingerprint in the formats that people paste", () => {
    const keyFingerprint = "ba22 7ebc 312d 2e43 498a  5339 63f8 cee1 49ac a59e";

    expect(rendered({ mesos: [apt({ ...REPOSITORY, keyFingerprint })] }).mesos[0].keyFingerprint).toBe(
      FINGERPRINT,
    );
  });

  describe("with a mirror", () => {
    it.each(["https://mirror.example/files", "https://mirror.example/files/"])(
      "%s has it in every URL",
      (mirror) => {
        const { mesos, zooKeeper } = rendered(
          { mesos: [apt(REPOSITORY), download("https://files.example:8443/a/b.deb")] },
          mirror,
        );

        expect(mesos.map(({ url, keyUrl }: { url: string; keyUrl?: string }) => [url, keyUrl])).toEqual([
          [
            "https://mirror.example/files/rpm.aventer.biz/Ubuntu",
            "https://mirror.example/files/www.aventer.biz/assets/support_aventer.asc",
          ],
          ["https://mirror.example/files/files.example:8443/a/b.deb", undefined],
        ]);
        expect(zooKeeper).toEqual([{ kind: "distribution", package: "zookeeper" }]);
      },
    );

    it("omits the sources that only HTTPS protects if the mirror uses HTTP", () => {
      const kinds = (mirror: string) =>
        Object.values<{ kind: string }[]>(rendered({}, mirror)).map((routes) =>
          routes.map(({ kind }) => kind),
        );
      const secure = kinds("https://mirror.example");

      expect(secure).toEqual(Object.values(ARTIFACTS).map(({ routes }) => routes.map(({ kind }) => kind)));
      expect(kinds("http://mirror.example")).toEqual([["apt", "apt", "apt", "apt"], ...secure.slice(1)]);
    });

    it("fails if a download would be unverified", () => {
      const mesos = [download("https://files.example/mesos.deb")];

      expect(() => rendered({ mesos }, "http://10.1.2.3:8080")).toThrow(
        /test: 'artifacts\.mesos\[0\]' must have a sha256.*"http:\/\/10\.1\.2\.3:8080\/files\.example\/mesos\.deb".*allowUnverified/,
      );
    });

    it.each([
      "",
      "mirror.example",
      "ftp://mirror.example",
      "https://mirror.example?x",
      "https://a b",
      'https://a/"',
    ])("fails for %j", (mirror) => {
      expect(() => rendered({}, mirror)).toThrow(
        new Error(
          `test: 'artifactMirror' must be a literal URL like "https://mirror.example.com/files", got ${JSON.stringify(mirror)}`,
        ),
      );
    });

    it("fails for a token", () => {
      const stack = testStack();
      const token = new TerraformVariable(stack, "mirror", { type: "string" }).stringValue;

      expect(() => artifactsFile(stack, {}, { mirror: token })).toThrow(
        new Error(
          "test: 'artifactMirror' must be a literal URL like \"https://mirror.example.com/files\", got a token; give a value that is known at synth",
        ),
      );
    });
  });

  it.each<[string, NodeArtifacts, string | RegExp]>([
    ["no source", { zooKeeper: [] }, "'artifacts.zooKeeper' must hold at least one source, got []"],
    [
      "HTTP without a proof",
      { mesos: [onImage(), download("http://a.example/x.deb")] },
      /'artifacts\.mesos\[1\]' must have a sha256.*"http:\/\/a\.example\/x\.deb"/,
    ],
    [
      "a Node without a checksum",
      { node: [download("https://a.example/node.tar.gz")] },
      "'artifacts.node[0]' must be a download with a sha256, got none; take the checksum from SHASUMS256.txt",
    ],
    ["a source without a list", { node: onImage() as never }, "'artifacts.node' must be a list like"],
    [
      "a URL in place of a source",
      { node: ["https://a.example/n" as never] },
      "'artifacts.node' must be a list like",
    ],
    [
      "no image of Weave's router",
      { weaveImages: [image("me/weaveexec:3")] },
      "must name the router's image",
    ],
    [
      "a URL with a login",
      { mesos: [download("https://me:secret@a.example/x.deb")] },
      /without a login, [^:]*$/,
    ],
    [
      "an invalid package",
      { zooKeeper: [distribution("zoo keeper")] },
      '\'artifacts.zooKeeper[0]\' must name a package like "zookeeper", got "zoo keeper"',
    ],
    [
      "an option in place of a package",
      { zooKeeper: [apt({ ...REPOSITORY, packageName: "-o=x" })] },
      '\'artifacts.zooKeeper[0]\' must name a package like "zookeeper", got "-o=x"',
    ],
    [
      "an invalid version",
      { mesos: [apt({ ...REPOSITORY, version: "1.11 0" })] },
      '\'artifacts.mesos[0]\' must have a version like "1.11.0-0.9.0", got "1.11 0"',
    ],
    [
      "a fingerprint that is too short",
      { mesos: [apt({ ...REPOSITORY, keyFingerprint: "63F8 CEE1 49AC A59E" })] },
      /'artifacts\.mesos\[0\]' must have a fingerprint.*got "63F8CEE149ACA59E"/,
    ],
    [
      "an invalid URL of a key",
      { mesos: [apt({ ...REPOSITORY, keyUrl: "/srv/key.asc" })] },
      /'artifacts\.mesos\[0\]' must have a URL.*got "\/srv\/key\.asc"/,
    ],
    [
      "an invalid URL",
      { zooKeeper: [download("weave")] },
      '\'artifacts.zooKeeper[0]\' must have a URL like "https://example.com/mesos.deb", got "weave"',
    ],
    [
      "a URL that a shell would read otherwise",
      { zooKeeper: [download("https://example.com/$(x)")] },
      '\'artifacts.zooKeeper[0]\' must have a URL like "https://example.com/mesos.deb", got "https://example.com/$(x)"',
    ],
    [
      "a checksum of another kind",
      { zooKeeper: [download("https://example.com/weave", { sha256: "d41d8cd98f00b204e9800998ecf8427e" })] },
      "'artifacts.zooKeeper[0]' must have a sha256 of 64 hexadecimal digits in lower case, got \"d41d8cd98f00b204e9800998ecf8427e\"",
    ],
    [
      "an image where a program is needed",
      { mesos: [image("mesos:1")] },
      "'artifacts.mesos[0]' must be a package or a download, or onImage, got an image",
    ],
    [
      "a program where an image is needed",
      { weaveImages: [download("https://example.com/weave")] },
      "'artifacts.weaveImages[0]' must be an image, or onImage, got a download",
    ],
    [
      "an invalid image",
      { weaveImages: [image("avhost/weave:")] },
      '\'artifacts.weaveImages[0]\' must name an image like "avhost/weave:3.0.2", got "avhost/weave:"',
    ],
  ])("fails for %s", (_, artifacts, message) => {
    const create = () => rendered(artifacts);

    expect(create).toThrow(/^test: /);
    expect(create).toThrow(message);
  });

  it("fails for a value that only Terraform knows", () => {
    const stack = testStack();
    const url = new TerraformVariable(stack, "url", { type: "string" }).stringValue;

    expect(() => artifactsFile(stack, { zooKeeper: [download(url)] })).toThrow(
      new Error("test: 'artifacts.zooKeeper[0]' must be known at synth, got a token; give the string itself"),
    );
  });
});

it("takes the lab's sources in place of the default ones", () => {
  const zooKeeper = [
    { kind: "download", url: "https://artifacts.lab.internal/weave", sha256: "0".repeat(64) },
  ];
  const app = Testing.app({ context: { "cdktf-mesos:labArtifacts": { zooKeeper } } });

  expect(JSON.parse(artifactsFile(app, {}).content)).toEqual({ ...rendered({}), zooKeeper });
});
