/** `run` for the services of a synthesized Compose file. Its ssh connects nowhere, and records each command. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FORMAT } from "../../../../lib/contracts/format";
import { servesApi } from "../../../support/fake-launcher";
import { BEGINS } from "../../../support/login-shells";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";

const PROGRAM = join(__dirname, "../../../../tools/bin/cdktf-mesos.js");

const CLUSTER = {
  name: "home",
  format: FORMAT,
  ssh_user: "admin",
  ssh_port: 22,
  key_file: "key",
  outdated: [],
  urls: [],
  masters: [{ host: "192.0.2.1" }],
  agents: [{ host: "192.0.2.1" }],
  node_addresses: ["10.0.1.4", "10.0.1.4"],
};
const OUTPUTS = { mesos_cluster_home_0123abcd: { value: CLUSTER } };

const OUTLINE = ["web", "db", "cache", "new", "setup"].map((name) => ({
  name,
  service: `shop-${name}`,
  application: "shop",
  cluster: "home",
  needs: name === "web" ? [{ service: "shop-db", isAwaited: true }, { service: "shop-cache" }] : [],
  isInactive: name === "setup",
}));

const COMPLETED = {
  service: "shop-cache",
  task: "shop-cache-1",
  unit: "inactive",
  mesos: [],
  completed: "F",
};

const replicas = (unit: string, mesos: object[]) =>
  JSON.stringify([
    COMPLETED,
    ...OUTLINE.slice(0, 2).map(({ service }) => ({ service, task: `${service}-1`, unit, mesos })),
  ]);

const SSH = `${BEGINS}
${servesApi(`run-once*'"check"'*) echo '{"kind":"unfilled"}' ;;
  run-once*'"now"'*) echo fill >>calls; echo '{"kind":"ended","state":"TASK_FINISHED"}' ;;
  run-once*) event '{"kind":"held","framework":"F","agent":"10.0.1.4"}'; echo '{"kind":"cancelled"}' ;;
  "start "*shop-db*) echo start >>calls ;;
  await-service*shop-db*) echo await >>calls; echo '{"outcome":"running"}' ;;
  status*) [[ -s calls ]] && echo '${replicas("active", [{ state: "TASK_RUNNING" }])}' || echo '${replicas("inactive", [])}' ;;`)}case $* in
  */usr/bin/perl*) echo enter >>calls; echo output; exit 7 ;;
  *NODE_ADDRESS*) echo 10.0.1.4 ;;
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
    "interrupt.js": 'if (process.argv.includes("--for-run")) process.exit(130);',
  };
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(directory, name), text, { mode: 0o755 });
  const env = {
    ...process.env,
    HOME: directory,
    PATH: `${directory}:${process.env.PATH}`,
    NODE_OPTIONS: "--require ./interrupt.js",
  };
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
    stderr: expect.stringContaining("if it must run: npx cdktf-mesos restart shop-cache"),
    calls: "start\nawait\nfill\nenter\n",
  });
});

it("runs no image for a typo in a service of another profile", () => {
  expect(run(OUTPUTS, "setpu", "true")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("did you mean shop-setup?"),
  });
});

it("exits with 130 if Ctrl-C stops the deploy that installs such a service", () => {
  expect(run(OUTPUTS, "setup")).toMatchObject({ status: 130, calls: "" });
});
