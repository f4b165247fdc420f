/** Reconciles certificates with routes' names. The leading master orders those that are missing or old, and the others copy them. */
import { randomBytes } from "node:crypto";
import type { Uncertified } from "../../../lib/contracts/router";
import { type Certificate, parseCertificates } from "../../runtime/router/certificates";
import { decrypt } from "../../runtime/router/encryption";
import { share } from "../routes/router";
import { certificateIn, servedCertificate } from "./chains";
import type { Master } from "./master";
import { order } from "./order";
import { afterLoss, afterRefusal, beginTry, isFresh, mayTry, noTries, type Tries, waitMin } from "./rules";

const LOOK_SEC = 5;

/** The names that lack a certificate, each with the reason. Only the leading master orders, so only its reasons are current. */
export function uncertified(master: Master): Uncertified[] {
  const names = master.leads() ? master.dueNames() : [];
  return names.map((host): Uncertified => {
    const { count, reason } = master.tries(host) ?? {};
    if (count === 0) return { host, awaits: "routers", reason: "the routers do not answer at this name yet" };
    return reason ? { host, reason } : { host, awaits: "order", reason: "it is being ordered" };
  });
}

export class CertificateController {
  private shared?: string;
  /** The last error of each name or phase, so that a lasting one is logged once. */
  private readonly errors = new Map<string, string>();

  /** @param fetchOthers gives the encrypted files of the other masters that answer */
  constructor(
    private readonly master: Master,
    private readonly fetchOthers: () => Promise<Buffer[]>,
  ) {}

  public async run(): Promise<never> {
    const { master } = this;
    // This drops the certificates for an earlier key.
    await master.store([]);
    for (;;) {
      let due = master.dueNames();
      if (due.length > 0) {
        await this.attempt("copying from the other masters", () => this.copyFromOthers());
        due = master.dueNames();
      }
      this.publish();
      for (const name of due) if (master.leads()) await this.attempt(name, () => this.obtain(name));
      await master.host.clock.sleep(LOOK_SEC);
    }
  }

  private async copyFromOthers(): Promise<void> {
    const texts = (await this.fetchOthers()).map((file) => decrypt(this.master.secret, file));
    await this.master.store(texts.flatMap(parseCertificates));
  }

  private publish(): void {
    const { master } = this;
    const lines = master.storedLines()?.trimEnd() ?? "";
    if (lines === this.shared) return;
    share(master.host, master.secret, "certificates", lines);
    master.forgetTriesOfFresh();
    this.shared = lines;
  }

  private async obtain(name: string): Promise<void> {
    const { master } = this;
    const { clock } = master.host;
    const last = master.tries(name) ?? master.note(name, noTries(clock.now()));
    if (!mayTry(last, true, clock.now())) return;
    const isHere = Boolean(master.settings.dnsProvider) || (await this.pointsHere(name));
    if (!mayTry(last, isHere, clock.now())) return;
    const isServed = await this.take(await servedCertificate(master, name));
    // The note comes first, so that nothing is ordered with a full disk, and a restart does not skip the wait.
    if (!isServed) await this.order(name, master.note(name, beginTry(last, isHere, clock.now())));
    this.publish();
  }

  private async order(name: string, begun: Tries): Promise<void> {
    const { master } = this;
    const { host } = master;
    const result = await order(master, name, begun.count);
    if ("refusal" in result) {
      const { count, reason } = master.note(name, afterRefusal(begun, result.refusal, host.clock.now()));
      host.log(`${name}: no certificate, the next try is in ${waitMin(count)} min: ${reason}`);
    } else if (await this.take(certificateIn(master, name, result.chain)).catch(() => false)) {
      host.log(`${name} has a new certificate`);
    } else {
      host.log(`${name}: ${master.note(name, afterLoss(begun, host.clock.now())).reason}`);
    }
  }

  /** Stores a certificate if it is fresh, and returns whether it is. */
  private async take(certificate: Certificate | undefined): Promise<boolean> {
    if (certificate === undefined || !isFresh(certificate, this.master.host.clock.now())) return false;
    await this.master.store([certificate]);
    return true;
  }

  /** Whether a name points to one of our routers, as far as this master can see. curl uses the machine's proxy, if it has one. */
  private async pointsHere(name: string): Promise<boolean> {
    const { host, keys } = this.master;
    const token = randomBytes(8).toString("hex");
    const url = `http://${name}/.well-known/acme-challenge/${token}`;
    // The name may lead to any server, whose answer must not fill the memory.
    const limits = ["--connect-timeout", "1", "--max-time", "4", "--limit-rate", "1M"];
    const { stdout } = await host.processes.run("curl", ["--silent", ...limits, url]);
    return stdout.trimEnd() === `${token}.${keys.thumbprint}`;
  }

  /** A failure for one name must not block the others. */
  private async attempt(subject: string, action: () => Promise<void>): Promise<void> {
    try {
      await action();
      this.errors.delete(subject);
    } catch (error) {
      const { message } = error as Error;
      if (this.errors.get(subject) !== message) this.master.host.log(`${subject}: ${message}`);
      this.errors.set(subject, message);
    }
  }
}
