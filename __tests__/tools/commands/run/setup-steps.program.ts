/** `run` for the services of a synthesized Compose file. Its ssh connects nowhere, and records each command. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BEGINS } from "../../../support/login-shells";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const PROGRAM = join(__dirname, "../../../../tools/bin/cdktf-mesos.js");

const CLUSTER = {
  ...{ name: "home", ssh_user: "admin", ssh_port: 22, key_file: "key", outdated: [], urls: [] },
  ...{
    masters: [{ host: "192.0.2.1" }],
    agents: [{ host: "192.0.2.1" }],
    node_addresses: ["10.0.1.4", "10.0.1.4"],
  },
};
const OUTPUTS = { mesos_cluster_home_0123abcd: { value: CLUSTER } };

const OUTLINE = ["web", "db", "new"].map((name) => ({
  ...{ name, service: `shop-${name}`, application: "shop", cluster: "home" },
  needs: name === "web" ? [{ service: "shop-db", isAwaited: true }] : [],
}));

const replicas = (unit: string, mesos: object[]) =>
  JSON.stringify(OUTLINE.slice(0, 2).map(({ service }) => ({ service, task: `${service}-1`, unit, mesos })));

const SSH = `${BEGINS}
case $* in
  */usr/bin/perl*) echo enter >>calls; echo output; exit 7 ;;
  *--service*)
    case $(grep -m 1 '^{"service"') in
      *'"check"'*) exit 5 ;;
      *'"now"'*) echo fill >>calls ;;
      *) echo held F 10.0.1.4; cat >/dev/null ;;
    esac ;;
  *NODE_ADDRESS*) echo 10.0.1.4 ;;
  *resume-service?shop-db*) echo start >>calls ;;
  *wait-service?shop-db*) echo await >>calls; echo waited ;;
  */bin/status*) [[ -s calls ]] && echo '${replicas("active", [{ state: "TASK_RUNNING" }])}' || echo '${replicas("inactive", [])}' ;;
esac`;

const { directory, remove } = temporaryDirectory();
afterAll(remove);

function run(outputs: object, ...args: string[]) {
  mkdirSync(join(directory, "cdktf.out/stacks/mesos"), { recursive: true });
  const files = {
    "cdktf.out/stacks/mesos/cdk.tf.json": JSON.stringify({
      "//": { mesos_compose: { shop: OUTLINE } },
      output: OUTPUTS,
    }),
    terraform: `#!/bin/bash\necho '${JSON.stringify(outputs)}'`,
    ssh: `#!/bin/bash\n${SSH}`,
    calls: "",
  };
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(directory, name), text, { mode: 0o755 });
  const env = { ...process.env, HOME: directory, PATH: `${directory}:${process.env.PATH}` };
  const { status, stdout, stderr } = spawnSync(process.execPath, [PROGRAM, "run", ...args], {
    cwd: directory,
    env,
    encoding: "utf8",
  });
  return { status, stdout, stderr, calls: readFileSync(join(directory, "calls"), "utf8") };
}

it.each([
  ["the service", OUTPUTS],
  ["its cluster", {}],
])("advises deploy --no-start, and runs no image, if %s is not deployed", (_, outputs) => {
  expect(run(outputs, "new", "true")).toMatchObject({
    status: 2,
    stderr: expect.stringMatching(/npx cdktf-mesos deploy --no-start\n$/),
  });
});

it("fills new volumes before the command, and names stopped dependencies", () => {
  expect(run(OUTPUTS, "web", "true")).toMatchObject({
    calls: "fill\nenter\n",
    stderr: expect.stringContaining("stopped: shop-db; to start them, add --deps"),
  });
});

it("starts them with --deps, and leaves the output and the exit code to the command", () => {
  expect(run(OUTPUTS, "--deps", "web", "true")).toMatchObject({
    status: 7,
    stdout: "output\n",
    calls: "start\nawait\nfill\nenter\n",
  });
});
