/**
 * Keeps the credentials of IAM roles fresh. The script `serve-role` asks for them by making a folder, whose name is a container's id, or
 * `JOB.PID` for a restore. This writes `credentials` or `problem` there, and removes the folder once its owner has ended.
 */
import type { RoleResponse, RoleCredentials } from "../../runtime/aws/sts";
import { callLauncher } from "../../runtime/feed/call";
import type { RoleRequest } from "../../runtime/feed/messages";
import { parseJson } from "../../runtime/model/definition";
import { pathsOf } from "../../runtime/model/paths";
import type { Machine } from "../machine";
import { hasContainer } from "../network/containers";

export const ROLES_FOLDER = "/run/cdktf-mesos-roles";

/** Credentials are renewed after this part of their life. The rest of it bridges an outage. */
const RENEWAL_SHARE = 1 / 6;
/** The pause after a failure, which doubles with each further one, in seconds. */
const AGAIN = { leastSec: 0.5, mostSec: 15 };
/** The seconds between two checks whether an owner has ended. */
const CHECK_SEC = 5;

export function renewCredentials(machine: Machine): void {
  const folder = machine.root + ROLES_FOLDER;
  const known = new Set<string>();
  const startNew = (): void => {
    for (const name of machine.files.list(folder).filter((one) => !known.has(one))) {
      known.add(name);
      void new Renewal(machine, name).run().then(() => known.delete(name));
    }
  };
  machine.files.makeFolder(folder, 0o755);
  machine.watch(folder, startNew);
  startNew();
}

/** Looks after one folder. */
class Renewal {
  private readonly folder: string;
  private readonly request: RoleRequest;
  private readonly hasOwner: () => boolean;
  private failures = 0;
  private lastProblem = "";

  constructor(
    private readonly machine: Machine,
    private readonly name: string,
  ) {
    const [, backupJob, pid] = /^(.+)\.(\d+)$/.exec(name) ?? [];
    this.folder = `${machine.root}${ROLES_FOLDER}/${name}`;
    this.request = backupJob ? { backupJob } : { container: name };
    this.hasOwner = () => (pid ? machine.files.exists(`/proc/${pid}`) : hasContainer(machine, name));
  }

  public async run(): Promise<void> {
    const { clock, files } = this.machine;
    let dueAt = 0;
    while (this.hasOwner()) {
      if (clock.elapsed() >= dueAt) {
        const pauseSec = await this.renew().catch((error: Error) => this.noteFailure(error.message));
        dueAt = clock.elapsed() + pauseSec;
      }
      await clock.sleep(Math.min(dueAt - clock.elapsed(), CHECK_SEC));
    }
    files.remove(this.folder);
  }

  /** Returns the seconds until the next try. */
  private async renew(): Promise<number> {
    const { files } = this.machine;
    const file = `${this.folder}/credentials`;
    const response = await requestCredentials(this.machine, this.request);
    if ("problem" in response) {
      files.write(`${this.folder}/problem`, response.problem);
      const stored = parseJson<RoleCredentials>(files.read(file));
      if (stored !== undefined && this.secondsLeft(stored) <= 0) files.remove(file);
      return this.noteFailure(response.problem);
    }
    files.write(file, JSON.stringify(response.credentials));
    [this.failures, this.lastProblem] = [0, ""];
    return Math.max(this.secondsLeft(response.credentials) * RENEWAL_SHARE, CHECK_SEC);
  }

  private noteFailure(problem: string): number {
    if (problem !== this.lastProblem) this.machine.log(`no new AWS credentials for ${this.name}: ${problem}`);
    this.lastProblem = problem;
    return Math.min(AGAIN.leastSec * 2 ** this.failures++, AGAIN.mostSec);
  }

  private secondsLeft({ Expiration }: RoleCredentials): number {
    return Date.parse(Expiration) / 1000 - this.machine.clock.now();
  }
}

/** Asks one master after another, until one has credentials. */
async function requestCredentials(machine: Machine, role: RoleRequest): Promise<RoleResponse> {
  const host = { ...machine, paths: pathsOf("", machine.root) };
  let result: RoleResponse = { problem: "no launcher answers; see: npx cdktf-mesos status" };
  for (const master of machine.masters) {
    await callLauncher(host, {
      master,
      topic: "network",
      first: { question: { role } },
      message: ({ answer: response }) => (result = response?.role ?? result),
    });
    if ("credentials" in result) break;
  }
  return result;
}
