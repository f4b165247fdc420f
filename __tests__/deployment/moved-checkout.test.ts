/** A pipeline saves a plan in one checkout, and applies it with the same `cdktf.out` in a checkout at another path. */
import * as fs from "node:fs";
import { dirname, join, resolve } from "node:path";
import { Readable } from "node:stream";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, LocalBackend, TerraformStack } from "cdktf";

import { writeFolder } from "../../cli/commands/save-artifacts/write-folder";
import { declaredUploads } from "../../client/cluster/volumes/uploads";
import { readStack } from "../../client/stacks/stack-files";
import { allResourcesOf, provisionersIn } from "../../client/stacks/template";
import { ComposeApplication, HostCluster, MesosCluster, MesosTask, Monitoring } from "../../lib";
import { STATE_COPY_FILE } from "../../lib/contracts/state-copy-format";
import { writeProject } from "../compose/projects";
import { testCluster } from "../support/stacks";
import type { Block } from "../support/template";

const FILES = {
  "compose.yaml": `services:
  web:
    build: ./web
    env_file: web.env
    secrets: [token]
    volumes: ["./site:/site", "./web.conf:/etc/web.conf:ro"]
secrets:
  token: { file: ./token }`,
  "web/Dockerfile": "FROM scratch\nCOPY . /",
  "web.env": "PASSWORD=secret",
  "web.conf": "listen 80",
  token: "secret",
  "site/index.html": "hello",
  "cluster/cdktf.json": "{}",
  "services/cdktf.json": "{}",
};

const start = process.cwd();
const planned = writeProject(FILES);
const applied = join(dirname(planned), "another/checkout");
const stackFolder = (project: string, stack: string) => join(applied, project, "cdktf.out/stacks", stack);

function synthesize(project: string, declare: (stackOf: (name: string) => TerraformStack) => void): void {
  process.chdir(join(planned, project));
  const app = new App({ outdir: resolve("cdktf.out"), stackTraces: false });
  declare((name) => {
    const stack = new TerraformStack(app, name);
    new LocalBackend(stack, { path: `../../../terraform.${name}.tfstate` });
    return stack;
  });
  app.synth();
}

beforeAll(async () => {
  await writeFolder(join(planned, "cluster/artifacts"), async (store) => {
    for (const name of ["mesos-debian-12.deb", "weave.tar.gz"]) await store(name, Readable.from(name));
  });
  synthesize("cluster", (stackOf) => {
    const [stack, aws, hosts] = [stackOf("hosts"), stackOf("aws"), [{ host: "192.0.2.1" }]];
    const cluster = new HostCluster(stack, "Hosts", {
      clusterName: "hosts",
      masters: hosts,
      agents: hosts,
      ssh: { privateKeyFile: "~/.ssh/demo" },
      artifactFolder: resolve("artifacts"),
    });
    new ComposeApplication(stack, "Blog", { cluster, files: [resolve("../compose.yaml")] });
    stack.addOverride("terraform.backend.local.path", "../../../overridden.tfstate");
    new AwsProvider(aws, "Aws", { region: "eu-west-1" });
    new Monitoring(aws, "Monitoring", { cluster: testCluster(aws, { artifactFolder: "artifacts" }) });
  });
  synthesize("services", (stackOf) => {
    const stack = stackOf("services");
    const cluster = MesosCluster.fromProject(stack, "Cluster", "../cluster", { cluster: "hosts" });
    new MesosTask(stack, "Api", { cluster, taskName: "api", image: "nginx:1.27" });
  });
  process.chdir(start);
  fs.mkdirSync(dirname(applied));
  fs.renameSync(planned, applied);
});

afterAll(() => process.chdir(start));

describe("after the checkout has moved", () => {
  it.each([
    ["cluster", "hosts"],
    ["cluster", "aws"],
    ["services", "services"],
  ])("only an upload's fallback has the old path in %s's stack %s", (project, stack) => {
    const folder = stackFolder(project, stack);
    const files = fs.readdirSync(folder, { recursive: true, encoding: "utf8" });
    const textOf = (file: string) => fs.readFileSync(join(folder, file), "utf8");

    const naming = files.filter(
      (file) => fs.statSync(join(folder, file)).isFile() && textOf(file).includes(planned),
    );

    expect(files).toContain("cdk.tf.json");
    expect(naming.filter((file) => !textOf(file).includes('"relativeSource"'))).toEqual([]);
  });

  it("an upload reads the new checkout", () => {
    const folder = stackFolder("cluster", "hosts");

    expect(declaredUploads(readStack(folder), folder).map(({ manifest }) => manifest.source)).toContain(
      join(applied, "site"),
    );
  });

  it.each(["hosts", "aws"])("Terraform finds the saved artifacts of the stack %s", (stack) => {
    const folder = stackFolder("cluster", stack);
    const folders = allResourcesOf(readStack(folder))
      .flatMap(({ args }) => provisionersIn(args, "file"))
      .filter(({ destination }) => /\.deb$|weave\.tar\.gz$/.test(String(destination)))
      .map(({ source }) => dirname(resolve(folder, String(source))));

    expect(new Set(folders)).toEqual(new Set([join(applied, "cluster/artifacts")]));
  });

  it("the steps and another project find the state, whose path an override has set", () => {
    const [own, other] = [stackFolder("cluster", "hosts"), stackFolder("services", "services")];
    const { stateFile } = JSON.parse(fs.readFileSync(join(own, STATE_COPY_FILE), "utf8")) as Block;
    const [reader] = Object.values<Block>(readStack(other).data?.terraform_remote_state ?? {});

    expect(resolve(own, stateFile)).toBe(join(applied, "cluster/overridden.tfstate"));
    expect(resolve(other, reader?.config.path)).toBe(resolve(own, stateFile));
  });
});
