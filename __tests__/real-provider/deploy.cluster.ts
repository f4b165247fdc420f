import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { createExpected } from "../../development/real-provider/app-account";
import { changeByHand, type StateResource } from "../../development/real-provider/changes-by-hand";
import { checkPolicies, enforcePolicy } from "../../development/real-provider/enforced-policy";
import { recordActions, recordedActions } from "../../development/real-provider/guide-policy";
import { FIRST_VERSION } from "../../development/real-provider/installed";
import { inventory } from "../../development/real-provider/inventory";
import { oldestProvider, writeBackend, writeOneProject } from "../../development/real-provider/one-project";
import { type StateServer, startStateServer } from "../../development/real-provider/state-server";
import { storedKeyPair } from "../../simulation/aws/account/key-pair";
import { type Moto, startMoto } from "../../simulation/aws/moto/moto";
import { readStack } from "../../client/stacks/stack-files";
import { guideActions, settingsActions } from "../support/documented-permissions";
import { runProgram, type TerraformRun } from "../support/terraform";
import { terraformEnvironment } from "./terraform-environment";

const REPOSITORY = join(__dirname, "../..");

/** The modules with the app: with default settings, and with all that create something. */
const APP = ["default-mesos", "everything-mesos"];

describe("every stack, deployed with the real provider", () => {
  const folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-real-"));
  const project = join(folder, "project");
  let moto: Moto;
  let stateServer: StateServer;
  let keys: NodeJS.ProcessEnv;
  let required: string;
  let before: string[];
  /** API actions that Terraform's runs have called. */
  const actions = new Set<string>();

  beforeAll(async () => {
    moto = await startMoto(join(folder, "calls.log"));
    const stacks = synthesizedStacks(join(folder, "stacks"));
    const templates = Object.values(stacks).map(readStack);
    required = oldestProvider(templates[0] ?? {});
    const ids = await createExpected(moto, templates);
    before = await inventory(moto);
    mkdirSync(join(folder, ".ssh"));
    const { privateKeyFile } = storedKeyPair(join(folder, ".ssh"), "test");
    const variables = {
      admin_cidrs: ["203.0.113.7/32"],
      aws_key_name: "my-key",
      database_password: "only-for-the-test",
      private_key_file: privateKeyFile,
    };
    keys = await enforcePolicy(moto, [...guideActions(), ...settingsActions()]);
    stateServer = await startStateServer();
    writeBackend(project, stateServer.url);
    // before there are modules: it would install their providers
    expect(await terraform(required, "init")).toMatchObject({ code: 0 });
    writeOneProject(project, stacks, variables, ids);
    expect(await terraform(required, "get")).toMatchObject({ code: 0 });
  });

  afterAll(async () => {
    stateServer.close();
    await moto.close();
    rmSync(folder, { recursive: true });
  });

  async function terraform(version: string, command: string, ...args: string[]): Promise<TerraformRun> {
    const { length } = moto.calls();
    const run = await runProgram("terraform", [command, "-no-color", ...args], {
      cwd: project,
      env: { ...terraformEnvironment(folder, moto.url, version), ...keys },
    });
    for (const call of moto.calls().slice(length)) actions.add(call.split(" ")[0] ?? "");
    return run;
  }

  function apply(version: string, ...args: string[]): Promise<TerraformRun> {
    return terraform(version, "apply", "-auto-approve", "-parallelism=30", ...args);
  }

  it("begins with the demo shop, the oldest provider that a state may come from and the documented permissions", async () => {
    const { code, output } = await apply(FIRST_VERSION, ...APP.map((name) => `-target=module.${name}`));

    expect({ code, errors: errorsIn(output) }).toEqual({ code: 0, errors: [] });
    expect(changesIn(output).filter((change) => !change.endsWith(" created"))).toEqual([]);
  });

  it("continues with the required provider, which only repairs manual changes, and adds the examples", async () => {
    await checkPolicies(moto, false);
    const repairs = await changeByHand(moto, resourcesIn(stateServer.state()));
    await checkPolicies(moto, true);
    const { code, output } = await apply(required);

    expect({ code, errors: errorsIn(output) }).toEqual({ code: 0, errors: [] });
    const [ofApp, others] = split(changesIn(output), (change) => APP.some((name) => change.includes(name)));
    expect(ofApp).toEqual(repairs);
    expect(others.length).toBeGreaterThan(300);
    expect(others.filter((change) => !change.endsWith(" created"))).toEqual([]);
  });

  it("plans no other change, and says how to start a machine that somebody stopped", async () => {
    const agent = resourcesIn(stateServer.state()).find(({ address }) =>
      /minimal.*\.aws_instance\..*_Agent1_/.test(address),
    );
    await checkPolicies(moto, false);
    await moto.ec2("StopInstances", { "InstanceId.1": agent?.attributes.id ?? "" });
    const { code, output } = await terraform(required, "plan", "-parallelism=30");

    expect(changesIn(output)).toEqual([]);
    expect(output).toContain(
      `  aws ec2 start-instances --region eu-west-1 --instance-ids ${agent?.attributes.id}`,
    );
    expect(code).toBe(1);
  });

  it("ends with a destroy that leaves nothing", async () => {
    await checkPolicies(moto, true);
    const { code, output } = await terraform(
      required,
      "destroy",
      "-auto-approve",
      "-parallelism=30",
      // the plan before has just read everything
      "-refresh=false",
    );
    await checkPolicies(moto, false);

    expect({ code, errors: errorsIn(output) }).toEqual({ code: 0, errors: [] });
    expect(await inventory(moto)).toEqual(before);
  });

  it("has made only the API calls that the manual's policies cover", () => {
    const called = [...actions].sort();
    if (process.env.UPDATE_GOLDEN === "1") {
      // volumes.cluster.ts records those of volumes
      recordActions([...called, ...recordedActions().filter((action) => /Volume|Snapshot/.test(action))]);
    }
    const recorded = recordedActions();

    expect(called.length).toBeGreaterThan(80);
    expect(called.filter((action) => !recorded.includes(action))).toEqual([]);
  });
});

/** Errors of Terraform, each with the lines that explain it. */
function errorsIn(output: string): string[] {
  return [...output.matchAll(/^Error: [^]*?(?=^(?:Error|Warning): |$(?![^]))/gm)].map(([error]) => error);
}

/** Changes of AWS resources in a plan. */
function changesIn(output: string): string[] {
  const lines = output.matchAll(
    /^ {2}# (\S+) (?:will|must) be (created|updated in-place|replaced|destroyed)/gm,
  );
  return [...lines]
    .map(([, address = "", change = ""]) => `${address} ${change}`)
    .filter((change) => change.includes(".aws_"))
    .sort();
}

function split<T>(values: readonly T[], isFirst: (value: T) => boolean): [T[], T[]] {
  return [values.filter(isFirst), values.filter((value) => !isFirst(value))];
}

/** The resources in a Terraform state. */
function resourcesIn(state: string): StateResource[] {
  const { resources } = JSON.parse(state) as {
    readonly resources: readonly {
      readonly module: string;
      readonly mode: string;
      readonly type: string;
      readonly name: string;
      readonly instances: readonly {
        readonly index_key?: string;
        readonly attributes: StateResource["attributes"];
      }[];
    }[];
  };
  return resources
    .filter(({ mode }) => mode === "managed")
    .flatMap(({ module, type, name, instances }) =>
      instances.map(({ index_key: key, attributes }) => ({
        address: `${module}.${type}.${name}${key === undefined ? "" : `[${JSON.stringify(key)}]`}`,
        attributes,
      })),
    );
}

/** Folders of all stacks that create something in AWS, by a name for each. */
function synthesizedStacks(folder: string): Record<string, string> {
  mkdirSync(folder);
  execFileSync("node", ["--require", "tsx/cjs", "development/real-provider/synthesize.ts", folder], {
    cwd: REPOSITORY,
  });
  const stacks = readdirSync(folder).flatMap((program) =>
    readdirSync(join(folder, program, "stacks")).map(
      (stack) => [`${program}-${stack}`, join(folder, program, "stacks", stack)] as const,
    ),
  );
  const usesAws = (stack: string) =>
    Object.keys(readStack(stack).resource ?? {}).some((type) => type.startsWith("aws_"));
  return Object.fromEntries(stacks.filter(([, stack]) => usesAws(stack)));
}
