import { execFile } from "node:child_process";
import { chmodSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { Construct, RootConstruct } from "constructs";
import { ImageCatalog } from "../../lib/task/images/lookup/image-catalog";
import { RegistryServer } from "../rootfs/registry-server";
import { writeProject } from "./projects";

const CONFIG = {
  Env: ["KEY=canary", "PG_MAJOR=17"],
  Volumes: { "/data/": {} },
  ExposedPorts: { "80/tcp": {}, "53/udp": {} },
};
const FOUND = { volumes: ["/data"], ports: [80], postgresMajor: "17" };

const servers: RegistryServer[] = [];
afterAll(() => Promise.all(servers.map((server) => server.close())));

/** A registry with the tag `1` for two kinds of machines, and `arm` for one. */
async function registry(login?: "basic" | "token"): Promise<RegistryServer> {
  const server = new RegistryServer(login);
  servers.push(server);
  await server.listen();
  const variant = (architecture: string, config: object) => ({
    platform: { os: "linux", architecture },
    digest: server.store({ config: { digest: server.store({ config }) } }),
  });
  server.store({ manifests: [variant("arm64", {}), variant("amd64", CONFIG)] }, undefined, "1");
  server.store({ manifests: [variant("arm64", {})] }, undefined, "arm");
  return server;
}

it("reads images from registries and a builder, and later from the project's record", async () => {
  const all = await Promise.all([
    registry(),
    registry("basic"),
    registry("token"),
    registry("token"),
    registry(),
  ]);
  const [open, basic, token, foreign, gone] = all;
  await gone.close();
  const folder = writeProject({
    "cdktf.json": "{}",
    ".docker/config.json": JSON.stringify({
      auths: { [`http://${basic.host}/v2/`]: { auth: Buffer.from("me:secret").toString("base64") } },
      credHelpers: { [token.host]: "test" },
    }),
    "docker-credential-test": `#!/bin/sh\necho '{"Username":"me","Secret":"secret"}'`,
    builder: `#!/bin/sh\ncase "$*" in *:local) echo '${JSON.stringify({ Config: CONFIG })}' ;; *) exit 1 ;; esac`,
  });
  for (const program of ["docker-credential-test", "builder"]) chmodSync(join(folder, program), 0o755);
  const failed = (cause: string) => ({ unread: expect.stringContaining(cause) });
  const cases = [
    [open, "1", FOUND],
    [basic, "1", FOUND],
    [token, "1", FOUND],
    [gone, "local", FOUND],
    [open, "2", failed("no such image or tag")],
    [open, "arm", failed("no image for linux/amd64")],
    [foreign, "1", failed("docker login")],
    [gone, "1", failed("does not answer")],
  ] as const;
  const names = cases.map(([{ host }, tag]) => `${host}/org/app:${tag}`);
  const env = {
    PATH: `${folder}:${process.env.PATH}`,
    HOME: folder,
    CDKTF_MESOS_BUILDER: join(folder, "builder"),
  };
  const args = ["--require", "tsx/cjs", join(__dirname, "read-images.ts"), folder, ...names];
  const read = async () => JSON.parse((await promisify(execFile)(process.execPath, args, { env })).stdout);
  const expected = cases.map(([, , result]) => result);

  expect(await read()).toMatchObject(expected);
  expect(readFileSync(join(folder, "compose-images.json"), "utf8")).not.toMatch(/canary|secret/);

  await basic.close();
  open.store({ config: { digest: open.store({ config: {} }) } }, undefined, "2");
  expect(await read()).toMatchObject(expected);
});

it("reads the version of PostgreSQL in the digests of a pull", async () => {
  const server = await registry();
  const digests = [CONFIG, {}].map((config) =>
    server.store({ config: { digest: server.store({ config }) } }),
  );
  const images = digests.map((digest) => `${server.host}/org/app:latest@${digest}`);
  const file = join(__dirname, "../../cli/deploy/pulled-databases.ts");
  const script = "JSON.stringify(require(process.argv[1]).fetchMajors(process.argv.slice(2)))";

  const args = ["--require", "tsx/cjs", "--print", script, file, ...images];
  const { stdout } = await promisify(execFile)(process.execPath, args, { env: { PATH: process.env.PATH } });

  expect(JSON.parse(stdout)).toEqual(["17", null]);
});

it("waits only once for a registry that does not answer, however many tasks ask", () => {
  const folder = writeProject({
    "cdktf.json": "{}",
    curl: `#!/bin/sh\ncat >/dev/null; echo >>"$0.calls"; echo "0 000 28 none"`,
  });
  chmodSync(join(folder, "curl"), 0o755);
  const env = { PATH: `${folder}:${process.env.PATH}`, HOME: folder, CDKTF_MESOS_BUILDER: "false" };
  const root = new RootConstruct();

  const causes = ["one.test/a", "one.test/b", "two.test/a", "two.test/a"].map((name, index) => {
    const catalog = new ImageCatalog(new Construct(root, `Task${index}`), folder, env);
    return catalog.read([name]).get(name)?.unread;
  });

  expect(causes).toEqual(Array(4).fill("the registry does not answer"));
  expect(readFileSync(join(folder, "curl.calls"), "utf8")).toBe("\n\n");
});
