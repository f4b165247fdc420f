import { join, relative } from "node:path";
import type { TerraformStack } from "cdktf";
import { ComposeApplication, type ComposeApplicationProps } from "../../lib";
import { inspectCompose, type Inspection } from "../../lib/compose/inspection";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import type { TaskSettings } from "../../lib/task/properties/task-rules";
import { testCluster, testStack } from "../support/stacks";
import { withKnownImages } from "./known-images";
import { type Files, writeProject } from "./projects";

type Props = Partial<ComposeApplicationProps>;

/** The application `Blog` in a stack. */
export interface Declared {
  readonly stack: TerraformStack;
  readonly application: ComposeApplication;
  /** The properties of a service's task. */
  spec(service: string): TaskSettings;
}

/** @param yaml the content of `compose.yaml` */
export function declare(yaml: string, files: Files = {}, props: Props = {}): Declared {
  const stack = testStack();
  const cluster = testCluster(stack, { router: { cidrs: ["0.0.0.0/0"] } });
  const folder = writeProject({ "compose.yaml": yaml, ...files });
  const application = withKnownImages(
    () => new ComposeApplication(stack, "Blog", { cluster, files: [folder], ...props }),
  );
  const { specs } = TaskRegistry.of(cluster);
  return {
    stack,
    application,
    spec: (service) => specs.find(({ taskName }) => taskName === `blog-${service}`) as TaskSettings,
  };
}

/** What the command `compose` would say, with files named from the application's folder. */
export function inspect(yaml: string | Buffer, files: Files = {}, props: Props = {}): Inspection {
  const folder = writeProject({ "compose.yaml": yaml, ...files });
  const found = withKnownImages(() =>
    inspectCompose({ files: [folder], applicationName: "blog", ...props }, join(folder, "../out")),
  );
  const text = JSON.stringify(found)
    .split(`${relative(process.cwd(), folder)}/`)
    .join("");
  return JSON.parse(text.split(`${folder}/`).join("")) as Inspection;
}

/** A file with one service `web`, which has these keys beside its image. They begin in line 4. */
export function web(keys: string, rest = ""): string {
  return `services:\n  web:\n    image: app:1\n${keys.replace(/^/gm, "    ")}\n${rest}`;
}
