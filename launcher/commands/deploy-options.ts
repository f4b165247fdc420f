import { type LoadPolicy, parseLoadPolicy } from "../model/definition";
import { type Owner, parseOwner } from "./owners";

/** The options that a deploy adds after the arguments of a command. */
export interface DeployOptions {
  /** `--owner=ID/STACK`: the stack that is being deployed. */
  readonly owner?: Owner;
  /** `--clock=SECONDS`: the time on the computer that deploys, in seconds since 1970. */
  readonly clock?: number;
  /** `--pin=WORD`: the pin on the master that has the newest version of the task. */
  readonly pin?: string;
  /** `--pull=WORD,…`: pins that take its place, as from `deploy --pull`. */
  readonly pulls?: readonly string[];
  /** `--autoscaling=POLICY`: the service scales by load. */
  readonly autoscaling?: LoadPolicy;
  /** `--limit=SECONDS`: the service's `startTimeoutSec`, after which the masters undo an update whose deploy is gone. */
  readonly limitSec?: number;
  /** `--gives-up`: a version that keeps crashing fails early, even while the old one serves. */
  readonly givesUp?: boolean;
  /** `--application=NAME`: the service is updated together with the others of that application. */
  readonly application?: string;
  /** `--no-start`: the service, or the schedule of the job, stays stopped. */
  readonly staysStopped?: boolean;
}

export function deployOptions(words: readonly string[]): DeployOptions {
  const valueOf = (name: string): string | undefined =>
    words.find((word) => word.startsWith(`--${name}=`))?.slice(name.length + 3);
  return {
    owner: parseOwner(valueOf("owner")),
    autoscaling: parseLoadPolicy(valueOf("autoscaling")),
    clock: Number(valueOf("clock")) || undefined,
    limitSec: Number(valueOf("limit")) || undefined,
    givesUp: words.includes("--gives-up"),
    application: valueOf("application"),
    staysStopped: words.includes("--no-start"),
    pin: valueOf("pin"),
    pulls: valueOf("pull")?.split(","),
  };
}

/** The arguments without any options. */
export function withoutOptions(words: readonly string[]): string[] {
  return words.filter((word) => !word.startsWith("--"));
}
