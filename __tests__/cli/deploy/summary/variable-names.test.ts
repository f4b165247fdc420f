import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { ComposeApplication, MesosJob, MesosTask } from "../../../../lib";
import { isUnitTest } from "../../../../lib/private/unit-test";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";
import { importedCluster } from "../../../support/stacks";
import { itemsOf, planOf, synthesized } from "./plans";

// A unit test gets no fingerprints.
jest.mock("../../../../lib/private/unit-test");
jest.mocked(isUnitTest).mockReturnValue(false);

const { directory, remove } = temporaryDirectory();
afterAll(remove);

function stackWith(environment: Record<string, string>, keyLetter = "a") {
  const [privateKeyFile, compose] = [join(directory, "key"), join(directory, "compose.yaml")];
  writeFileSync(
    privateKeyFile,
    `-----BEGIN PRIVATE KEY-----\n${keyLetter.repeat(80)}\n-----END PRIVATE KEY-----\n`,
  );
  writeFileSync(compose, JSON.stringify({ services: { app: { image: "nginx:1.27", environment } } }));
  return synthesized((stack) => {
    const cluster = importedCluster(stack, { ssh: { privateKeyFile, user: "admin" } });
    const common = { cluster, image: "nginx:1.27", environment };
    new MesosTask(stack, "Web", { ...common, taskName: "web" });
    new MesosJob(stack, "Job", { ...common, jobName: "job" });
    new ComposeApplication(stack, "Blog", { cluster, applicationName: "blog", files: [compose] });
  });
}

function changes(...after: Parameters<typeof stackWith>): string[] {
  const plan = planOf(stackWith({ API_KEY: "old-value", COLOR: "red" }), stackWith(...after));
  return [...itemsOf(plan, "services"), ...itemsOf(plan, "jobs")].map((item) => item.replace(/;.*/, ""));
}

it("names the variable that changes, of a task, a job and a Compose service, without its value", () => {
  expect(changes({ API_KEY: "new-value", COLOR: "red" })).toEqual([
    "restart blog-app: changes secrets.API_KEY",
    "restart web: changes environment.API_KEY",
    "run job: changes environment.API_KEY",
  ]);
});

it("names it beside one that is added", () => {
  for (const item of changes({ API_KEY: "new-value", COLOR: "red", SIZE: "1" }))
    expect(item).toMatch(/adds \w+\.SIZE.*changes \w+\.API_KEY$/);
});

it("names none if another key has made the last deploy", () => {
  for (const item of changes({ API_KEY: "new-value", COLOR: "red" }, "b"))
    expect(item).toMatch(/changes .*a variable/);
});
