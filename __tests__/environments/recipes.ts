/** The manual's recipes as edits of a `main.ts` from `new`. All code comes from the pages, and an edit fails if its page no longer has it. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { writeTemplate } from "../../cli/new-project/template-files";
import { planFor } from "../cli/new-project/support";
import { inspect } from "../compose/application";
import { REPOSITORY } from "../docs/pages";
import { linkModules } from "../simulation/rehearsal/small-project";

/** Returns the program as it is if the recipe is not for it, or `new` has done the same. */
export type Recipe = (program: string) => string;

/** The first group of a pattern in a page, or else its whole match. */
function quote(page: string, pattern: RegExp): string {
  const [whole, group] = pattern.exec(readFileSync(join(REPOSITORY, "docs", `${page}.md`), "utf8")) ?? [];
  if (whole === undefined)
    throw new Error(`docs/${page}.md must match ${pattern}; adapt this recipe to the page`);
  return group ?? whole;
}

function edited(program: string, ...edits: (readonly [place: RegExp, text: string])[]): string {
  return edits.reduce((text, [place, replacement]) => {
    if (!place.test(text)) throw new Error(`the program must match ${place}, got:\n${text}`);
    return text.replace(place, () => replacement);
  }, program);
}

/** The edit for a sentence like "Add `A` and `B` to the imports". */
function imports(page: string): [RegExp, string] {
  const names = quote(page, /[Aa]dd ((?:`\w+`(?: and )?)+) to the imports/).match(/(?<=`)\w+(?=`)/g);
  return [/(?= \} from "cdktf-mesos")/, `, ${names?.join(", ")}`];
}

const isOnAws = (program: string): boolean => program.includes("new MesosCluster");
const isCompose = (program: string): boolean => program.includes("new ComposeApplication");

/** The place after the opening brace of the route, with its host if it has one. */
const ROUTE = /(?<=routes: \[\{ )(?:host(?:: [^,]+)?, )?/;

export const domain: Recipe = (program) => {
  const page = "start/2-domain";
  if (program.includes("routeCidrs")) return program;
  const open = edited(program, [/router: .*/, quote(page, /^ *(router: .*)/m)]);
  if (!isCompose(program)) return edited(open, [ROUTE, `${quote(page, /host: "[^"]+",/)} `]);
  // With environments, the route has its host already.
  const web = quote(page, /^ {3}(web: \{[^]*?^ {3}\},)/m);
  const own = program.includes("const host") ? web.replace(/host: "[^"]+"/, "host") : web;
  const named = open.replace(/(?<=isProduction \? )undefined/, quote(page, /(?<=host: )"[^"]+"/));
  return edited(named, [/web: \{.*/, own], imports(page));
};

export const backups: Recipe = (program) => {
  const page = "start/3-backups";
  if (program.includes("new VolumeBackup")) return program;
  const backed = edited(
    program,
    [/^(?=new ComposeApplication)/m, `${quote(page, /Put `(.*?)` in front of `new ComposeApplication`/)} `],
    [/^(?=app\.synth)/m, `${quote(page, /^new VolumeBackup[^]*?^\}\);/m)}\n`],
    [/^(?= {2}keep: )/m, `  ${quote(page, /^heartbeatUrl: .*/m)}\n`],
    imports(page),
  );
  return program.includes("new Environment") ? onlyInProduction(backed) : backed;
};

function onlyInProduction(program: string): string {
  const condition = quote("environments", /Put `(if .*?)` around a `VolumeBackup`/);
  return program.replace(/^(?=new VolumeBackup)/m, `${condition} `);
}

export const environments: Recipe = (program) => {
  const page = "environments";
  const end = program.indexOf("\n});\n") + "\n});\n".length;
  const above = ["stack", "cluster"].reduce(
    (text, name) =>
      text.replace(
        RegExp(`(?<=const |\\()${name}\\b`, "g"),
        quote(page, RegExp(`\`${name}\` becomes \`(\\w+)\``)),
      ),
    program.slice(0, end),
  );
  const ownHost = /routes: \[\{ host: ("[^"]+")/.exec(program)?.[1] ?? quote(page, /keep it `(\w+)` there/);
  const lines = [
    quote(page, /^const environment = [^]*?^const host = .*/m).replace(
      /(?<=isProduction \? )"[^"]+"/,
      ownHost,
    ),
    // The states of these projects are local.
    ...(isOnAws(program)
      ? [`${quote(page, /^if \(!environment[^]*?(?=^ {2}\/\/ only if production has a backend)/m)}}`]
      : []),
  ];
  const whole = `${above}${lines.join("\n")}\n${program.slice(end)}`;
  return onlyInProduction(edited(whole, [ROUTE, quote(page, /routes: \[\{ (host, )/)], imports(page)));
};

export const limits: Recipe = (program) =>
  edited(program, [
    /(?<=routes: \[\{ [^}]*port: \d+\b)/,
    `, ${quote("requests", /^ {2}(rateLimits: .*),$/m)}`,
  ]);

export const secondMachine: Recipe = (program) =>
  isOnAws(program)
    ? edited(program, [RegExp(`(?<=${quote("grow", /On AWS, raise `(\w+)`/)}: )0`), "1"])
    : edited(program, [/agents: .*/, quote("start/5-more-machines", /^agents: .*/m)]);

export const movedData: Recipe = (program) => {
  if (isOnAws(program))
    return edited(program, [/(?<=addVolume\(.*\{ )/, `${quote("grow", /from `new` \| `(.*?)`/)}, `]);
  if (!isCompose(program)) return program;
  return edited(program, [/volume: cluster.*/, quote("start/5-more-machines", /^volume: .*/m)]);
};

/** In the order in which most teams need them. */
export const RECIPES: Readonly<Record<string, Recipe>> = {
  domain,
  backups,
  environments,
  limits,
  secondMachine,
  movedData,
};

/** The content of `secrets.auto.tfvars` after the page on backups. */
export function backupSecrets(): string {
  const page = "start/3-backups";
  const heartbeat = quote(page, /into `secrets.auto.tfvars` as `(\w+)`/);
  return `${quote(page, /```hcl\n([^]*?)```/)}${heartbeat} = "https://ping.example.com/1"\n`;
}

/**
 * Writes the first page's folders into a folder: `blog`, with the secrets of all environments, and the project `blog-cluster`.
 *
 * @param options of `new`. With `--compose`, it takes the blog's file
 * @param edit changes that file
 * @returns the project's folder
 */
export async function writeNewProject(
  root: string,
  options: string,
  edit = (yaml: string) => yaml,
): Promise<string> {
  const [blog, project] = [join(root, "blog"), join(root, "blog-cluster")];
  const yaml = edit(quote("start/1-one-server", /```yaml\n([^]*?)```/));
  const secrets = [
    ".env",
    `.env${quote("environments", /with `(\.\w+)` appended/)}`,
    quote("environments", /secrets in `(\.env.*?)`/),
  ];
  const files = Object.fromEntries(
    secrets.map((file, index) => [file, `DB_PASSWORD=password-number-${index}\n`]),
  );
  mkdirSync(blog, { recursive: true });
  for (const [file, text] of Object.entries({ ...files, "compose.yaml": yaml }))
    writeFileSync(join(blog, file), text);
  const inspection = options.includes("--compose")
    ? inspect(yaml, { ".env": files[".env"] ?? "" }, { applicationName: "blog-cluster" })
    : undefined;
  const args = [...options.split(" ").filter((word) => word !== "--compose"), "--key", join(root, "key")];
  const plan = await planFor([...args, "--address", "192.0.2.1"], inspection);
  writeTemplate(project, plan, inspection && { files: [join(blog, "compose.yaml")], inspection });
  linkModules(join(project, "node_modules"));
  return project;
}
