/** The files of a user's project: one server, and a Compose application with web, worker and store. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { ONE_SERVER, writeHostsProject } from "../simulation/kept-project";

/** Everything that the user edits. */
export interface Sources {
  /** Version of the code that web and worker share. */
  readonly version: number;
  /** A variable of both. */
  readonly setting: number;
  /** A comment in the Compose file. */
  readonly comment: number;
  /** Names of two of the services. */
  readonly web: string;
  readonly store: string;
  /** Name of the store's volume. Without one, it has only the `VOLUME` of its image. */
  readonly volume?: string;
  readonly dataFolders?: Readonly<Record<string, string>>;
  readonly mistake?: Mistake;
  /** Whether a service that crashes keeps the default of `startTimeoutSec`, which costs over a minute. */
  readonly hasDefaultTimeout?: boolean;
}

/** The mistakes with which a service crashes. */
export const CRASHES = ["a bug in web", "a bug in the worker", "a bad variable of web"] as const;

/** The mistakes that a deploy must find before it changes anything. */
export const EARLY_MISTAKES = ["a broken Dockerfile", "no .env"] as const;

export type Mistake = (typeof CRASHES)[number] | (typeof EARLY_MISTAKES)[number];

export const FIRST: Sources = { version: 1, setting: 1, comment: 1, web: "web", store: "store" };

export const PASSWORD = "only-for-this-test";

const SHOP = join(__dirname, "shop");

/** A rehearsal runs a copy of the program, so the properties that change are in a file outside it. */
const program = (project: string) => `import { readFileSync } from "node:fs";
import { App, TerraformStack } from "cdktf";
import { ComposeApplication, HostCluster } from "cdktf-mesos";

const props = JSON.parse(readFileSync("${project}/props.json", "utf8"));
${ONE_SERVER}
new ComposeApplication(stack, "Shop", { cluster, files: ["${project}/shop"], ...props });
app.synth();
`;

/** @param box a folder whose `bin` has busybox with its links */
export function createProject(project: string, box: string): void {
  writeHostsProject(project);
  fs.writeFileSync(join(project, "main.ts"), program(project));
  fs.cpSync(SHOP, join(project, "shop"), { recursive: true });
  for (const context of ["shop", "shop/store"])
    execFileSync("tar", ["-cf", join(project, context, "busybox.tar"), "-C", box, "bin", "etc"]);
  writeSources(project, FIRST);
}

export function writeSources(project: string, sources: Sources): void {
  const { version, comment, mistake } = sources;
  const write = (file: string, text: string) => fs.writeFileSync(join(project, file), text);
  const crashing = /^a bug in .*?(\w+)$/.exec(mistake ?? "")?.[1] ?? "none";
  const extraLine = mistake === "a broken Dockerfile" ? "COPY missing /\n" : "";
  write("shop/app/release", `${version} ${crashing}\n`);
  write("shop/Dockerfile", fs.readFileSync(join(SHOP, "Dockerfile"), "utf8") + extraLine);
  write("shop/compose.yaml", `# edit ${comment}\n${stringify(composeFile(sources))}`);
  write("shop/.env", `PASSWORD=${PASSWORD}\n`);
  if (mistake === "no .env") fs.rmSync(join(project, "shop/.env"));
  write("props.json", JSON.stringify(propsOf(sources)));
}

function composeFile({ setting, web, store, volume, mistake }: Sources): object {
  const common = {
    restart: "always",
    stop_signal: "SIGKILL",
    healthcheck: { test: "nc 127.0.0.1 8080 </dev/null", interval: "4s", start_period: "20s" },
  };
  const environment = { SETTING: setting, STORE: store, PASSWORD: "${PASSWORD}" };
  const crash = mistake === "a bad variable of web" && { CRASH: "yes" };
  return {
    services: {
      [web]: { ...common, build: ".", command: "/app/serve web", environment: { ...environment, ...crash } },
      worker: { ...common, build: ".", command: "/app/serve worker", environment },
      [store]: {
        ...common,
        build: "store",
        command: "httpd -f -p 8080 -h /app",
        volumes: ["./site:/site", ...(volume ? [`${volume}:/data`] : [])],
      },
    },
    volumes: volume && { [volume]: {} },
  };
}

function propsOf({ web, mistake, hasDefaultTimeout, dataFolders }: Sources): object {
  const limit = (role: string) =>
    mistake?.endsWith(role) && !hasDefaultTimeout ? { startTimeoutSec: 10 } : {};
  const services = { [web]: { routes: [{ port: 8080 }], ...limit("web") }, worker: limit("worker") };
  return { services, dataFolders };
}
