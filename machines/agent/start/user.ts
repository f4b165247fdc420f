/** Finds the user of a task in its image, as Docker does. */
import type { ContainerSpec } from "../../../lib/contracts/container-spec";
import { type Image, ConfigurationError } from "./image";
import { type LaunchInfo, variablesOf, withDefault } from "./launch-info";

export interface User {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  /** All its groups, `gid` first. */
  readonly groups: readonly number[];
  readonly home: string;
}

/** The image's `/etc/passwd` and `/etc/group`. */
export type Accounts = Readonly<Record<"passwd" | "group", string>>;

const NOBODY = "65534";

/**
 * @param given `USER` or `USER:GROUP`, by name or number. With a group, the user has no others
 * @throws Error if the image lacks a name
 */
export function userOf(given: string, accounts: Accounts): User {
  const [user = "", group = ""] = given.split(":");
  const [name = "", , uid = "", ownGid = "", , home] = entry(accounts, "passwd", user);
  const gid = group === "" ? ownGid : (entry(accounts, "group", group)[2] ?? "");
  // The kernel takes the greatest number as "unchanged", which is root.
  if (![uid, gid].every(isId))
    throw new Error(
      `the image must have numbers for '${given}' in /etc/passwd and /etc/group, got '${uid}' and '${gid}'`,
    );
  const others = (group === "" ? entries(accounts.group) : []).flatMap(([, , id = "", members = ""]) =>
    members.split(",").includes(name) && isId(id) ? id : [],
  );
  const groups = [...new Set([gid, ...others].map(Number))];
  return { name, uid: Number(uid), gid: Number(gid), groups, home: home || "/" };
}

/** Has Mesos start the task as this user. Under Docker, every user may listen at ports below 1024. */
export function withUser(info: LaunchInfo, { name, uid, home }: User): LaunchInfo {
  const rights = { user: name, effective_capabilities: { capabilities: ["NET_BIND_SERVICE"] } };
  return { ...withDefault(info, "HOME", home), ...(uid > 0 && rights) };
}

/** Files with only this user, for Mesos, which looks users up on the machine. */
export function accountsOf({ name, uid, gid, groups }: User): Accounts {
  return {
    passwd: `${name}:x:${uid}:${gid}::/:\n`,
    group: groups.map((id) => `group-${id}:x:${id}:${name}\n`).join(""),
  };
}

/** The users that a task of root may become, the likeliest first: those in variables like `PUID`, the image's from the newest on, and 1000. */
export function possibleUsers(info: LaunchInfo, { passwd }: Accounts): string[] {
  const named = variablesOf(info).flatMap(({ name, value = "" }) =>
    /(UID|USER_ID)$/.test(name) ? value : [],
  );
  const listed = entries(passwd).flatMap(([, , uid = ""]) => (uid === NOBODY ? [] : uid));
  return [...named, ...listed.reverse(), "1000", NOBODY]
    .filter((id) => /^[1-9]\d{0,8}$/.test(id))
    .slice(0, 100);
}

/** Whether those users get write access to a task's binds in the place of root. */
export function mayChangeUser({ uid }: User, spec: ContainerSpec, image: Image): boolean {
  // Root without the right to pass over permissions needs access itself.
  if (uid > 0 || spec.droppedCapabilities?.includes("DAC_OVERRIDE")) return false;
  // Filebeat, for example, is run as root in place of its image's user, and then wants files that only root can change.
  return /^(0|root)(:|$)/.test(image.user);
}

function isId(text: string): boolean {
  return /^\d+$/.test(text) && Number(text) < 2 ** 32 - 1;
}

function entries(file: string): string[][] {
  return file.split("\n").flatMap((line) => (line === "" ? [] : [line.split(":")]));
}

/** A number needs no entry. */
function entry(accounts: Accounts, kind: keyof Accounts, key: string): string[] {
  const isNumber = /^\d+$/.test(key);
  const found = entries(accounts[kind]).find(
    ([name, , id = ""]) => name === key || (isNumber && isId(id) && Number(id) === Number(key)),
  );
  if (found === undefined && !isNumber)
    throw new ConfigurationError(
      `the image has no '${key}' in /etc/${kind}; correct 'user', or give its number`,
    );
  return found ?? [`user-${key}`, "x", key, "0"];
}
