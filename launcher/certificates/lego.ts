/** Orders one certificate with lego: https://go-acme.github.io/lego/usage/cli/ */
import type { Finished } from "../system/ports";
import type { Master } from "./master";

const LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";
const ORDER_SEC = 600;
/** How long lego waits for a new record to reach all of Cloudflare's name servers. */
const PROPAGATION_SEC = 30;

/** Gives the chain in PEM, or the reason why there is none. The account is found by its key, so nothing of it is kept. */
export async function order(master: Master, name: string): Promise<{ chain: string } | { refusal: string }> {
  const { files } = master.host;
  const results = `${master.orderFolder}/certificates`;
  files.makeFolder(master.orderFolder, 0o700);
  try {
    const request = await writeRequest(master, name);
    const last = request.code === 0 ? await runWithProvider(master, name) : request;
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

/** Debian and Ubuntu build lego without Cloudflare, so it calls a program of ours instead. */
async function runWithProvider(master: Master, name: string): Promise<Finished> {
  const { dnsProvider } = master.settings;
  const finished = await runLego(master, name, dnsProvider);
  if (dnsProvider !== "cloudflare" || !/unrecognized DNS provider/.test(finished.stdout + finished.stderr))
    return finished;
  return runLego(master, name, "exec", {
    EXEC_PATH: `${master.host.paths.router}/bin/cloudflare-record`,
    EXEC_POLLING_INTERVAL: String(PROPAGATION_SEC),
  });
}

function runLego(
  master: Master,
  name: string,
  provider?: string,
  defaults: Record<string, string> = {},
): Promise<Finished> {
  const { host, settings, orderFolder } = master;
  const server = settings.acmeServer ?? LETS_ENCRYPT;
  // lego wants a mail address, and this one exists by custom (RFC 2142).
  const email = settings.acmeEmail ?? `hostmaster@${name.replace("*.", "")}`;
  const account = `${orderFolder}/accounts/${server.split("/")[2]?.replace(/:/g, "_")}/${email}/keys`;
  host.files.makeFolder(account, 0o700);
  host.files.write(`${account}/${email}.key`, master.keys.accountKey);
  // lego would ask the provider's name servers whether they have the record, but machines on AWS may not connect to port 53.
  const challenge = provider
    ? ["--dns", provider, "--dns.disable-cp"]
    : ["--http", "--http.webroot", orderFolder];
  const lego = [
    ...["lego", "--accept-tos", "--server", server, "--email", email],
    ...["--path", orderFolder, "--csr", `${orderFolder}/request`, ...challenge, "run"],
  ];
  // To follow a CNAME is the default since lego 4.9.
  const environment = {
    LEGO_EXPERIMENTAL_CNAME_SUPPORT: "true",
    ...defaults,
    ...variablesIn(master.routerFile("dns")),
  };
  return host.processes.run("timeout", [String(ORDER_SEC), ...lego], { environment });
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

/** The words of Cloudflare or the authority, or else the last ones of the program. */
function reasonIn({ code, stdout, stderr }: Finished): string {
  const output = `${stdout}\n${stderr}`;
  const lines =
    output.match(/Cloudflare .+/) ?? output.match(/(?<= acme: error: ).+/g) ?? output.match(/.+/g);
  return lines?.pop() ?? `the order exited with ${code}`;
}
