/** Finds the service or the job that `run` is given, on the cluster and in the program. */
import { spawnSync } from "node:child_process";
import * as path from "node:path";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { jobNames } from "../../../client/cluster/jobs";
import { NotDeployed } from "../../../client/cluster/not-deployed";
import { declaredReplicas, type ReplicaStatus } from "../../../client/cluster/replicas";
import { fullName } from "../../../client/cluster/service-names";
import { synthesizeOnce, wasEdited } from "../../../client/stacks/current-stacks";
import { progress, warn } from "../../../client/terminal/print";
import { type Declared, readDeclared } from "../../deploy/declared-services";
import { notDeployed } from "./dependencies";
import { INTERRUPTED } from "./one-run";

const PROGRAM = path.join(__dirname, "../../../tools/bin/cdktf-mesos.js");

interface Live {
  readonly deployed: DeployedCluster;
  readonly replicas: readonly ReplicaStatus[];
  readonly jobs: readonly string[];
}

export interface Target extends Live {
  /** The full name; absent if no service or job has it. */
  readonly name?: string;
  /** All that the program declares on this cluster. */
  readonly declared: readonly Declared[];
}

/**
 * A service of another profile is installed first.
 *
 * @throws Error with the fix, if it is not deployed
 */
export async function findTarget(typed: string): Promise<Target> {
  const live = await fetchLive().catch((error: Error) => {
    if (error instanceof NotDeployed && fullName(typed, readDeclared()))
      error.message += `\n${notDeployed(typed).message}`;
    throw error;
  });
  const read = () => readDeclared().filter((one) => one.cluster === (live.deployed.name ?? one.cluster));
  let declared = read();
  const known = fullName(typed, [...live.replicas, ...live.jobs]);
  if ((known ?? fullName(typed, declared)) === undefined && synthesizeAgain(declared)) declared = read();
  const name = known ?? fullName(typed, declared);
  const own = declared.find(({ service }) => service === name);
  if (own?.isInactive && !live.replicas.some(({ service }) => service === name)) {
    install(own);
    return { ...(await fetchLive()), name, declared: read() };
  }
  if (known === undefined && name !== undefined) throw notDeployed(name);
  return { ...live, name, declared };
}

async function fetchLive(): Promise<Live> {
  const deployed = await cluster();
  return { deployed, replicas: await declaredReplicas(deployed), jobs: await jobNames(deployed) };
}

/** The name may be new in the program or its Compose files. An image must still run if the program is broken. */
function synthesizeAgain(declared: readonly Declared[]): boolean {
  const project = process.cwd();
  if (!declared.some(({ isFromCompose }) => isFromCompose) && !wasEdited(project)) return false;
  try {
    return synthesizeOnce(project, {}, "the name may be that of a new service");
  } catch {
    warn("the synth has failed, so this command knows only the services of the last one");
    return false;
  }
}

/** The deploy is another process, so that it leaves the input and the output to the user's command. */
function install({ stack, service }: Declared): void {
  progress(`${service} is in a profile that is not active, so it is installed first`);
  const flags = ["--no-start", "--for-run", "--skip-synth", "--auto-approve"];
  const args = ["deploy", `${stack}/${service}`, ...flags];
  // The deploy gets Ctrl-C too, and must have time to write its state.
  const ignore = (): void => undefined;
  process.on("SIGINT", ignore);
  const { status, signal } = spawnSync(process.execPath, [PROGRAM, ...args], { stdio: ["ignore", 2, 2] });
  process.off("SIGINT", ignore);
  if (status === INTERRUPTED || signal === "SIGINT") process.exit(INTERRUPTED);
  if (status !== 0) throw new Error(`${service} was not installed, so the command did not run`);
}
