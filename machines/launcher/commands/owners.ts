/**
 * The stacks that own each service and job, so that a stack stops only its own. `owners/NAME` lists their claims in JSON.
 *
 * A stack adds its claim when it uploads an amendment, and becomes the only owner when it installs a definition. Any stack may stop
 * a task without claims. Change claims only with the lock of the service.
 */
import type { Claim } from "../../../lib/contracts/claims";
import type { Kind, Owner } from "../../../lib/contracts/owner";
import { parseJson } from "../../runtime/model/definition";
import type { Host } from "../../runtime/system/ports";
import type { Removed } from "../model/removals";

export type { Claim, Kind, Owner };

/** Parses a stack like `ID/STACK`; undefined for any other text. */
export function parseOwner(text = ""): Owner | undefined {
  const [, id, stack] = /^([\w-]*)\/([\w.-]+)$/.exec(text) ?? [];
  return id === undefined || stack === undefined ? undefined : { id, stack };
}

export function isOwn(owner: Owner, claim: Owner): boolean {
  return owner.id === "" ? claim.stack === owner.stack : claim.id === owner.id;
}

const folderOf = ({ paths }: Host): string => `${paths.root}/owners`;

export function readClaims(host: Host, name: string): Claim[] {
  const claims = parseJson<Claim[]>(host.files.read(`${folderOf(host)}/${name}`));
  return Array.isArray(claims) ? claims : [];
}

/** If so, the task may belong to any stack. */
export function hasDamagedClaims(host: Host, name: string): boolean {
  return host.files.exists(`${folderOf(host)}/${name}`) && readClaims(host, name).length === 0;
}

export function writeClaims(host: Host, name: string, claims: readonly Claim[]): void {
  const [file, text] = [`${folderOf(host)}/${name}`, `${JSON.stringify(claims)}\n`];
  if (claims.length === 0) return host.files.remove(file);
  if (host.files.read(file) === text) return;
  host.files.makeFolder(folderOf(host), 0o700);
  host.files.write(file, text);
}

/** Makes the stack that installs a definition the only owner. Without a stack, nobody owns it. */
export function takeOver(host: Host, name: string, kind: Kind, owner?: Owner): void {
  writeClaims(host, name, owner === undefined ? [] : [{ ...owner, kind }]);
}

export function allClaims(host: Host): (readonly [name: string, claim: Claim])[] {
  const names = host.files.list(folderOf(host));
  return names.flatMap((name) => readClaims(host, name).map((claim) => [name, claim] as const));
}

/** The services and jobs on which a stack has a claim. */
export function namesOwnedBy(host: Host, owner: Owner): string[] {
  return [...new Set(allClaims(host).flatMap(([name, claim]) => (isOwn(owner, claim) ? name : [])))];
}

/** The claims with one more. It replaces that of a stack with the same name, whose state was lost or whose cluster has another id now. */
export function withClaim(claims: readonly Claim[], claim: Claim): Claim[] {
  return [...claims.filter((one) => one.id !== claim.id && one.stack !== claim.stack), claim];
}

/** Another stack that still declares a service or job. */
export function otherOwner(claims: readonly Claim[], owner: Owner, kind: Kind): Owner | undefined {
  return claims.find((claim) => claim.kind === kind && !claim.hasLeft && !isOwn(owner, claim));
}

/** The stack that a service or job has left, if no other has taken it over. */
export function leftBy(host: Host, name: string): string | undefined {
  const claims = readClaims(host, name);
  return claims.every(({ hasLeft }) => hasLeft) ? claims[0]?.stack : undefined;
}

/** Describes the removal of a service or job, unless this master has no version of it. */
export function removalOf(host: Host, name: string, version?: Removed["version"]): Removed | undefined {
  return version === undefined ? undefined : { version, owners: readClaims(host, name).map(({ id }) => id) };
}
