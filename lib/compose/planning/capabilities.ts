/** The capabilities of a service, and the consequences of those that it asks for and cannot get. */
import { capabilityName, DEFAULT_CAPABILITIES } from "../../task/properties/limit-checks";
import { own } from "../reading/tree";
import type { ComposeService } from "./service";

/** Docker's default capabilities that services have beyond those of a task. `NET_RAW` would bypass protection, and `MKNOD` would reach the disks. */
const ADDED = ["AUDIT_WRITE", "SETFCAP"];

/** Capabilities that files add for one feature of a program, each with the effect of its absence. */
const EFFECTS: Readonly<Record<string, string>> = {
  NET_RAW: "tcpdump, arping and the ping of many images fail; test a port with nc -z instead",
  MKNOD: "creating a device fails; switch off the feature that needs one",
  SYS_NICE: "raising a priority fails; to allow that, write ulimits: { nice: 40 }",
  SYS_RESOURCE: "raising a hard limit fails; set that limit in ulimits",
  SYS_PTRACE: "inspecting the processes of another user fails; run the debugger as that user",
};

/** The capabilities that a service retains: the property of its task, and those that the agent adds. */
export function capabilitiesOf(service: ComposeService): { capabilities?: string[]; added: string[] } {
  // Under Docker, ports below 1024 need no capability.
  const retained = DEFAULT_CAPABILITIES.filter(
    (name) => name === "NET_BIND_SERVICE" || retains(service, name),
  );
  return {
    capabilities: retained.length < DEFAULT_CAPABILITIES.length ? retained : undefined,
    added: ADDED.filter((name) => retains(service, name)),
  };
}

/** Whether a service's `cap_add` has this capability. */
export function addsCapability({ keys: { cap_add = [] } }: ComposeService, name: string): boolean {
  return cap_add.map(capabilityName).includes(name);
}

/** Whether `cap_add` gives back capabilities that `cap_drop` takes, so that the service needs that key. */
export function restoresCapabilities(service: ComposeService): boolean {
  return DEFAULT_CAPABILITIES.some((name) => addsCapability(service, name) && drops(service, name));
}

/** Reports each capability in `cap_add` that a task cannot get. */
export function reportCapabilities(service: ComposeService): void {
  service.keys.cap_add?.map(capabilityName).forEach((name, index) => {
    if (DEFAULT_CAPABILITIES.includes(name) || ADDED.includes(name)) return;
    const [path, effect] = [["cap_add", index], own(EFFECTS, name)];
    if (name === "IPC_LOCK")
      service.report("decided", path, "instead of IPC_LOCK, ulimits.memlock is unlimited unless you set it");
    else if (name === "DAC_READ_SEARCH") reportReading(service, index);
    else if (effect !== undefined) service.warn(path, `a task does not get ${name}, so ${effect}`);
    else service.refuse(path, `a task cannot get ${name}; remove it, or run this service elsewhere`);
  });
}

/** `DAC_READ_SEARCH` would open any file of the agent by its handle. `DAC_OVERRIDE` includes its other rights. */
function reportReading(service: ComposeService, index: number): void {
  const { capabilities, user = service.keys.user } = service.options;
  const path = ["cap_add", index];
  if (capabilities?.map(capabilityName).includes("DAC_OVERRIDE") ?? retains(service, "DAC_OVERRIDE"))
    service.report("decided", path, "instead of DAC_READ_SEARCH, root reads all files with DAC_OVERRIDE");
  else if (!/^(?:0*|root)(?::|$)/.test(user ?? ""))
    service.report("no effect", path, "as under Docker, only root would get DAC_READ_SEARCH");
  else
    service.refuse(
      path,
      "a task cannot get DAC_READ_SEARCH, so root could not read the folders of other users, as the start scripts of databases do; " +
        "write DAC_OVERRIDE instead, which also lets root change those files",
    );
}

function retains(service: ComposeService, name: string): boolean {
  return addsCapability(service, name) || !drops(service, name);
}

function drops({ keys: { cap_drop = [] } }: ComposeService, name: string): boolean {
  return cap_drop.map(capabilityName).some((dropped) => dropped === name || dropped === "ALL");
}
