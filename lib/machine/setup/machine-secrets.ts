import { Fn, Token } from "cdktf";
import type { NodeOptions } from "./machine-options";
import { listOfRoles, type NodeRole, type NodeRoles } from "./machine-roles";

/** A password of a cluster, and the machines that need it. */
export interface NodeSecret {
  /** Name of the variable in which a machine receives the password. */
  readonly name: string;
  /**
   * Text from which the password is derived. If it changes, so does the password, which machines that joined
   * before do not know.
   */
  readonly purpose: string;
  readonly roles: readonly NodeRole[];
}

/** All passwords of a cluster. A machine receives only those of its roles. */
export const NODE_SECRETS: readonly NodeSecret[] = [
  { name: "WEAVE_PASSWORD", purpose: "weave", roles: ["master", "agent"] },
  { name: "ZOOKEEPER_SECRET", purpose: "zookeeper", roles: ["master"] },
  { name: "MESOS_AGENT_SECRET", purpose: "mesos-agent", roles: ["master", "agent"] },
  { name: "MESOS_LAUNCHER_SECRET", purpose: "mesos-launcher", roles: ["master"] },
  { name: "MESOS_OPERATOR_SECRET", purpose: "mesos-operator", roles: ["master", "agent"] },
];

/** Key of the authority that certifies the machines, 32 bytes. With `tls`, each machine receives it but does not keep it. */
export const AUTHORITY_KEY: Omit<NodeSecret, "roles"> = {
  name: "TLS_AUTHORITY_KEY",
  purpose: "tls-authority",
};

/** Values from which the passwords of a cluster are derived. */
export interface SecretSource {
  readonly clusterName: string;
  /** Text of the private key: `keyText`. */
  readonly keyText: string;
  /** A Terraform value to use instead of the key, unless it is empty: `generatedSecret`. */
  readonly generated?: string;
  /** A Terraform value to use instead of both, unless it is empty: `fetchedSecret`. */
  readonly fetched?: string;
  /** A Terraform value to use instead of these, unless it is null or empty. */
  readonly clusterSecret?: string;
  /** A Terraform value to use instead of all others, unless it is empty: `changedSecret`. */
  readonly changed?: string;
}

/** Terraform expression for the secret of a cluster. Only Terraform knows the value, and it does not print it. */
export function clusterSecret({
  clusterName,
  keyText,
  clusterSecret: own,
  changed,
  fetched,
  generated,
}: SecretSource): string {
  const ofKey = Fn.sha256(Fn.join("", [keyText, clusterName]));
  const given = [changed, own, fetched, generated].filter((one) => one !== undefined);
  return Token.asString(Fn.sensitive(given.length === 0 ? ofKey : Fn.coalesce([...given, ofKey])));
}

/**
 * Terraform expression for the lines `NAME="value"` with the secrets of a machine.
 *
 * @param secret expression for the cluster's secret, which cannot be computed from the passwords
 * @param options include the credentials for registries, which only agents get
 */
export function handedSecrets(
  given: NodeRoles,
  secret: string,
  { registryAuth, tls = false }: Pick<NodeOptions, "registryAuth" | "tls"> = {},
): string {
  const own = listOfRoles(given);
  const derived = NODE_SECRETS.filter(({ roles }) => own.some((role) => roles.includes(role)));
  const lines = [...derived, ...(tls ? [AUTHORITY_KEY] : [])].map(
    ({ name, purpose }) => `${name}="${Fn.sha256(`${purpose}:${secret}`)}"\n`,
  );
  if (own.includes("agent") && registryAuth !== undefined) {
    lines.push(`REGISTRY_AUTH_JSON="${Fn.base64encode(registryAuth)}"\n`);
  }
  return lines.join("");
}
