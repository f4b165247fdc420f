import { createHash } from "node:crypto";
import type { NodeRole } from "../../lib/machine/setup/machine-files";
import { NODE_SECRETS } from "../../lib/machine/setup/machine-secrets";

/** Lines with the secrets for a node of a role, as Terraform derives them from a cluster secret. */
export function secretLines(role: NodeRole, secret: string): string[] {
  const derived = NODE_SECRETS.filter(({ roles }) => roles.includes(role));
  return derived.map(({ name, purpose }) => {
    const password = createHash("sha256").update(`${purpose}:${secret}`).digest("hex");
    return `${name}="${password}"`;
  });
}
