import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import type { ArtifactRoute } from "../../../../lib/contracts/artifact-route";
import { EXIT_CODES } from "../../../../machines/protocol/exit-codes";
import type { ProvisionerInputs } from "../../../../lib/contracts/provisioner-inputs";
import { RegistryServer } from "../../../rootfs/registry-server";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";
import { freePort } from "../../../support/free-port";
import { runProgram } from "../../../support/terraform";
import { FileServer } from "../artifacts/file-server";
import { environmentFor, provisionerBundle } from "./support";

type Input = ProvisionerInputs["check-downloads"];

const REFUSED = EXIT_CODES.missingDownload;

const { directory, remove } = temporaryDirectory();
const files = new FileServer();
const registries = {
  open: new RegistryServer(),
  basic: new RegistryServer("basic"),
  token: new RegistryServer("token"),
  foreign: new RegistryServer("token"),
  refusing: new RegistryServer("token", "another password"),
};
const servers = [files, ...Object.values(registries)];

beforeAll(async () => {
  await Promise.all(servers.map((one) => one.listen()));
  for (const one of Object.values(registries)) one.store({}, undefined, "1");
  const { open, basic, token, refusing } = registries;
  const auths = Object.fromEntries(
    [open, basic, token, refusing].map(({ host }) => [host, { auth: btoa("me:secret") }]),
  );
  mkdirSync(join(directory, ".docker"));
  writeFileSync(join(directory, ".docker/config.json"), JSON.stringify({ auths }));
});
afterAll(() => Promise.all([...servers.map((one) => one.close()), remove()]));

function run(routes: Input["routes"], more: Partial<Input> = {}, env: NodeJS.ProcessEnv = {}) {
  const input = { path: "shop/Mesos", isNew: true, routes, codenames: ["trixie", "noble"], ...more };
  return runProgram(process.execPath, [provisionerBundle()], {
    env: { PATH: process.env.PATH, HOME: directory, ...environmentFor("check-downloads", input), ...env },
  });
}

const download = (path: string): ArtifactRoute => ({ kind: "download", url: `${files.url}${path}` });
const apt = (): ArtifactRoute => ({
  kind: "apt",
  package: "mesos",
  version: "1.11* 1.12*",
  url: `${files.url}/apt`,
});
const index = (version: string) =>
  `Package: mesos\nVersion: ${version}\nFilename: pool/mesos.deb\nSHA256: ${"a".repeat(64)}\n`;
const DIST = "/apt/noble/dists/noble";
const INDEX = `${DIST}/main/binary-amd64/Packages`;

it("names each program that no source has, with its sources", async () => {
  files.reset({ "/gone.tar.gz": 410 });
  const weaveImages = [{ kind: "image", image: `${registries.token.host}/org/app:2` }] as const;

  expect(
    await run({ mesos: [apt(), download("/mesos.deb")], weaveImages, node: [download("/gone.tar.gz")] }),
  ).toEqual({
    code: REFUSED,
    output: [
      "shop/Mesos: 'artifacts.mesos' must have a source of Mesos that exists, but each says that it does not:",
      `  mesos 1.11* 1.12* in ${files.url}/apt`,
      `  ${files.url}/mesos.deb`,
      "shop/Mesos: 'artifacts.weaveImages' must have a source of Weave that exists, but each says that it does not:",
      `  ${weaveImages[0].image}`,
      "shop/Mesos: 'artifacts.node' must have a source of Node that exists, but each says that it does not:",
      `  ${files.url}/gone.tar.gz`,
      "No machine was created or changed. Name another source in 'artifacts', or set 'artifactMirror' or 'artifactFolder'.",
      "To deploy without this lookup, set CDKTF_MESOS_IMAGE_LOOKUP=off\n",
    ].join("\n"),
  });
});

it.each([
  ["has the file", "content"],
  ["has more than the limit of an answer", Buffer.alloc(5 * 2 ** 20)],
  ["wants a login", 401],
  ["refuses", 403],
  ["is busy", 429],
  ["fails", 503],
  ["never answers", null],
])("passes if one of two servers %s", async (_, reply) => {
  files.reset({ "/second.deb": reply });
  expect(await run({ mesos: [download("/first.deb"), download("/second.deb")] })).toEqual({
    code: 0,
    output: "",
  });
  expect(files.requests).toHaveLength(2);
});

it("passes if a source cannot be reached, or is the distribution", async () => {
  files.reset({});
  const closed = { kind: "download", url: `http://127.0.0.1:${await freePort()}/node.tar.gz` } as const;
  const mesos = [download("/first.deb"), { kind: "distribution", package: "mesos" }] as const;
  expect(await run({ mesos, node: [closed] })).toEqual({ code: 0, output: "" });
});

it.each([
  ["the version in its compressed index", { [`${INDEX}.gz`]: gzipSync(index("1.12.0")) }, 0],
  ["the version in its plain index", { [INDEX]: index("1.11.0") }, 0],
  ["an index in another compression", { [`${DIST}/InRelease`]: "signed" }, 0],
  ["a damaged index", { [`${INDEX}.gz`]: "<html>" }, 0],
  ["a proxy's page in place of its index", { [INDEX]: "<html>" }, 0],
  ["an error", { [`${INDEX}.gz`]: 500 }, 0],
  ["only another version", { [`${INDEX}.gz`]: gzipSync(index("1.10.0")) }, REFUSED],
  ["the version only for another system", { [INDEX.replaceAll("noble", "jammy")]: index("1.11.0") }, REFUSED],
])("judges a repository with %s", async (_, served, code) => {
  files.reset(served);
  expect(await run({ mesos: [apt()] })).toMatchObject({ code });
});

it.each([
  ["token", "1", 0],
  ["token", "2", REFUSED],
  ["basic", "2", REFUSED],
  // none of these says 404 to a login
  ["open", "2", 0],
  ["foreign", "2", 0],
  ["refusing", "2", 0],
] as const)("asks the %s registry for the tag %s with HEAD, and ends with %d", async (name, tag, code) => {
  const { host, methods } = registries[name];
  expect(await run({ weaveImages: [{ kind: "image", image: `${host}/org/app:${tag}` }] })).toMatchObject({
    code,
  });
  expect(new Set(methods)).toEqual(new Set(["HEAD"]));
});

it.each([
  [{ isNew: false }, {}],
  [{}, { SIMULATED_AWS_ACCOUNT: "true" }],
  [{}, { TF_REATTACH_PROVIDERS: "{}" }],
  [{}, { CDKTF_MESOS_IMAGE_LOOKUP: "off" }],
])("asks nobody with %j and %j", async (input, env) => {
  files.reset({});
  expect(await run({ mesos: [download("/mesos.deb")] }, input, env)).toEqual({ code: 0, output: "" });
  expect(files.requests).toEqual([]);
});
