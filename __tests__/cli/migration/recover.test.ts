// `recover` with the recorded state of an earlier release, after all hosts are lost.
import { clusterOf } from "../../../client/cluster/deployed-cluster";
import { volumeNamed } from "../../../client/cluster/volumes/deployed-volumes";
import { chooseHostCluster } from "../../../cli/commands/recover/declared";
import { sourceOf } from "../../../cli/commands/recover/sources";
import { checkOldRecovery } from "../../../cli/migration/old-commands-recover";
import type { StackRunner } from "../../../client/terraform/stack-runner";
import { firstOf, upgraded } from "./recorded";

const [UNPROTECTED, PROTECTED] = ["77708a9c/compose", "62b1d828/compose"];

/** The recorded program with more lines. */
function recovered(id: string, lines: string, before = "app.synth()") {
  const program = (text: string) => text.replace(before, `${lines}\n$&`);
  const { name, stacks } = upgraded(id, { files: { "main.ts": program } });
  const runners = stacks.map(
    ({ state, ...stack }) =>
      ({ ...stack, read: async () => [JSON.stringify(state)] }) as unknown as StackRunner,
  );
  return { stacks, check: () => checkOldRecovery(runners, name) };
}

const task = (name: string, more = "") =>
  `new (require("cdktf-mesos").MesosTask)(stack, "${name}", { cluster, taskName: "${name}", image: "registry.example/test/box:1", ${more} });`;

describe("a cluster that was not protected", () => {
  const pair = (more: string) =>
    recovered(
      UNPROTECTED,
      task("db", "ports: [5432]") + task("web", `environment: { DB_HOST: "db" }, ${more}`),
    );

  it("is refused if a task has the host name of another, and no link", async () => {
    await expect(pair("").check()).rejects.toThrow(
      /nothing was changed[^]*^- web has the host name of db, which protection would block; add to its links/m,
    );
  });

  it("is told which tasks are protected from now on", async () => {
    const { lines } = await pair('links: [{ taskName: "db", port: 5432 }]').check();

    expect(lines.join("\n")).toMatch(/app-db, .*, web: protected from now on/);
  });
});

it("a cluster that was protected may name a host that it could never reach", async () => {
  const { check } = recovered(PROTECTED, 'environment: { DB_HOST: "app-db" },', 'taskName: "plain"');

  expect((await check()).lines.join()).not.toContain("protected");
});

it("a volume that the old cluster never had starts empty only with consent, and is not called lost", async () => {
  const { stacks, check } = recovered(UNPROTECTED, task("db", "keepImageVolumes: true"));
  const { template } = firstOf(stacks);
  const { output } = chooseHostCluster(new Map([["my-app", template]]), {});
  const cluster = clusterOf(output, "/none", template.output);
  const { whyNoBackup } = await check();
  const source = (name: string) => {
    const volume = volumeNamed(cluster, name);
    return sourceOf(cluster, volume, stacks, { from: "" }, whyNoBackup(volume));
  };

  await expect(source("image-volumes")).rejects.toThrow(
    /^the old cluster had no volume image-volumes, .* db .*\n.* --start-empty image-volumes$/,
  );
  await expect(source("app-data")).rejects.toThrow("the volume app-data is lost");
});
