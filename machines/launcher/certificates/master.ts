/** The files of a master that concern certificates. The launcher writes `names` and `leads`. */
import { dirname } from "node:path";
import {
  type Certificate,
  formatCertificates,
  mergeCertificates,
  parseCertificates,
} from "../../runtime/router/certificates";
import { deriveKeys, type Keys } from "../../runtime/router/keys";
import type { RouterSettings } from "../../runtime/router/routes";
import type { Host } from "../../runtime/system/ports";
import { readShared } from "../routes/router";
import { formatTries, isFresh, parseTries, type Tries } from "./rules";

const LOCK_SEC = 60;

/** It reads the router's secret and settings once, because a deploy that changes them restarts the unit. */
export class Master {
  public readonly secret: string;
  public readonly settings: RouterSettings;
  public readonly keys: Keys;
  /** A folder in memory that only root can enter, below the `RuntimeDirectory` of the unit. */
  public readonly orderFolder: string;
  private readonly state: string;

  /** @param system put before each path, as in `pathsOf` */
  constructor(
    public readonly host: Host,
    system = "",
  ) {
    this.secret = this.routerFile("secret").replace(/\n+$/, "");
    this.settings = JSON.parse(this.routerFile("settings.json")) as RouterSettings;
    this.keys = deriveKeys(this.secret, this.settings);
    this.orderFolder = `${system}/run/mesos-certificates/order`;
    this.state = dirname(host.paths.certificates);
  }

  public routerFile(name: string): string {
    const path = `${this.host.paths.routerSettings}/${name}`;
    const text = this.host.files.read(path);
    if (text === undefined) throw new Error(`${path} is missing, so the router is not set up`);
    return text;
  }

  public leads(): boolean {
    return Boolean(readShared(this.host, "leads"));
  }

  public storedLines(): string | undefined {
    return this.host.files.read(this.host.paths.certificates);
  }

  /** Stores those that are for our key, and newer than what this master has. A deploy may restore some while the unit runs. */
  public async store(candidates: readonly Certificate[]): Promise<void> {
    const { files, clock } = this.host;
    const merged = (): string => {
      const all = [...parseCertificates(this.storedLines()), ...candidates];
      return formatCertificates(mergeCertificates(all, this.keys.keyId, clock.now()));
    };
    if (merged() === this.storedLines()) return;
    files.makeFolder(this.state, 0o755);
    using lock = await files.lock(`${this.state}/certificates.lock`, LOCK_SEC);
    if (lock === undefined) throw new Error(`another process has locked the certificates for ${LOCK_SEC} s`);
    files.write(this.host.paths.certificates, merged(), 0o644);
  }

  /** The names of routes without a fresh certificate. */
  public dueNames(): string[] {
    const fresh = this.freshNames();
    return (readShared(this.host, "names")?.match(/\S+/g) ?? []).filter((name) => !fresh.has(name));
  }

  public tries(name: string): Tries | undefined {
    return parseTries(this.host.files.read(`${this.state}/tried/${name}`));
  }

  public note(name: string, tries: Tries): Tries {
    this.host.files.makeFolder(`${this.state}/tried`, 0o755);
    this.host.files.write(`${this.state}/tried/${name}`, formatTries(tries), 0o644);
    return tries;
  }

  /** Wherever a certificate came from, its renewal begins with the shortest wait. */
  public forgetTriesOfFresh(): void {
    for (const name of this.freshNames()) this.host.files.remove(`${this.state}/tried/${name}`);
  }

  private freshNames(): Set<string> {
    const now = this.host.clock.now();
    const fresh = parseCertificates(this.storedLines()).filter((one) => isFresh(one, now));
    return new Set(fresh.map(({ name }) => name));
  }
}
