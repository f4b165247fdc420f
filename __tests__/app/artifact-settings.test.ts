import { gunzipSync } from "node:zlib";

import { Instance } from "@cdktf/provider-aws/lib/instance";

import { MesosStack, readContext, StateLocation } from "../../lib/app/index";
import { readSettings } from "../../lib/app/settings/read-settings";
import { testApp } from "../support/stacks";
import { resourcesOf } from "../support/template";

const SHA256 = "9e6207ab67434c0cff4cebb0f96772674c72da0675f547650b222daed1471c79";
const NAMES = "mesos, weaveImages, zooKeeper, node";

/** One of each kind, as a machine reads it and as cdktf.json has it. */
const ROUTES = {
  mesos: [
    {
      kind: "apt",
      package: "aventer-mesos",
      version: "1.11.0-0.9.0",
      url: "http://10.0.0.2/Debian",
      keyUrl: "http://10.0.0.2/key.asc",
      keyFingerprint: "BA227EBC312D2E43498A533963F8CEE149ACA59E",
    },
    { kind: "download", url: "http://10.0.0.2/mesos.deb", allowUnverified: true },
  ],
  weaveImages: [{ kind: "image", image: "registry.example/avhost/weave:3.0.2" }],
  zooKeeper: [{ kind: "onImage" }, { kind: "distribution", package: "zookeeperd" }],
  node: [{ kind: "download", url: "https://files.example/node.tar.gz", sha256: "0".repeat(64) }],
};

const readArtifacts = (artifacts: unknown, artifactMirror: unknown) =>
  readContext({}, { artifacts, artifactMirror }).artifacts;

/** What the machines of the app are told. */
function told(artifacts: unknown, mirror?: unknown) {
  const state = StateLocation.from("/", undefined);
  const stack = new MesosStack(testApp(), "mesos", readSettings({}), state, readArtifacts(artifacts, mirror));
  const [{ user_data_base64 }] = resourcesOf(stack, Instance);
  const text = gunzipSync(Buffer.from(user_data_base64, "base64")).toString();
  const { write_files } = JSON.parse(text.replace(/^#cloud-config\n/, ""));
  const file = write_files.find(({ path }: { path: string }) => path === "/etc/cdktf-mesos/artifacts.json");
  return JSON.parse(file.content);
}

describe("context.artifacts", () => {
  it("reads sources in the format of machines, and leaves the others unchanged", () => {
    expect(told(ROUTES)).toEqual(ROUTES);
    expect(told({ mesos: ROUTES.mesos }).zooKeeper).toEqual(told(undefined).zooKeeper);
  });

  it("accepts a mirror", () => {
    expect(
      told(
        { mesos: [{ kind: "download", url: "http://10.0.0.2/weave", sha256: SHA256 }] },
        "http://10.0.0.9/files",
      ).mesos[0].url,
    ).toBe("http://10.0.0.9/files/10.0.0.2/weave");
  });

  it("accepts missing and empty settings", () => {
    expect(readArtifacts(undefined, undefined)).toEqual({});
    expect(readArtifacts({}, undefined)).toEqual({ artifacts: {} });
  });

  it("leaves the validation of values to the cluster", () => {
    expect(() => told({ mesos: [{ kind: "download", url: "http://10.0.0.2/weave" }] })).toThrow(
      /mesos\/Cluster: 'artifacts\.mesos\[0\]' must have a sha256.*"http:\/\/10\.0\.0\.2\/weave".*allowUnverified/,
    );
  });

  const object = `artifacts in cdktf.json must be an object with lists of sources by the names ${NAMES}, got`;
  const kind =
    "artifacts.mesos[0] in cdktf.json must be an object whose kind is one of distribution, apt, download, image, onImage, got";
  const mesos = (source: unknown) => ({ mesos: [source] });

  it.each<[unknown, string]>([
    [[], `${object} []`],
    [null, `${object} null`],
    ["weave", `${object} "weave"`],
    [{ mesosdns: [] }, `artifacts.mesosdns in cdktf.json is not a key of artifacts; there are ${NAMES}`],
    [{ mesos: "apt" }, 'artifacts.mesos in cdktf.json must be a list of sources, got "apt"'],
    [mesos("apt"), `${kind} "apt"`],
    [mesos(null), `${kind} null`],
    [mesos({ url: "x" }), `${kind} {"url":"x"}`],
    [mesos({ kind: "deb" }), `${kind} {"kind":"deb"}`],
    [mesos({ kind: "toString" }), `${kind} {"kind":"toString"}`],
    [
      mesos({ kind: "distribution", name: "mesos" }),
      'artifacts.mesos[0] in cdktf.json must have package, got {"kind":"distribution","name":"mesos"}',
    ],
    [
      mesos({ kind: "apt", package: "mesos" }),
      "artifacts.mesos[0] in cdktf.json must have package, url, keyUrl, keyFingerprint, and may have version, " +
        'got {"kind":"apt","package":"mesos"}',
    ],
    [
      mesos({ kind: "download", url: "x", allowUnverified: "yes" }),
      "artifacts.mesos[0] in cdktf.json must have url, and may have sha256, allowUnverified, " +
        'got {"kind":"download","url":"x","allowUnverified":"yes"}',
    ],
    [
      mesos({ kind: "image", image: 7 }),
      'artifacts.mesos[0] in cdktf.json must have image, got {"kind":"image","image":7}',
    ],
    [
      mesos({ kind: "onImage", path: "/usr/bin" }),
      'artifacts.mesos[0] in cdktf.json must have nothing but its kind, got {"kind":"onImage","path":"/usr/bin"}',
    ],
  ])("fails for %j", (artifacts, message) => {
    expect(() => readArtifacts(artifacts, undefined)).toThrow(new Error(`context.${message}`));
  });

  it("fails for a mirror that is not a text", () => {
    expect(() => readArtifacts(undefined, ["http://10.0.0.9"])).toThrow(
      new Error('context.artifactMirror in cdktf.json must be a string, got ["http://10.0.0.9"]'),
    );
  });
});
