/** The command lines and account files of lego 4 and 5: https://go-acme.github.io/lego/ */
import { parseJson } from "../../runtime/model/definition";
import type { Finished } from "../../runtime/system/ports";
import type { Master } from "./master";
import { type Variables, waitVariables } from "./propagation";

const LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";
/** The time limit of a call, apart from its waits for DNS. */
const CALL_SEC = 600;

/** The first is the default since lego 4.9, and only lego 5 knows the second. */
const DEFAULTS: Variables = { LEGO_EXPERIMENTAL_CNAME_SUPPORT: "true", LEGO_LOG_FORMAT: "json" };

/** The settings of DNS-01. */
export interface Dns {
  readonly provider: string;
  readonly waitSec: number;
}

/** The installed lego, for one order. */
export class Lego {
  private readonly server: string;
  private readonly email: string;
  private readonly accountFolder: string;

  /** @param dns undefined for HTTP-01 */
  constructor(
    private readonly master: Master,
    name: string,
    private readonly variables: Variables,
    private readonly dns?: Dns,
  ) {
    const { settings, orderFolder } = master;
    this.server = settings.acmeServer ?? LETS_ENCRYPT;
    // lego wants a mail address, and this one exists by custom (RFC 2142).
    this.email = settings.acmeEmail ?? `hostmaster@${name.replace("*.", "")}`;
    this.accountFolder = `${orderFolder}/accounts/${this.server.split("/")[2]?.replaceAll(":", "_")}/${this.email}`;
  }

  /** Orders the certificate for the file `request` in the order's folder. */
  public async order(): Promise<Finished> {
    // Debian's build reports its version as "dev". Only lego 4 lists the flags of an order here.
    const help = await this.master.host.processes.run("lego", ["--help"]);
    if (help.code !== 0) return help;
    return help.stdout.includes("--accept-tos") ? this.orderWith4(help.stdout) : this.orderWith5();
  }

  private orderWith4(help: string): Promise<Finished> {
    const { dns } = this;
    this.writeKey(`${this.accountFolder}/keys`);
    if (dns === undefined || help.includes("--dns.propagation-wait"))
      return this.call([...this.orderFlags("--dns.propagation-wait"), "run"]);
    return this.call(
      [...this.orderFlags(), "--dns.disable-cp", "run"],
      waitVariables(dns.provider, dns.waitSec),
    );
  }

  private async orderWith5(): Promise<Finished> {
    const run = (): Promise<Finished> => this.call(["run", ...this.orderFlags("--dns.propagation.wait")]);
    this.writeKey(this.accountFolder);
    // With this file, lego 5 looks the account up by our key. Without it, it would replace the key.
    const account = { id: this.email, email: this.email, keyType: "EC256", server: this.server };
    this.master.host.files.write(`${this.accountFolder}/account.json`, JSON.stringify(account));
    const first = await run();
    if (first.code === 0 || !first.stdout.includes("accountDoesNotExist")) return first;
    const registered = await this.registerWith5();
    return registered.code === 0 ? run() : registered;
  }

  /** lego 5 registers only keys that it has made. The routers answer challenges for our key, so the new account changes to that. */
  private async registerWith5(): Promise<Finished> {
    const { host, orderFolder } = this.master;
    host.files.remove(this.accountFolder);
    const created = await this.call(["accounts", "register", "--accept-tos", ...this.accountFlags()]);
    if (created.code !== 0) return created;
    const key = this.writeKey(orderFolder);
    return this.call(["accounts", "keyrollover", "--private-key", key, ...this.accountFlags()], {}, "Y\n");
  }

  /** Returns the path of the file. */
  private writeKey(folder: string): string {
    const { host, keys } = this.master;
    const file = `${folder}/${this.email}.key`;
    host.files.makeFolder(folder, 0o700);
    host.files.write(file, keys.accountKey);
    return file;
  }

  private accountFlags(): string[] {
    return ["--server", this.server, "--email", this.email, "--path", this.master.orderFolder];
  }

  private orderFlags(waitFlag?: string): string[] {
    const { dns, master } = this;
    const challenge = dns
      ? ["--dns", dns.provider, ...(waitFlag ? [waitFlag, `${dns.waitSec}s`] : [])]
      : ["--http", "--http.webroot", master.orderFolder];
    return ["--accept-tos", ...this.accountFlags(), "--csr", `${master.orderFolder}/request`, ...challenge];
  }

  private async call(args: readonly string[], more: Variables = {}, input?: string): Promise<Finished> {
    // A provider may also wait when it adds the record, and when it removes it.
    const limitSec = CALL_SEC + 3 * (this.dns?.waitSec ?? 0);
    const options = { environment: { ...DEFAULTS, ...this.variables, ...more }, input };
    const finished = await this.master.host.processes.run(
      "timeout",
      [String(limitSec), "lego", ...args],
      options,
    );
    return { ...finished, stdout: finished.stdout.replace(/^\{.*/gm, messageIn) };
  }
}

/** The text of a line in the log of lego 5. */
function messageIn(line: string): string {
  const entry = parseJson<{ msg?: string; error?: string }>(line);
  return entry?.error ?? entry?.msg ?? line;
}
