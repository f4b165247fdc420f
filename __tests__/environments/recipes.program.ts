/** The manual's recipes, one after another, on the projects that `new` writes. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { GIVEN_IMAGES } from "../../lib/contracts/context-keys";
import { nameIn } from "../../lib/contracts/environment-format";
import { typeErrors } from "../docs/type-errors";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { environments, type Recipe, RECIPES, writeNewProject } from "./recipes";
import type { Outcome, Synth } from "./synthesize";

const HOST = "--host admin@203.0.113.7";
const AWS = "--region eu-west-1 --key-pair my-key";
const READY = "--domain blog.example.com --backup s3:s3.amazonaws.com/my-backups";

interface Project {
  readonly options: string;
  readonly recipes?: Readonly<Record<string, Recipe>>;
  readonly edit?: (yaml: string) => string;
}

const PROJECTS: Readonly<Record<string, Project>> = {
  "the blog": { options: `--compose ${HOST}` },
  "the blog with staging first, and another port": {
    options: `--compose ${HOST}`,
    recipes: { environments, ...RECIPES },
    edit: (yaml) => yaml.replace('"8080:80"', '$&, "2222:22"'),
  },
  "the blog with the options for a domain and backups": { options: `--compose ${HOST} ${READY}` },
  "the blog on AWS": { options: `--compose ${AWS}` },
  "the blog on AWS with those options": { options: `--compose ${AWS} ${READY}` },
  "the example": { options: HOST },
  "the example on AWS": { options: AWS },
};

const IMAGES = {
  "wordpress:6": { Volumes: { "/var/www/html": {} } },
  "mariadb:11": { Volumes: { "/var/lib/mysql": {} } },
  "postgres:17": { Volumes: { "/var/lib/postgresql/data": {} } },
};

const { directory, remove } = temporaryDirectory();
afterAll(remove);

const sources = new Map<string, string>();
const synths: (Synth & { readonly project: string; readonly recipe: string })[] = [];
let outcomes: ((typeof synths)[number] & Outcome)[];

beforeAll(async () => {
  for (const [index, [project, { options, edit, recipes = RECIPES }]] of Object.entries(PROJECTS).entries()) {
    const folder = await writeNewProject(join(directory, `${index}`), options, edit);
    let program = readFileSync(join(folder, "main.ts"), "utf8");
    for (const [recipe, apply] of Object.entries<Recipe>({ new: String, ...recipes })) {
      if (recipe !== "new" && apply(program) === program) continue;
      program = apply(program);
      const file = join(folder, `${recipe}.ts`);
      writeFileSync(file, program);
      sources.set(file, program);
      const others = program.includes("new Environment") ? ["staging", "pr-fix-login"] : [];
      for (const environment of ["production", ...others])
        synths.push({ project, recipe, file, environment });
    }
  }
  const env = {
    PATH: process.env.PATH,
    HOME: directory,
    CDKTF_MESOS_IMAGE_LOOKUP: "off",
    CDKTF_CONTEXT_JSON: JSON.stringify({ [GIVEN_IMAGES]: IMAGES }),
  };
  const args = ["--require", "tsx/cjs", join(__dirname, "synthesize.ts")];
  const output = execFileSync(process.execPath, args, {
    env,
    input: JSON.stringify(synths),
    maxBuffer: Infinity,
  });
  outcomes = (JSON.parse(output.toString()) as Outcome[]).map((one, index) => ({
    ...(synths[index] as (typeof synths)[number]),
    ...one,
  }));
}, 600_000);

it("each step compiles", () => {
  expect(typeErrors(sources, directory)).toEqual([]);
});

describe.each(Object.keys(PROJECTS))("%s", (project) => {
  const stepsOf = (environment: string) =>
    outcomes.filter((one) => one.project === project && one.environment === environment);

  it("synthesizes each environment after each step", () => {
    const failed = outcomes.filter((one) => one.project === project && one.error !== undefined);

    expect(failed.map(({ recipe, environment, error }) => `${recipe} in ${environment}: ${error}`)).toEqual(
      [],
    );
  });

  it("adds environments without a change of a production that has a domain", () => {
    const steps = stepsOf("production");
    const at = steps.findIndex(({ recipe }) => recipe === "environments");
    const hasDomain = sources.get(steps[at - 1]?.file ?? "")?.includes("routeCidrs");

    expect(steps[at]?.hash === steps[at - 1]?.hash).toBe(hasDomain);
  });

  it.each(["staging", "pr-fix-login"])(
    "ends with production's services in %s, but without its backups",
    (name) => {
      const [production = {}, other = {}] = ["production", name].map((one) => stepsOf(one).at(-1)?.specs);
      const [backups = [], services = []] = [true, false].map((is) =>
        Object.keys(production).filter((one) => one.startsWith("backup") === is),
      );

      expect(backups).toHaveLength(1);
      expect(Object.keys(other)).toEqual(services.map((one) => nameIn(name, one)));
    },
  );
});
