import { join } from "node:path";
import { App, TerraformStack, Testing } from "cdktf";

import { ComposeApplication, type IMesosCluster, MesosJob, MesosTask } from "../../lib";
import { writeProject } from "../compose/projects";
import { importedCluster } from "../support/stacks";
import type { Block } from "../support/template";

const pem = (letter: string, end = "\n") =>
  ["-----BEGIN PRIVATE KEY-----", letter.repeat(64), "-----END PRIVATE KEY-----", ""].join(end);

const keys = writeProject({
  a: pem("a"),
  windows: pem("a", "\r\n"),
  b: pem("b"),
  "a.pub": `ssh-rsa ${"a".repeat(99)}`,
});

type Declare = (cluster: IMesosCluster) => unknown;

/** The resource that records the spec. cdktf sets `CDKTF_OUTDIR` for a real synth. */
function recordOf(declare: Declare, key = "a", isReal = true): Block {
  const outdir = writeProject({});
  const env = jest.replaceProperty(process, "env", {
    ...process.env,
    ...(isReal && { CDKTF_OUTDIR: outdir }),
  });
  try {
    const stack = new TerraformStack(new App({ outdir, stackTraces: false }), "test");
    declare(importedCluster(stack, { ssh: { privateKeyFile: join(keys, key) } }));
    const resources = Object.values<Block>(JSON.parse(Testing.synth(stack)).resource.null_resource);
    return resources.find(({ triggers }) => "spec" in triggers) as Block;
  } finally {
    env.restore();
  }
}

const printsOf = (declare: Declare, key?: string): Record<string, string> =>
  JSON.parse(recordOf(declare, key).triggers.fingerprints);

const common = (MODE: string) => ({ image: "nginx", args: ["serve"], environment: { MODE, LEVEL: "info" } });
const task =
  (mode: string): Declare =>
  (cluster) =>
    new MesosTask(cluster, "Web", { cluster, taskName: "web", ...common(mode) });
const job =
  (mode: string): Declare =>
  (cluster) =>
    new MesosJob(cluster, "Web", { cluster, jobName: "web", ...common(mode) });
const compose =
  (mode: string, applicationName = "blog"): Declare =>
  (cluster) => {
    const folder = writeProject({
      "compose.yaml": "services: { web: { image: nginx, environment: { MODE: $MODE, LEVEL: info } } }",
      ".env": `MODE=${mode}`,
    });
    const services = { web: { keepImageVolumes: false } };
    return new ComposeApplication(cluster, "Blog", {
      cluster,
      applicationName,
      files: [join(folder, "compose.yaml")],
      services,
    });
  };

test.each([
  ["a task", task, "environment.MODE"],
  ["a job", job, "environment.MODE"],
  ["a Compose service", compose, "secrets.MODE"],
])("a plan names the variable of %s that changes, without its value", (_, declare, name) => {
  const [before, after] = [printsOf(declare("sesame")), printsOf(declare("simsim"))];

  expect(Object.keys(after).filter((one) => before[one] !== after[one])).toEqual([name]);
  expect(Object.keys(after).join()).toContain("LEVEL");
  expect(JSON.stringify(before)).not.toContain("sesame");
});

test("another name changes no fingerprint, and no hash of secrets", () => {
  const [one, other] = ["blog", "journal"].map((name) => {
    const { spec, fingerprints } = recordOf(compose("a", name)).triggers;
    return { ...JSON.parse(spec), fingerprints };
  });

  expect(other.name).not.toBe(one.name);
  expect(other.fingerprints).toContain("secrets.MODE");
  expect(other.secretsHash).toMatch(/^[0-9a-f]{5}$/);
  expect(other).toMatchObject({ fingerprints: one.fingerprints, secretsHash: one.secretsHash });
});

test("no fingerprint can be computed without the key, and another key replaces nothing", () => {
  const [one, other] = [recordOf(task("a")), recordOf(task("a"), "b")];
  const prints = [one, other].flatMap(({ triggers }) =>
    Object.values<string>(JSON.parse(triggers.fingerprints)),
  );

  expect(new Set(prints).size).toBe(prints.length);
  expect({ ...one.triggers, fingerprints: "" }).toEqual({ ...other.triggers, fingerprints: "" });
  expect(one.lifecycle.ignore_changes).toContain('triggers["fingerprints"]');
});

test("a copy of the key with other line ends gives the same", () => {
  expect(printsOf(task("a"), "windows")).toEqual(printsOf(task("a")));
});

test.each([
  ["with a public key", "a.pub", true],
  ["without the file", "missing", true],
  ["in a unit test", "a", false],
])("there are none %s", (_, key, isReal) => {
  expect(recordOf(task("a"), key, isReal).triggers).not.toHaveProperty("fingerprints");
});
