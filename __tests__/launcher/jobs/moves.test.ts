/** Finished work still counts after a job or a service has moved. */
import { COMMANDS } from "../../../machines/launcher/commands";
import type { Command } from "../../../machines/launcher/commands/command";
import { jobFile, readJob } from "../../../machines/launcher/jobs/job-files";
import { readCompletion, writeCompletion } from "../../../machines/launcher/model/completion";
import { asDeploy } from "../support/as-deploy";
import { jobSettings, specOf, volumeOf } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

interface Version {
  readonly volume?: string;
  readonly stack?: string;
  readonly label?: string;
}

const RAN = "20261224020000";

let host: TestHost;
let deploys: number;
beforeEach(() => {
  [host, deploys] = [new TestHost(), 0];
  host.processes.run = async () => ({ code: 0, stdout: "", stderr: "" });
});

async function command(name: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await host.run(name, COMMANDS[name] as Command, asDeploy(name, args));
  if (code !== 0) throw new Error(stderr);
  return stdout;
}

/** Installs `work`, and returns the generation. */
async function install(
  kind: "job" | "service",
  { volume = "db@one", stack = "a", label = "" }: Version = {},
) {
  const generation = `2026122401000${++deploys}`;
  const own = kind === "job" ? { job: jobSettings() } : { replicas: 1 };
  const definition = specOf({
    name: "work",
    volumes: [volumeOf(`volume-${volume}`)],
    labels: { label },
    ...own,
  });
  host.files.put("/up/work.json", `${JSON.stringify(definition)}\n`);
  await command(`install-${kind}`, "work", "/up/work.json", generation, `--owner=${stack}/${stack}`);
  return generation;
}

test.each<[string, Version[], boolean]>([
  ["moves to another stack", [{ stack: "b" }], true],
  ["follows its volume", [{ volume: "db@two" }], true],
  ["moves twice", [{ stack: "b" }, { stack: "b", volume: "db@two" }], true],
  ["moves with an edit", [{ stack: "b", label: "new" }], false],
  ["moves, and is then edited", [{ stack: "b" }, { stack: "b", label: "new" }], false],
  ["gets another volume", [{ volume: "other@two" }], false],
  ["is declared again by its stack", [{}], false],
])("if a job %s, a deploy accepts its earlier run or not", async (_, versions, isAccepted) => {
  await install("job");
  const before = readJob(host, "work");
  const run = [`work-1-${RAN}`, "TASK_FINISHED", 1, 2, before?.hash, "A-1", "F-1", "\n"];
  host.files.put(jobFile(host, "work", "runs"), run.join("\t"));
  for (const version of versions) await install("job", version);

  expect((await command("run-job", "work", "once")).includes(RAN)).toBe(isAccepted);
  expect(readJob(host, "work")?.declaredAt === before?.declaredAt).toBe(isAccepted);
});

test.each<[string, Version, true | undefined]>([
  ["follows its volume", { volume: "db@two" }, true],
  ["is also edited", { volume: "db@two", label: "new" }, undefined],
])("if a completed service %s, it stays completed or not", async (_, version, holds) => {
  const task = `work-1-${await install("service")}`;
  writeCompletion(host, task, { task, framework: "F-1", agent: "A-1", holds: true, serial: 1 });

  expect(readCompletion(host, `work-1-${await install("service", version)}`)?.holds).toBe(holds);
});
