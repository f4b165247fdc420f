/** Gives live machines the Node on which our programs run. A new machine has installed it at its boot. */
import * as fs from "node:fs";
import * as path from "node:path";
import { folderPath } from "../../../lib/contracts/artifact-folder";
import { NODE_ENV_PATH, NODE_JS, NODE_JS_CHECKSUM } from "../../../lib/contracts/file-paths";
import { shellWord } from "../../../lib/contracts/shell-word";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import { progress } from "../../terminal/print";
import { type Machine, outputOf } from "../ssh/machine";
import { connect } from "./connect";

type Input = ProvisionerInputs["install-node-js"];

/** Stands for the checksum of a Node that the machine's owner has put there. */
const OWNERS = "owners";

/** Prints the processor, whether we have set the machine up, and the checksum and version of its Node if it has one. */
const LOOK =
  `uname -m; [ -e ${NODE_ENV_PATH} ] && echo ours || echo other; ` +
  `[ ! -x ${NODE_JS} ] || { cat ${NODE_JS_CHECKSUM} 2>/dev/null || echo ${OWNERS}; ${NODE_JS} --version || true; }`;

const UPLOAD = ".cdktf-mesos/node.tar.gz";

export async function installNodeJs(input: Input): Promise<void> {
  const machines = await connect(input.access, { checksHostKeys: true });
  const results = await Promise.allSettled(machines.map((machine) => installOn(machine, input)));
  const errors = results.flatMap((one) => (one.status === "rejected" ? (one.reason as Error).message : []));
  if (errors.length > 0) throw new Error(errors.join("\n"));
}

async function installOn(machine: Machine, { downloads, saved, isGuest }: Input): Promise<void> {
  const what = `the installation of Node on ${machine.name}`;
  const [processor = "", kind, installed = "", version] = outputOf(await machine.runWhenUp(LOOK), what).split(
    "\n",
  );
  const sources = downloads[processor] ?? [];
  // A user may change the version in the URL and forget the checksum. The download then fails, instead of nothing happening.
  const isInstalled = ({ sha256, url }: (typeof sources)[number]) =>
    sha256 === installed && [undefined, version].includes(/node-(v\d+\.\d+\.\d+)[^/]*$/.exec(url)?.[1]);
  if (installed === OWNERS || sources.some(isInstalled)) return;
  if (isGuest && kind === "ours" && installed !== "") return;
  if (sources.length === 0)
    throw new Error(`${machine.name} has the processor ${processor}; put a Node 26 for it at ${NODE_JS}`);
  let args = sources.flatMap(({ sha256, url }) => [sha256, url].map(shellWord)).join(" ");
  if (saved !== undefined) {
    const input = () => fs.createReadStream(folderPath(saved.path));
    outputOf(await machine.runWhenUp(`mkdir -p -m 700 .cdktf-mesos; cat >${UPLOAD}`, { input }), what);
    args = `${saved.sha256} "file://$HOME/${UPLOAD}"`;
  }
  const input = fs.readFileSync(path.join(__dirname, "../bin/update-node-js"));
  const command = `trap 'rm -f ${UPLOAD}' EXIT; sudo bash -s -- ${args}`;
  outputOf(await machine.runWhenUp(command, { input, onLine: progress }), what);
}
