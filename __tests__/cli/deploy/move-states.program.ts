/** A change of the backend, with the real Terraform. */
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import type { State } from "../../../client/stacks/backend";
import { SimulatedS3 } from "../../support/simulated-s3";
import { failure, printing, projectForEachTest, type StacksProject } from "./stacks-project";

const DEPLOY = "deploy --auto-approve";
const MOVE = `${DEPLOY} --migrate-state`;

let project: StacksProject;
let s3: SimulatedS3;
projectForEachTest((one) => (project = one));
beforeEach(async () => void (s3 = await SimulatedS3.start()));
afterEach(() => s3.close());

const inS3 = (key: string) => JSON.parse(s3.objects.get(`/states/${key}`) ?? "null") as State;
const inFile = (name: string) => JSON.parse(project.read(`terraform.${name}.tfstate`)) as State;
const writes = () => s3.requests.filter(({ method }) => method === "PUT");

/** Puts the state of another cluster into S3. */
function occupy(key: string): void {
  const other = project.read("terraform.app.tfstate").replace(/[0-9a-f]{8}-/g, "00000000-");
  s3.objects.set(`/states/${key}`, other);
}

async function deployLocally(...names: string[]): Promise<void> {
  project.declare(Object.fromEntries(names.map((name) => [name, {}])));
  expect(await project.run(DEPLOY)).toMatchObject({ code: 0 });
  project.events();
  project.declare(Object.fromEntries(names.map((name) => [name, { backend: s3.backend(name) }])));
}

it("diff writes no state; deploy moves it with its lineage, and back after a change", async () => {
  await deployLocally("app");

  expect(await project.run("diff", { TF_CLI_ARGS_init: "-force-copy" })).toMatchObject(
    failure("--migrate-state"),
  );
  expect(await project.run("diff --migrate-state --skip-synth")).toMatchObject(
    printing("app: can be planned once its state is copied to the new backend", 2),
  );
  expect(writes()).toEqual([]);

  expect(await project.run(`${MOVE} --skip-synth`)).toMatchObject(printing("app: no changes"));
  const { lineage, resources } = inFile("app");
  expect(inS3("app")).toMatchObject({ lineage, resources });

  project.declare({ app: { backend: s3.backend("app"), version: "2" } });
  expect(await project.run(MOVE)).toMatchObject(printing("app: no change of the backend is known"));
  project.declare({ app: { version: "2" } });
  expect(await project.run(MOVE)).toMatchObject(printing("app: no changes"));
  expect(inFile("app").resources).toEqual(inS3("app").resources);
  expect(readdirSync(project.path("cdktf.out/stacks"))).toEqual(["app"]);
});

it("no command overwrites another lineage, or moves any stack beside it", async () => {
  await deployLocally("base", "app");
  occupy("app");

  for (const command of [
    MOVE,
    "diff --migrate-state --skip-synth",
    "destroy --auto-approve --migrate-state --skip-synth",
  ])
    expect(await project.run(command)).toMatchObject(
      failure("app: the new backend has another state already"),
    );

  expect([writes(), project.events()]).toEqual([[], []]);
});

it("two stacks cannot move to the same place", async () => {
  await deployLocally("base", "app");
  const refusal = failure("app and base would keep their states in the same place");
  const inPath = (path: string) => ({ backend: { local: { path } } });

  project.declare({ app: inPath("../../../shared"), base: inPath(project.path("shared")) });
  expect(await project.run("diff --migrate-state")).toMatchObject(refusal);
  expect(await project.run(`${MOVE} --skip-synth`)).toMatchObject(refusal);
  project.declare({ app: { backend: s3.backend("shared") }, base: { backend: s3.backend("shared") } });
  expect(await project.run(`${MOVE} app`)).toMatchObject(refusal);

  expect([project.read("shared"), writes(), project.events()]).toEqual(["", [], []]);
});

it("a newer version at the new place stays, and is used", async () => {
  await deployLocally("app");
  const newer = { ...inFile("app"), serial: 50, resources: [] };
  s3.objects.set("/states/app", JSON.stringify(newer));

  expect(await project.run("diff --migrate-state")).toMatchObject(
    printing("using the new backend as it is", 2),
  );

  expect(writes()).toEqual([]);
  expect(await project.run("destroy --auto-approve --skip-synth")).toMatchObject({ code: 0 });
  expect(project.events()).toEqual([]);
});

it("all workspaces move, and each is checked", async () => {
  await deployLocally("app");
  project.declare({ app: {} });
  expect(await project.run(DEPLOY, { TF_WORKSPACE: "test" })).toMatchObject({ code: 0 });
  project.declare({ app: { backend: s3.backend("app") } });
  occupy("env:/test/app");

  expect(await project.run(MOVE)).toMatchObject(
    failure("app (workspace test): the new backend has another state"),
  );
  expect(writes()).toEqual([]);

  s3.objects.clear();
  expect(await project.run(`${MOVE} --skip-synth`, { TF_WORKSPACE: "test" })).toMatchObject(
    printing("app: no changes"),
  );
  expect(inS3("app").resources).toEqual(inFile("app").resources);
  expect(inS3("env:/test/app").lineage).not.toBe(inS3("app").lineage);
});

it.each(["relative", "absolute"])(
  "stacks keep their own states with a TF_DATA_DIR that is %s",
  async (kind) => {
    project.env = { TF_DATA_DIR: kind === "absolute" ? project.path("data") : "data" };
    await deployLocally("base", "app");

    expect(await project.run(MOVE)).toMatchObject({ code: 0 });

    expect(project.events()).toEqual([]);
    for (const name of ["base", "app"]) expect(inS3(name).resources).toEqual(inFile(name).resources);
    expect(existsSync(project.path("cdktf.out/stacks/app/.terraform"))).toBe(false);
  },
);

it("a state file moves to another path, but not onto another state", async () => {
  await deployLocally("app");
  occupy("app");
  writeFileSync(project.path("taken"), s3.objects.get("/states/app") ?? "");
  const moveTo = (file: string) => {
    project.declare({ app: { backend: { local: { path: `../../../${file}` } } } });
    return project.run(MOVE);
  };

  expect(await moveTo("taken")).toMatchObject(failure("-chdir=cdktf.out/stacks/app init -reconfigure"));
  expect(await moveTo("free")).toMatchObject(printing("app: no changes"));

  expect(project.read("taken")).toBe(s3.objects.get("/states/app"));
});
