import type { FixedAddress } from "../../../lib/contracts/address-format";
import type { Paths } from "../../runtime/model/paths";
import type { Launcher } from "../daemon/controller";
import { otherMasters, Poll } from "../daemon/poll";
import { amendedNames, amendmentFile, readAmendment } from "../model/amendment";
import { isDamaged } from "../model/damage";
import { readRemovals, type Removals } from "../model/removals";
import { type Assignment, assignmentsText, merged, parseAssignments, withNames } from "./assignments";

/** Seconds that Mesos gives a task without a kill policy. */
const MESOS_GRACE_SEC = 3;

/** Seconds between two requests to the other masters: usually, and while a service lacks its address. */
const POLL_SEC = { usual: 60, lacking: 2 };

/**
 * The address of each service. The launcher that agents follow chooses new ones, and all masters copy them from each other. So a replaced
 * master also knows those of the stacks that have not been deployed to it yet.
 */
export class AddressBook {
  private readonly declared = new Map<string, FixedAddress>();
  private known: readonly Assignment[];
  /** The declared names that are not known. Undefined after a change. */
  private lacking?: readonly string[];
  private saved?: string;
  private readonly poll: Poll;

  constructor(private readonly launcher: Pick<Launcher, "host" | "view" | "services" | "wake">) {
    const { files, paths } = launcher.host;
    this.poll = new Poll(launcher);
    this.known = parseAssignments(files.read(assignmentsFile(paths)));
  }

  /** Reads the amendment of one service, or of all. */
  public reload(name?: string): void {
    const { host } = this.launcher;
    if (name === undefined) this.declared.clear();
    for (const one of name === undefined ? amendedNames(host) : [name]) {
      const address = readAmendment(host, one)?.address;
      if (address === undefined) this.declared.delete(one);
      else this.declared.set(one, address);
    }
    this.lacking = undefined;
  }

  public graceSecOf(name: string): number {
    return this.declared.get(name)?.graceSec ?? MESOS_GRACE_SEC;
  }

  /** @returns the same list for as long as nothing changes; undefined while it may lack an address that agents have */
  public reconcile(mayChoose: boolean): readonly Assignment[] | undefined {
    const [{ host }, { poll }] = [this.launcher, this];
    const others = otherMasters(host);
    if (others.length === 0) poll.repeat(0, () => undefined);
    const before = this.known;
    this.lacking ??= this.tidy();
    if (mayChoose && poll.isCurrent && this.lacking.length > 0) {
      this.known = merged(withNames(this.known, this.lacking, Math.floor(host.clock.now())));
      this.lacking = [];
    }
    if (this.known !== before) this.save();
    const pauseSec = this.lacking.length > 0 ? POLL_SEC.lacking : POLL_SEC.usual;
    if (others.length > 0) poll.repeat(pauseSec, () => this.fetchFrom(others));
    return !poll.hasResponses || this.lacking.length > 0 ? undefined : this.known;
  }

  /** Drops the addresses that deploys have taken away, and returns the names that lack one. */
  private tidy(): string[] {
    const { host, services } = this.launcher;
    let removals: Removals | undefined;
    const stays = ({ name }: Assignment): boolean => {
      if (this.declared.has(name)) return true;
      const file = amendmentFile(host, name);
      if (host.files.exists(file)) return isDamaged(host, file);
      return !services.has(name) && !(removals ??= readRemovals(host)).has(name);
    };
    this.known = merged(this.known.filter(stays));
    const names = new Set(this.known.map(({ name }) => name));
    return [...this.declared.keys()].filter((name) => !names.has(name));
  }

  private async fetchFrom(others: readonly string[]): Promise<void> {
    const { host } = this.launcher;
    const texts = await Promise.all(others.map((one) => host.mesos.read(one, `/assets/${ADDRESSES_ASSET}`)));
    this.known = [...this.known, ...parseAssignments(texts.join("\n"))];
    this.lacking = undefined;
    this.launcher.wake();
  }

  /** Agents must get their addresses even if the disk is full. */
  private save(): void {
    const { host } = this.launcher;
    const { files, paths } = host;
    const text = assignmentsText(this.known);
    if (text === this.saved || (this.known.length === 0 && !files.exists(assignmentsFile(paths)))) return;
    try {
      files.write(servedFile(paths), text, 0o644);
      files.write(assignmentsFile(paths), text);
      this.saved = text;
    } catch (error) {
      host.log(`cannot save the addresses of services: ${(error as Error).message}`);
    }
  }
}

/** The addresses that this master knows. It exists from the first one on. */
export const assignmentsFile = ({ root }: Paths): string => `${root}/addresses`;

/** A copy that Mesos can read, and its name at `/assets`, where the other masters fetch it. */
export const servedFile = ({ run }: Paths): string => `${run}/addresses`;
export const ADDRESSES_ASSET = "cdktf-mesos-addresses";
