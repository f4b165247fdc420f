import { createHash } from "node:crypto";
import type { NodeRole } from "../../lib/mesos/node/node-files";
import { AUTHORITY_KEY, NODE_SECRETS } from "../../lib/mesos/node/node-secrets";

/** Lines with the secrets for a node of a role, as Terraform derives them from a cluster secret. */
export function secretLines(role: NodeRole, secret: string, { tls = false } = {}): string[] {
  const derived = NODE_SECRETS.filter(({ roles }) => roles.includes(role));
  return [...derived, ...(tls ? [AUTHORITY_KEY] : [])].map(({ name, purpose }) => {
    const password = createHash("sha256").update(`${purpose}:${secret}`).digest("hex");
    return `${name}="${password}"`;
  });
}
