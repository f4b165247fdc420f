/** Orders one certificate. */
import type { Finished } from "../../runtime/system/ports";
import { Lego } from "./lego";
import type { Master } from "./master";
import { propagationSec, withoutInterval } from "./propagation";

/**
 * Gives the chain in PEM, or the reason why there is none. The account is found by its key, so none of it is stored.
 *
 * @param count the number of this try, from 1
 */
export async function order(
  master: Master,
  name: string,
  count: number,
): Promise<{ chain: string } | { refusal: string }> {
  const { files } = master.host;
  const results = `${master.orderFolder}/certificates`;
  files.makeFolder(master.orderFolder, 0o700);
  try {
    const request = await writeRequest(master, name);
    const last = request.code === 0 ? await runLego(master, name, count) : request;
    if (last.code !== 0) return { refusal: reasonIn(last) };
    const parts = files.list(results).filter((file) => file.endsWith(".crt"));
    return { chain: parts.map((file) => files.read(`${results}/${file}`)).join("\n") };
  } finally {
    files.remove(master.orderFolder);
  }
}

/** lego gets only this request, and not the key of the certificate. */
async function writeRequest({ host, keys, orderFolder }: Master, name: string): Promise<Finished> {
  const key = `${orderFolder}/key`;
  host.files.write(key, keys.privateKey);
  const finished = await host.processes.run("openssl", [
    ...["req", "-new", "-config", "/dev/null", "-key", key, "-out", `${orderFolder}/request`],
    ...["-subj", "/", "-addext", `subjectAltName=DNS:${name}`],
  ]);
  host.files.remove(key);
  return finished;
}

async function runLego(master: Master, name: string, count: number): Promise<Finished> {
  const provider = master.settings.dnsProvider;
  const given = variablesIn(master.routerFile("dns"));
  if (!provider) return new Lego(master, name, given).order();
  const variables = withoutInterval(given);
  const waitSec = propagationSec(provider, given, count);
  master.host.log(`${name}: ordering, with ${waitSec} s for the DNS record to spread`);
  const finished = await new Lego(master, name, variables, { provider, waitSec }).order();
  if (provider !== "cloudflare" || !/unrecognized DNS provider/.test(finished.stdout + finished.stderr))
    return finished;
  // Debian and Ubuntu build lego without Cloudflare, so it calls a program of ours instead.
  const EXEC_PATH = `${master.host.paths.router}/bin/cloudflare-record`;
  return new Lego(master, name, { EXEC_PATH, ...variables }, { provider: "exec", waitSec }).order();
}

/** The secrets of the DNS provider, from lines of `NAME BASE64`. */
function variablesIn(lines: string): Record<string, string> {
  // A token from a file ends with a line break. Node refuses a null byte with an error that quotes the value.
  const decode = (value = ""): string =>
    Buffer.from(value, "base64")
      .toString()
      .replace(/\0|\n+$/g, "");
  return Object.fromEntries(
    [...lines.matchAll(/^(\S+) (.*)/gm)].map(([, name, value]) => [name, decode(value)]),
  );
}

/** The error from Cloudflare or the authority, or else the program's last line. */
function reasonIn({ code, stdout, stderr }: Finished): string {
  const output = `${stdout}\n${stderr}`;
  const lines =
    output.match(/Cloudflare .+/) ?? output.match(/(?<= acme: error: ).+/g) ?? output.match(/.+/g);
  return lines?.pop() ?? `the order exited with ${code}`;
}
