import { CertificateController, uncertified } from "../../../machines/launcher/certificates/controller";
import { Master } from "../../../machines/launcher/certificates/master";
import { TestHost } from "../support/test-host";
import { unsignedCertificate } from "./unsigned-certificate";

export const NAME = "shop.test";
export const STATE = "/var/lib/cdktf-mesos/router";
/** The life of a simulated certificate. */
export const LIFE_SEC = 900;

/** A leading master with one name. It simulates lego, curl and openssl. */
export class SimulatedMaster extends TestHost {
  public readonly master: Master;
  public readonly calls: { at: number; words: string[]; environment?: object }[] = [];
  public pointsHere = true;
  /** The flags that `lego --help` lists. */
  public help = "--accept-tos --dns.disable-cp";
  /** The chain that browsers get. */
  public served = "";
  /** The files that lego could read at the last order. */
  public givenToLego: string[] = [];
  /** Gives a chain, or the output of a lego that fails. */
  public authority = (): string | Promise<string> => this.chain();

  constructor(settings: object = {}) {
    super();
    this.files.put(`${this.paths.routerSettings}/secret`, "the secret\n");
    this.files.put(`${this.paths.routerSettings}/settings.json`, JSON.stringify(settings));
    this.files.put(`${this.paths.routerSettings}/dns`, "");
    this.setShared("names", `${NAME}\n`);
    this.setShared("leads", "yes");
    this.master = new Master(this);
    this.processes.run = async (program, args, options = {}) => {
      const words = program === "timeout" ? args.slice(1) : [program, ...args];
      this.calls.push({ at: this.clock.elapsed(), words, environment: options.environment });
      return { code: 0, stdout: "", stderr: "", ...(await this.answer(words)) };
    };
  }

  public get orders() {
    return this.calls.filter(({ words }) => words[0] === "lego" && words[1] !== "--help");
  }

  public get orderTimes(): number[] {
    return this.orders.map(({ at }) => at);
  }

  public get reasons(): string[] {
    return uncertified(this.master).map(({ reason }) => reason);
  }

  public setShared(name: string, text: string): void {
    this.files.put(`${this.paths.routes}/${name}`, text);
  }

  /** Starts the unit, and lets time pass. One more master answers with nonsense. */
  public async keep(seconds: number, other?: SimulatedMaster): Promise<this> {
    const files = ["<html>", other?.files.read(`${this.paths.routes}/public/certificates`) ?? ""];
    const keeper = new CertificateController(this.master, async () =>
      files.map((text) => Buffer.from(text, "latin1")),
    );
    await Promise.race([keeper.run(), this.clock.pass(seconds)]);
    return this;
  }

  public chain({ ageSec = 0, key = this.master.keys.publicKey, name = NAME } = {}): string {
    const begin = this.clock.now() - ageSec;
    return unsignedCertificate(name, key, begin, begin + LIFE_SEC);
  }

  private async answer(words: string[]) {
    const { keys, orderFolder } = this.master;
    if (words[1] === "--help") return { stdout: this.help };
    if (words[1] === "req") return {};
    if (words[1] === "s_client") return { stdout: `CONNECTED\n${this.served}---\n` };
    if (words[0] === "curl")
      return { stdout: this.pointsHere ? `${words.at(-1)?.split("/").pop()}.${keys.thumbprint}` : "<html>" };
    this.givenToLego = [...this.files.texts].flatMap(([path, text]) =>
      path.startsWith(orderFolder) ? text : [],
    );
    const answer = await this.authority();
    if (!answer.startsWith("-----"))
      return { code: 1, [answer.startsWith("{") ? "stdout" : "stderr"]: answer };
    this.files.put(`${orderFolder}/certificates/name.crt`, answer);
    return {};
  }
}
