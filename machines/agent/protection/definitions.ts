/** The variables that `rules.ts` describes. Only the agent knows their values. */
import { isAddress } from "../../runtime/feed/network-tables";
import { readRouterSettings } from "../../runtime/router/routes";
import type { Machine } from "../machine";
import { stateFolder } from "./container-rules";

/** How long the address of a machine that is gone stays closed, in seconds. One that boots again opens its ports before it rejoins. */
const ABSENT_SEC = 900;

/** Prints the names and addresses of Weave's peers. The report has all their connections, which would be too much for this process. */
const WEAVE_PEERS = `curl --fail --silent --noproxy '*' --max-time 5 --header 'Accept: application/json' http://127.0.0.1:6784/report |
  jq --raw-output '[.Router.Peers[]? | .Name, (.Connections[]?.Address | split(":")[0])] | unique[]'`;

const tokensOf = (text = ""): string[] => text.match(/\S+/g) ?? [];
const isMac = (token: string): boolean => /^([0-9a-f]{2}:){5}[0-9a-f]{2}$/.test(token);

/** Looks the machines up, and returns the definitions. Undefined while Weave has no bridge. */
export async function lookUpDefinitions(
  machine: Machine,
  agents: readonly string[],
): Promise<string | undefined> {
  const { files, processes, root, settings, address, masters } = machine;
  const bridge = files.read(`${root}/sys/class/net/weave/address`)?.trim();
  if (bridge === undefined) return undefined;
  const { stdout } = await processes.run("sh", ["-c", `${WEAVE_PEERS}; ip -oneline -4 address`]);
  const lines = stdout.split("\n");
  const own = lines.flatMap((line) => /^\d+: (?!lo )\S+ +inet ([\d.]+)/.exec(line)?.[1] ?? []);
  const { sharedAddress: shared = "" } = readRouterSettings(files, `${root}/etc/cdktf-mesos/router`);
  const present = [
    "255.255.255.255",
    ...agents,
    ...masters,
    ...tokensOf(settings.WEAVE_PEERS),
    ...lines,
    ...own,
    shared,
  ];
  return [
    `define agent = ${address}`,
    `define agent_mac = ${bridge}`,
    `define weave = ${settings.WEAVE_SUBNET ?? settings.WEAVE_RANGE}`,
    // A node's name in Weave is the address of its bridge. Nodes that are away stay, so that their routers work as soon as they are back.
    `define node_macs = { ${withAbsent(machine, "nodes", [bridge, ...lines].filter(isMac), Infinity)} }`,
    `define machines = { ${withAbsent(machine, "machines", present.filter(isAddress), ABSENT_SEC)} }`,
  ].join("\n");
}

/** Adds the items that a file has noted within some seconds, and notes the present ones there. Returns all, with commas between. */
function withAbsent(machine: Machine, name: string, present: readonly string[], seconds: number): string {
  const file = `${stateFolder(machine)}/${name}`;
  const now = Math.floor(machine.clock.now());
  const seen = new Map<string, number>();
  for (const [item, time = now] of (machine.files.read(file) ?? "").split("\n").map(tokensOf))
    if (item !== undefined && now - Number(time) <= seconds) seen.set(item, Number(time));
  for (const item of present) seen.set(item, now);
  machine.files.write(file, [...seen].map(([item, time]) => `${item} ${time}\n`).join(""));
  return [...seen.keys()].sort().join();
}
