import { Testing, TerraformStack } from "cdktf";
import { refuseMistakenPreview } from "../../../cli/deploy/mistaken-preview";
import type { QueryAll } from "../../../client/cluster/data-guard";
import type { Template } from "../../../client/stacks/template";
import { Environment, HostCluster, MesosTask } from "../../../lib";
import {
  ENVIRONMENT_VARIABLE,
  ENVIRONMENTS_FILE,
  NAMED_VARIABLE,
} from "../../../lib/contracts/environment-format";
import { writeProject } from "../../compose/projects";
import { planOf } from "./summary/plans";

const LIVE = [{ name: "pr-12-blog-web", spec: { application: "pr-12-blog" } }];

beforeEach(() => jest.replaceProperty(process, "env", { ...process.env }));
afterEach(() => jest.restoreAllMocks());

/** Checks the plan of `deploy NAME` while the preview `pr-12` is open. */
function check(name: string, hasState = false): Promise<void> {
  process.env[NAMED_VARIABLE] = JSON.stringify([name]);
  const [production, names, server] = [
    new TerraformStack(Testing.app(), "blog"),
    ["pr-*"],
    { host: "192.0.2.11" },
  ];
  const ssh = { privateKeyFile: "/keys/blog" };
  const machines = new HostCluster(production, "Mesos", {
    clusterName: "blog",
    masters: [server],
    agents: [server],
    ssh,
  });
  const environment = new Environment(production, "Environment", { names });
  const { stack } = environment;
  new MesosTask(stack, "Web", { cluster: environment.use(machines), taskName: "web", image: "a:1" });
  const template = JSON.parse(JSON.stringify(stack.toTerraform())) as Template;
  const outputs = Object.entries(template.output ?? {}).map(([key, { value }]) => [key, { after: value }]);
  const { plan } = planOf(hasState ? template : undefined, template, { tainted: /Web/ });
  const folder = writeProject({ [ENVIRONMENTS_FILE]: JSON.stringify({ names, chosen: name }) });
  return refuseMistakenPreview(
    { name, folder, lines: [], template, plan: { ...plan, output_changes: Object.fromEntries(outputs) } },
    () => (async () => [LIVE]) as QueryAll,
  );
}

it.each(["pr-12-blog-web", "pr-12-blog"])(
  "%s opens no preview, because it is a part of one",
  async (name) => {
    await expect(check(name)).rejects.toThrow(`run: npx cdktf-mesos deploy pr-12 ${name}\n`);
  },
);

it("a preview may have any other name", async () => {
  await expect(check("pr-fix-web")).resolves.toBeUndefined();
});

it("a preview of that name may be opened on purpose, and then deployed again", async () => {
  await expect(check("pr-12-blog-web", true)).resolves.toBeUndefined();
  process.env[ENVIRONMENT_VARIABLE] = "pr-12-blog-web";
  await expect(check("pr-12-blog-web")).resolves.toBeUndefined();
});
