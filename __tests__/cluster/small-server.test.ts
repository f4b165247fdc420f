import { Testing } from "cdktf";
import { ComposeApplication, MesosTask } from "../../lib";
import { withKnownImages } from "../compose/known-images";
import { writeProject } from "../compose/projects";
import { testCluster, testStack } from "../support/stacks";

const BLOG = `
services:
  web: { image: "wordpress:6", ports: ["8080:80"], volumes: ["site:/var/www/html"] }
  db: { image: "mysql:8.4", volumes: ["data:/var/lib/mysql"] }
volumes: { site: {}, data: {} }
`;

/** Synthesizes the blog on the default machine, with a task that needs its memory twice for an update. */
function synthWith(memoryMiB: number): void {
  const stack = testStack();
  const cluster = testCluster(stack, {
    mastersRunTasks: true,
    router: { cidrs: ["0.0.0.0/0"] },
  });
  const files = [writeProject({ "compose.yaml": BLOG })];
  withKnownImages(() => new ComposeApplication(stack, "Blog", { cluster, files }));
  new MesosTask(stack, "Other", { cluster, taskName: "other", image: "app:1", cpus: 0.1, memoryMiB });
  Testing.synth(stack, true);
}

it("the README's blog leaves 1,216 MiB of one server unreserved", () => {
  expect(() => synthWith(608)).not.toThrow();
  expect(() => synthWith(609)).toThrow("got 1282 MiB of tasks");
});
