import { randomUUID } from "node:crypto";
import type { Lab } from "../../../simulation/lab";
import type { Iam } from "../../../simulation/lab/iam";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { secretArn, type SecretValues } from "../../../simulation/lab/secret-values";
import { WEB_ADDRESS } from "../../../simulation/lab/vpc-services";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { useProgram } from "../edit-project";
import type { RunOptions } from "../harness";
import { pullName } from "../images/image-layout";
import { LabCluster } from "../lab-cluster";
import { DATABASE_SECRET, type Declared } from "./declared";
import { IMAGE } from "./image";
import { S3Server } from "./s3-server";

/** How long credentials last. The election of a leader must fit into that. */
export const SESSION_SEC = 120;

const S3_PORT = 9000;

/** The S3 server, in the lab's network. */
export const ENDPOINT = `http://${WEB_ADDRESS}:${S3_PORT}`;

/** The stack of `main.ts` in a lab. */
export interface RoleStack {
  readonly project: SimulatedProject<Lab>;
  readonly cluster: LabCluster;
  readonly iam: Iam;
  readonly secrets: SecretValues;
  readonly s3: S3Server;
  /** The outputs of all commands so far. */
  readonly outputs: string[];
}

/** Starts the S3 server, and prepares the project. */
export async function startStack(
  { lab, standIns, startProject }: LabPlace,
  { masters, agents }: RunOptions,
): Promise<RoleStack> {
  // An hour ago: the drills start each backup themselves.
  const backupAt = new Date(Date.now() - 3_600_000).toISOString().slice(11, 16);
  const labRoles: Declared = { masters, agents, backupAt, image: pullName(IMAGE), endpoint: ENDPOINT };
  const project = await startProject({ context: { labRoles, "cdktf-mesos:labArtifacts": standIns.routes } });
  useProgram(project, "roles");
  lab.iam.longestSessionSec = SESSION_SEC;
  const s3 = new S3Server(lab.iam, await lab.network.listen(S3_PORT));
  putPassword(lab.secrets);
  return { project, cluster: new LabCluster(lab), iam: lab.iam, secrets: lab.secrets, s3, outputs: [] };
}

/** Gives the database a new password, and returns it. */
export function putPassword(secrets: SecretValues): string {
  const password = randomUUID();
  secrets.put(secretArn(DATABASE_SECRET), JSON.stringify({ username: "admin", password }));
  return password;
}

/**
 * Runs `cdktf-mesos` with the words of a line, and returns its output.
 *
 * @throws Error if it has another exit code
 */
export async function command(
  { project, outputs }: RoleStack,
  line: string,
  wantedCode = 0,
): Promise<string> {
  const env = { TF_VAR_backup_password: "password-of-the-lab", CDKTF_MESOS_IMAGE_LOOKUP: "off" };
  const { code, output } = await project.cdktfMesos(line.split(" "), { env });
  outputs.push(output);
  if (code === wantedCode) return output;
  throw new Error(`cdktf-mesos ${line} must exit with ${wantedCode}, got ${code}: ${output.slice(-4000)}`);
}
