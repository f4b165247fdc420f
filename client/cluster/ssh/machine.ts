/** A machine on which a provisioner runs commands. It retries while the machine is busy, boots or limits connections. */
import * as fs from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { exists } from "../../../lib/contracts/existence";
import { textOrEmpty } from "../../../lib/contracts/text-file";
import { progress } from "../../terminal/print";
import { isAlive } from "../../system/is-alive";
import type { KeyAgent } from "../deployed-cluster";
import { report } from "../provisioners/report";
import { explainRefusal, type Refusal, refusalIn } from "./changed-host-key";
import type { Route } from "./login";
import { NO_SHELL } from "./login-shell";
import { noteRoute, recordedPlace, recordsFolder } from "./records";
import { leaveConnection, commandConnection, type ProvisionerSlot } from "./run-sharing";
import { RAN_NOTHING, runSession, type Session, type SessionOptions } from "./session";
import { NO_SOCKET } from "./sharing";
import { type KnownHosts, knownHostsOf, SSH_COULD_NOT_CONNECT, provisionerSshArgs } from "./ssh-args";
import { reserveTimeSlots } from "./rate-limit";

/** sshd drops connections at random, or answers late, when many come at once (MaxStartups). */
export const DROPPED =
  /kex_exchange_identification|banner exchange|Connection (?:closed|reset)|Not allowed at this time/;
const DROPPED_TRIES = 5;

/** How long a machine may refuse connections, in minutes. */
const REFUSED_MINUTES = 4;

/** The settings that all machines of a provisioner share. */
export interface MachineContext {
  readonly agents: ReadonlyMap<string, KeyAgent>;
  /** A folder that only this process uses. */
  readonly scratch: string;
  readonly slot?: ProvisionerSlot;
  readonly terraformPid: number;
  /** How long to wait for a machine that boots, in seconds. */
  readonly timeoutSec: number;
}

export interface RunOptions extends SessionOptions {
  /** Whether the command's errors are only returned, and not printed too. */
  readonly isQuiet?: boolean;
  /** Whether a refused connection fails at once. Otherwise it is taken for a firewall's limit, which only a pause lifts. */
  readonly failsIfRefused?: boolean;
  /** Takes the place of the record. The session then shares no connection of the run, because later provisioners trust those. */
  readonly knownHosts?: KnownHosts;
}

/** Why a command has no result. */
export type Failure = { readonly message: string } & (
  | { readonly kind: "unreachable" | "no-shell" }
  | {
      readonly kind: "host-key";
      readonly refusal: Refusal;
      /** The machine that has taken this one's place. This one's data is then gone. */
      readonly successor?: string;
    }
);

export interface Outcome extends Session {
  /** Absent if the command has ended, with any exit code. It is not printed. */
  readonly failure?: Failure;
  /** Whether the machine or the connection went away, as at a reboot, so that another try may help. */
  readonly isLost: boolean;
}

let sessions = 0;

export class Machine {
  public readonly address: string;
  /** Name of its record of host keys, by which messages call it. */
  public readonly record: string;
  private canShare = true;

  /**
   * @param name its name in the program
   * @param place where it answers: the address, and the port if it has its own
   * @param isGone whether the program says that it does not come back
   */
  constructor(
    public readonly route: Route,
    private readonly context: MachineContext,
    public readonly name: string,
    public readonly place: string,
    public readonly isGone = false,
  ) {
    ({ address: this.address, record: this.record } = route.machine);
  }

  /** Runs a sh command, and tries again if the machine drops the connection. It may have started anyway, so it must be safe to repeat. */
  public async run(command: string, options: RunOptions = {}): Promise<Outcome> {
    let refusedSince: number | undefined;
    for (let tries = 1; ;) {
      const outcome = await this.runOnce(command, options);
      const { failure, log } = outcome;
      if (failure?.kind !== "unreachable" || this.isGone || options.signal?.aborted) return outcome;
      report({ isOfConnection: true });
      if (!log.includes("Connection refused")) {
        if (tries++ === DROPPED_TRIES || !DROPPED.test(log)) return outcome;
        await sleep(1_000 + Math.random() * 2_000);
        continue;
      }
      if (options.failsIfRefused) return outcome;
      if (refusedSince === undefined)
        progress(
          `${this.record} refuses connections at ${this.address}; trying again for ${REFUSED_MINUTES} minutes, as its firewall may limit them`,
        );
      refusedSince ??= Date.now();
      if (Date.now() - refusedSince >= REFUSED_MINUTES * 60_000) {
        const fix =
          "if its firewall limits connections, have it allow more: sudo ufw delete limit ssh; sudo ufw allow ssh";
        return this.outcomeOf({
          ...outcome,
          log: `Connection refused, for ${REFUSED_MINUTES} minutes; ${fix}`,
        });
      }
      await sleep(31_000 + Math.random() * 30_000);
    }
  }

  /** Like `run`, and like Terraform's own provisioners, it waits for a machine that is rebooting. It prints why it waits. */
  public async runWhenUp(command: string, options: RunOptions = {}): Promise<Outcome> {
    const pause = this.retryBudget();
    for (let last = ""; ;) {
      const outcome = await this.run(command, { ...options, failsIfRefused: true });
      if (!outcome.isLost || options.signal?.aborted) return outcome;
      const message = outcome.failure?.message ?? last;
      const waiting = pause();
      if (waiting === undefined) return outcome;
      if (message !== last) progress(message);
      last = message;
      await waiting;
    }
  }

  /** Returns a function that pauses before the next try, or returns undefined once the time is up or Terraform was killed. */
  public retryBudget(): () => Promise<void> | undefined {
    const { timeoutSec, terraformPid } = this.context;
    const until = Date.now() + timeoutSec * 1000;
    let tries = 0;
    // Some firewalls refuse all until there is a pause.
    return () =>
      Date.now() < until && isAlive(terraformPid) ? sleep(++tries % 15 ? 2_000 : 31_000) : undefined;
  }

  /** A single try. */
  public async runOnce(command: string, options: RunOptions = {}): Promise<Outcome> {
    const { agents, scratch, slot } = this.context;
    const { knownHosts = knownHostsOf(this.route.machine) } = options;
    const own = knownHostsOf(this.route.machine).file === knownHosts.file;
    const shared =
      !this.canShare || !own
        ? undefined
        : slot
          ? await slot.connection(this.route)
          : commandConnection(this.route.machine);
    if (shared === undefined || !exists(shared.socket)) await this.awaitTimeSlots(1);
    // The messages of ssh go to a file, so they never mix with the errors of the command.
    const log = path.join(scratch, `ssh-${sessions++}.log`);
    const args = provisionerSshArgs(this.route, { agents, knownHosts, log, sharing: shared?.options });
    const onErrors = options.isQuiet ? undefined : (text: string) => void process.stderr.write(text);
    const ended = await runSession(args, command, { onErrors, ...options }).finally(
      () => shared && leaveConnection(shared),
    );
    const session = { ...ended, log: ended.log + takeLog(log) };
    if (shared === undefined || session.status !== SSH_COULD_NOT_CONNECT) return this.outcomeOf(session);
    if (NO_SOCKET.test(session.log)) {
      this.canShare = false;
      return this.runOnce(command, options);
    }
    // If a shared connection breaks, ssh gives no reason.
    const isSilent = session.log === "" && session.greeting === undefined;
    return this.outcomeOf(isSilent ? { ...session, log: "Connection closed" } : session);
  }

  /** Reserves time slots and waits for the first, if the machine limits connections. */
  public async awaitTimeSlots(count: number): Promise<void> {
    const wait = reserveTimeSlots(recordsFolder(), this.record, count);
    if (wait === 0) return;
    progress(
      `${this.record} limits connections by ufw: waiting ${Math.ceil(wait / 1000)} s to connect; ` +
        "it is faster after, there: sudo ufw prepend allow from YOUR_ADDRESS",
    );
    await sleep(wait);
  }

  private outcomeOf(session: Session): Outcome {
    const { status, log, greeting } = session;
    if (status !== SSH_COULD_NOT_CONNECT) {
      if (greeting !== undefined) return { ...session, isLost: status > 128 };
      const message = `${log}${this.record} at ${this.address}, user ${this.route.machine.user}: ${NO_SHELL}`;
      const isLost = status > 128 && status !== RAN_NOTHING;
      return { ...session, isLost, failure: { kind: "no-shell", message } };
    }
    const refusal = refusalIn(log);
    if (refusal === undefined) {
      const message = `${this.record} could not be reached at ${this.address}: ${reasonOf(session) || "the connection broke"}`;
      return { ...session, isLost: true, failure: { kind: "unreachable", message } };
    }
    report({ missesHost: true });
    if (refusal.record === this.record) noteRoute(this.route);
    const [message, successor] = [explainRefusal(refusal), this.successorIn(refusal)];
    return { ...session, isLost: false, failure: { kind: "host-key", message, refusal, successor } };
  }

  /** A successor's key was recorded at the same place. If it was recorded at another, the two have only exchanged their addresses. */
  private successorIn({ record, owner }: Refusal): string | undefined {
    if (record !== this.record || owner === undefined) return undefined;
    const place = recordedPlace(owner);
    // A record may have no place. But hosts of your own have their address as name, and instances in a cloud an id.
    return (place === undefined ? !owner.includes(".") : place === this.place) ? owner : undefined;
  }
}

/** The messages that ssh would have for a connection of its own. */
function takeLog(file: string): string {
  const text = textOrEmpty(file);
  fs.rmSync(file, { force: true });
  return text
    .replaceAll("\r", "")
    .replace(/^(?:mux_client_|ControlSocket |Control socket connect).*\n?/gm, "");
}

/** The last message of ssh. */
export function reasonOf({ log }: Session): string {
  return log.trimEnd().split("\n").at(-1) ?? "";
}

/**
 * The output of a command that must succeed.
 *
 * @param what subject of the error, if the command fails
 */
export function outputOf({ failure, status, stdout }: Outcome, what: string): string {
  if (failure !== undefined) throw new Error(failure.message);
  if (status !== 0) throw new Error(`${what} has failed with the exit code ${status}`);
  return stdout;
}

/** Whether a machine was replaced, so that there is nothing to remove from it. It prints that. */
export function wasReplaced({ record }: Machine, { failure }: Outcome): boolean {
  const successor = failure?.kind === "host-key" ? failure.successor : undefined;
  if (successor !== undefined) progress(`${record} was replaced by ${successor}, and what it held is gone`);
  return successor !== undefined;
}
