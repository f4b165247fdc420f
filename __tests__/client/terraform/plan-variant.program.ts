import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { StackRunner } from "../../../client/terraform/stack-runner";

const stack = (version: string, depends_on: string[]) => ({
  terraform: { backend: { local: { path: "../../../app.tfstate" } } },
  output: { constant: { value: version, depends_on: ["terraform_data.web"] } },
  resource: {
    terraform_data: {
      db: { triggers_replace: version },
      web: {
        depends_on,
        triggers_replace: `${version} \${file("asset")} \${path.cwd}`,
        provisioner: [{ "local-exec": { command: `echo ${version} >ran` } }],
      },
    },
  },
});

let project: string;
beforeEach(() => (project = fs.mkdtempSync(path.join(os.tmpdir(), "variant-"))));
afterEach(() => fs.rmSync(project, { recursive: true }));

it("the plan of a changed copy is applied in the stack's own folder, and leaves the rest for the next plan", async () => {
  const { signal } = new AbortController();
  const folder = path.join(project, "cdktf.out/stacks/app");
  fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(path.join(folder, "asset"), "text");
  const declare = (version: string) => {
    fs.writeFileSync(path.join(folder, "cdk.tf.json"), JSON.stringify(stack(version, ["terraform_data.db"])));
    return new StackRunner(project, "app");
  };
  const first = declare("1");
  await first.withPlan({}, ({ plan = {} }) => first.apply(plan, { signal }));

  const runner = declare("2");
  const { plan = {} } = await runner.planVariant(stack("2", []), { targets: ["terraform_data.web"] }, signal);
  expect(plan.output_changes).toMatchObject({ constant: { before: "1", after: "2" } });
  await runner.apply(plan, { signal });

  const rest = await runner.withPlan({}, (next) => next.plan?.resource_changes ?? []);
  expect(rest.map(({ address, change }) => `${address} ${change.actions.join()}`)).toEqual([
    "terraform_data.db delete,create",
    "terraform_data.web no-op",
  ]);
  expect(fs.readFileSync(path.join(folder, "ran"), "utf8")).toBe("2\n");
  expect(fs.readdirSync(path.join(project, "cdktf.out")).join()).not.toContain("variant");
});
