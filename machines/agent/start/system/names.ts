/** Gives a container its host name and its `/etc/hosts`. */
import * as fs from "node:fs";
import { hostname } from "node:os";
import { attempt } from "../../../../lib/contracts/attempt";
import type { ContainerSpec } from "../../../../lib/contracts/container-spec";
import { parseTaskId } from "../../../runtime/model/ids";
import { parseSettings } from "../../../runtime/model/settings";
import { NAMES_FOLDER } from "../../names/paths";
import { renamed, replicaNames, withExtraHosts, withOwnAddress } from "../hosts";
import { mount, outputOf, run } from "./programs";
import type { Root } from "./root";

/** Call it in the sandbox, whose path has the id of the task. The container of `run` is no replica. */
export function nameContainer(root: Root, { identity, extraHosts }: ContainerSpec): void {
  const replica = parseTaskId(/\/executors\/([^/]+)\/runs\//.exec(process.cwd())?.[1] ?? "");
  const address = replica && ownAddress(replica.service);
  if (!(replica && identity) && !address && !extraHosts) return;
  let hosts = root.read("/etc/hosts");
  if (replica && identity) {
    const given = hostname();
    const names = replicaNames(given, replica, identity);
    const [name = given] = names;
    if (name !== given) run(["hostname", name]);
    replaceFile(root, "hostname", `${name}\n`);
    hosts = renamed(hosts, given, names);
  }
  hosts = withExtraHosts(hosts, extraHosts ?? {});
  replaceFile(root, "hosts", address ? withOwnAddress(hosts, replica.service, address) : hosts);
}

/** Mounts a copy from the sandbox, because the file of a task on the agent's network is the agent's own. */
function replaceFile(root: Root, name: string, text: string): void {
  const copy = `${process.cwd()}/.${name}`;
  fs.writeFileSync(copy, text);
  mount("--bind", copy, root.open(`/etc/${name}`, "file"));
}

/** The address of this container, if its service has a fixed one. */
function ownAddress(service: string): string | undefined {
  const fixed = attempt(() => fs.readFileSync(`${NAMES_FOLDER}/fixed`, "utf8")) ?? "";
  if (!fixed.split("\n").some((line) => line.startsWith(`${service} `))) return undefined;
  const agent = parseSettings(fs.readFileSync("/etc/cdktf-mesos/facts.env", "utf8")).NODE_ADDRESS ?? "";
  return / src ([\d.]+)/.exec(attempt(() => outputOf("ip", "-4", "route", "get", agent)) ?? "")?.[1];
}
