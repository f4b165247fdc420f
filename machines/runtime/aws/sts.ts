import type { Aws } from "./aws";
import type { Credentials } from "./signature";

/** In the form that the SDKs expect from the endpoint of a container. */
export interface RoleCredentials extends Credentials {
  /** A time in ISO 8601. */
  readonly Expiration: string;
}

export type RoleResponse = { readonly credentials: RoleCredentials } | { readonly problem: string };

/** The most that STS allows if the caller is a role itself. */
const SESSION_SEC = 3600;
/** An agent hangs up on a launcher that is silent for 10 seconds, and would not get the cause. */
const LIMIT_SEC = 8;

/**
 * Gets new credentials of a role, as this machine's own role.
 *
 * @param session the name under which CloudTrail lists their use
 * @see https://docs.aws.amazon.com/STS/latest/APIReference/API_AssumeRole.html
 */
export async function assumeRole(aws: Aws, arn: string, session: string): Promise<RoleResponse> {
  const query = new URLSearchParams({
    Action: "AssumeRole",
    Version: "2011-06-15",
    RoleArn: arn,
    RoleSessionName: session.slice(0, 64).padEnd(2, "_"),
    DurationSeconds: `${SESSION_SEC}`,
  });
  const headers = { "content-type": "application/x-www-form-urlencoded" };
  const { ok, text } = await aws.call("sts", headers, query.toString(), LIMIT_SEC);
  const field = (name: string): string => new RegExp(`<${name}>([^<]*)<`).exec(text)?.[1]?.trim() ?? "";
  const failure = (why: string): RoleResponse => ({ problem: `cannot assume the role ${arn}: ${why}` });

  if (ok) {
    const credentials = {
      AccessKeyId: field("AccessKeyId"),
      SecretAccessKey: field("SecretAccessKey"),
      Token: field("SessionToken"),
      Expiration: field("Expiration"),
    };
    const isComplete = Object.values(credentials).every(Boolean) && Date.parse(credentials.Expiration) > 0;
    return isComplete ? { credentials } : failure("the answer of STS has no credentials");
  }
  if (field("Code") === "") return failure(`${text.slice(0, 200)}; check that the masters can reach STS`);
  // For a wrong signature, the further lines quote the request with this machine's session token.
  const cause = `${field("Code")}, ${field("Message").split("\n")[0]}`;
  if (field("Code") !== "AccessDenied") return failure(cause);
  const own = (await aws.access())?.role ?? "of the masters";
  return failure(
    `${cause}; a new role may take a minute; otherwise check that it exists, that it trusts the role ${own}, and that this may call sts:AssumeRole on it`,
  );
}
