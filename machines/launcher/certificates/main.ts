/**
 * The bundle that the router brings to masters begins here: `node certificates.js keep|restore|status|cloudflare`. It is a program of its own, so
 * that it works without a launcher too, and only its unit reads the secrets of the DNS provider.
 */
import { dirname } from "node:path";
import { text } from "node:stream/consumers";
import { MESOS_MASTER_PORT } from "../../../lib/contracts/ports";
import { pathsOf } from "../../runtime/model/paths";
import { parseSettings } from "../../runtime/model/settings";
import { callMesos } from "../../runtime/system/mesos-http";
import type { Host } from "../../runtime/system/ports";
import { nodeHost } from "../system/node-host";
import { savedCertificates } from "./chains";
import { changeRecord } from "./cloudflare";
import { CertificateController, uncertified } from "./controller";
import { Master } from "./master";

const COMMANDS: Readonly<Record<string, (master: Master) => unknown>> = {
  /** The main process of mesos-certificates.service. */
  keep: (master) => new CertificateController(master, () => fetchOthers(master.host)).run(),
  /** Reads the lines that a destroy has saved. */
  restore: async (master) => master.store(savedCertificates(master, await text(process.stdin))),
  cloudflare: ({ host }) => changeRecord(host.processes, process.env, process.argv.slice(3)),
  status: (master) => process.stdout.write(`${JSON.stringify({ uncertified: uncertified(master) })}\n`),
};

async function fetchOthers(host: Host): Promise<Buffer[]> {
  const settings = parseSettings(host.files.read(`${dirname(host.paths.facts)}/node.env`));
  const masters = settings.MASTERS?.match(/\S+/g) ?? [];
  const path = "/assets/cdktf-mesos/certificates";
  const fetchFrom = (one: string) =>
    callMesos(host, { endpoint: `${one}:${MESOS_MASTER_PORT}`, path, as: "operator" });
  const responses = await Promise.all(masters.filter((one) => one !== host.address).map(fetchFrom));
  return responses.flatMap((response) => (response?.status === 200 ? [response.body] : []));
}

const log = (line: string): void => void process.stderr.write(`certificates: ${line}\n`);

async function main(name = ""): Promise<void> {
  const command = COMMANDS[name];
  if (command === undefined)
    throw new Error(`the command must be keep, restore, status or cloudflare, got '${name}'`);
  // Tests keep the files of the system in a folder of their own.
  const system = process.env.CDKTF_MESOS_SYSTEM_FOLDER;
  await command(new Master(await nodeHost(pathsOf(__dirname, system), log), system));
}

main(process.argv[2]).catch(({ message }: Error) => {
  log(message);
  process.exit(1);
});
