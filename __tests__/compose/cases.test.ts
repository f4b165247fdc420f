/** Each folder in `cases` stands for a kind of fault. The other tests here have their siblings. */
import { join } from "node:path";
import { Testing } from "cdktf";
import { ComposeApplication } from "../../lib";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { testCluster, testStack } from "../support/stacks";

const FOLDER = join(__dirname, "cases");
const IMAGE_VOLUMES = "/.image-volumes";

const keeps = (path: string) => ({ writable: expect.arrayContaining([path]) });

/** The properties of each case's tasks, in the order of its file. */
const CASES: Readonly<Record<string, readonly object[]>> = {
  "code-not-in-image": [keeps("/app")],
  "compose-file-variable": [{ taskName: "app-web" }, { taskName: "app-worker" }],
  "data-taken-for-code": [keeps("/app/invoices")],
  "dollar-in-password": [{ secrets: { POSTGRES_PASSWORD: expect.anything() } }],
  "heap-in-command": [{ memoryLimitMiB: 12288 }],
  "image-volume": [keeps(IMAGE_VOLUMES), keeps(IMAGE_VOLUMES), keeps(IMAGE_VOLUMES)],
  "jobs-by-name": [{ mayComplete: true }, { taskName: "app-migration-worker" }],
  "latin-1": [{ image: "nginx:1.27" }],
  "literal-secrets": [{ secrets: { LICENSE: expect.anything(), NOTIFY_URL: expect.anything() } }],
  "name-from-variable": [{ image: "registry.example.com/blog:1" }],
  "plain-proxy": [{}, { fixedAddress: true }],
  "proxy-labels": [{ routes: [{ host: "wiki.example.com", path: "/docs", port: 80 }] }],
  "tag-from-variable": [{ image: "registry.example.com/auth:1.4" }],
  "variables-of-npx": [{ image: "node:22" }],
  "writable-folder": [keeps("/var/www/html/wp-content")],
};

it.each(Object.keys(CASES))("%s gives the right tasks, and shows no secret", (name) => {
  const stack = testStack();
  const cluster = testCluster(stack, {
    router: { cidrs: ["0.0.0.0/0"] },
  });
  new ComposeApplication(stack, "App", { cluster, files: [join(FOLDER, name)] });
  const tasks = TaskRegistry.of(cluster).specs.map((spec) => ({
    ...spec,
    writable: spec.volumes.filter(({ readOnly }) => !readOnly).map(({ path }) => path),
  }));
  const messages = stack.node.findAll().flatMap(({ node }) => node.metadata.map(({ data }) => String(data)));

  expect(tasks).toMatchObject(CASES[name] ?? []);
  expect([Testing.synth(stack), ...messages].join().match(/canary[\w-]*/g)).toBeNull();
});
