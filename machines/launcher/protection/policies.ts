/** The policies of services and jobs, which are part of their amendments. So a change of one restarts no task. */
import type { Policy, PolicyLink } from "../../../lib/contracts/policy-format";
import { parseJson } from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";
import { readAmendment } from "../model/amendment";

export * from "../../../lib/contracts/policy-format";

/** The folder with a file for each service that has lost links in a deploy that is not finished. */
export const formerLinksFolder = ({ paths }: Store): string => `${paths.root}/former-links`;

/** The policy of a service with its former links, or undefined if this master has no amendment of it. */
export function readPolicy(host: Store, name: string): Policy | undefined {
  const amendment = readAmendment(host, name);
  if (amendment?.policy?.keepsFormer !== true) return amendment && (amendment.policy ?? {});
  const former = parseJson<PolicyLink[]>(host.files.read(`${formerLinksFolder(host)}/${name}`)) ?? [];
  return { ...amendment.policy, links: [...(amendment.policy.links ?? []), ...former] };
}

/** Notes the links that a service is about to lose. Its replicas need them until the deploy has updated them, and after a rollback. */
export function retainFormerLinks(host: Store, name: string, next: Policy = {}): void {
  const key = ({ to, protocol, port }: PolicyLink): string => `${to} ${protocol} ${port}`;
  const remaining = new Set(next.links?.map(key));
  const lost = (readPolicy(host, name)?.links ?? []).filter((link) => !remaining.has(key(link)));
  const file = `${formerLinksFolder(host)}/${name}`;
  if (lost.length === 0 || next.keepsFormer !== true) return host.files.remove(file);
  host.files.makeFolder(formerLinksFolder(host), 0o700);
  host.files.write(file, JSON.stringify(lost));
}
