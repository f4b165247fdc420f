/** The blog of the manual's first page, deployed with one recipe after another. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { KeptProject } from "../simulation/kept-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { describeTerraform } from "../support/terraform";
import * as recipes from "./recipes";

const PREVIEW = "pr-fix-login";

describeTerraform("a project from new, with the manual's recipes", () => {
  const { directory, remove } = temporaryDirectory();
  let kept: KeptProject;
  let first: string;

  function edit(project: string, ...all: recipes.Recipe[]): void {
    const file = join(project, "main.ts");
    writeFileSync(
      file,
      all.reduce((program, recipe) => recipe(program), readFileSync(file, "utf8")),
    );
  }

  const apply = async (...all: recipes.Recipe[]) => edit((await kept.shell("pwd")).output, ...all);

  /** Commits the application's folder, and returns the id. */
  function commit(): string {
    const script = `git init -q; echo '.env*' >.gitignore; git add .
      git -c user.name=Test -c user.email=test@example.com commit -q --allow-empty -m Change; git rev-parse HEAD`;
    return execFileSync("bash", ["-ec", script], { cwd: join(directory, "blog"), encoding: "utf8" }).trim();
  }

  async function type(words: string, code = 0): Promise<string> {
    const run = await kept.shell(`node_modules/.bin/cdktf-mesos ${words}`);
    if (process.env.VERBOSE) process.stderr.write(`$ ${words}\n${run.output}\n\n`);
    if (run.code !== code)
      throw new Error(`${words} must exit with ${code}, got ${run.code}:\n${run.output.slice(-6000)}`);
    return run.output;
  }

  const page = async (name: string, options = "") =>
    (await kept.shell(`curl --silent ${options} --header 'Host: ${name}.example.com' ${kept.url}/login`))
      .output;
  const commitIn = (stack: string) => type(`exec --stack ${stack} web -- printenv CDKTF_MESOS_COMMIT`);

  beforeAll(async () => {
    const project = await recipes.writeNewProject(directory, "--compose --host admin@203.0.113.7");
    edit(project, recipes.domain, recipes.backups);
    writeFileSync(join(project, "secrets.auto.tfvars"), recipes.backupSecrets());
    first = commit();
    kept = await KeptProject.start("rehearse", project);
  });
  afterAll(async () => {
    await kept.end();
    remove();
  });

  it("gets staging and a preview from a later commit, while production stays at its own", async () => {
    await apply(recipes.environments);
    const second = commit();
    expect(await type("diff")).toContain("no changes");

    for (const name of ["staging", PREVIEW])
      expect(await type(`deploy --auto-approve ${name}`)).not.toContain("warning:");

    expect(await page("blog")).toContain("the task blog-cluster-web");
    expect(await page("staging")).toContain("the task staging-blog-cluster-web");
    expect(await page(PREVIEW)).toContain("the task pr-fix--login-blog-cluster-web");
    expect(await type("status")).toContain(`other environments on this cluster: ${PREVIEW}, staging`);
    expect(await type(`status --stack ${PREVIEW}`)).toContain("2 of 2 replicas");
    expect(await commitIn(PREVIEW)).toContain(second);
    await type("restart web");
    expect(await commitIn("production")).toContain(first);
  });

  it("gets limits and a second machine", async () => {
    await apply(recipes.limits, recipes.secondMachine);

    for (const name of ["production", "staging"]) await type(`deploy --auto-approve ${name}`);

    const post = (name: string) => page(name, "--request POST --output /dev/null --write-out '%{http_code}'");
    for (let count = 0; count < 10; count++) await post("staging");
    expect([await post("staging"), await post("blog")]).toEqual(["429", "200"]);
  });

  it("moves the data of each environment, and closes the preview where it is", async () => {
    await apply(recipes.movedData);

    expect(await type("move-volume --auto-approve")).toContain("blog-cluster-data is on agent-1");
    await type("restart --stack staging web");
    expect(await type("deploy --auto-approve staging", 1)).toMatch(
      /move-volume\n.* put CDKTF_MESOS_ENVIRONMENT=staging/,
    );
    expect(await type("move-volume --auto-approve --stack staging")).toContain(
      "staging-blog-cluster-data is on agent-1",
    );
    expect(await type(`destroy --auto-approve ${PREVIEW}`)).toMatch(
      /DELETE +pr-fix--login-blog-cluster-data/,
    );

    expect(await page("blog")).toContain("the task blog-cluster-web");
  });

  it("ends with Ctrl-C, which destroys staging and then production", async () => {
    expect(await type("deploy --auto-approve staging")).toContain("no changes");

    const { code, output } = await kept.end();

    expect([code, output]).toEqual([0, expect.stringMatching(/every state is empty[^]*nothing is left/)]);
  });
});
