import { randomBytes } from "node:crypto";
import type { Credentials } from "../../machines/runtime/aws/signature";
import type { CloudObject } from "../aws/provider";
import { ACCOUNT, iamArn } from "../aws/provider/aws/naming";
import { accessKeyOf, isSigned, type RequestHead } from "./request-signature";

/** Region of the lab's machines. */
export const REGION = "eu-west-1";

const ASSUME_ROLE = "sts:AssumeRole";

/** A request as IAM sees it. */
export interface Access {
  readonly action: string;
  readonly resource: string;
}

/** The temporary use of a role. */
export interface Session {
  /** Name of the role. */
  readonly role: string;
  readonly credentials: Credentials;
  /** In milliseconds since 1970. */
  readonly expires: number;
}

/** An error that a service of AWS answers with. */
export interface Refusal {
  readonly code: string;
  readonly message: string;
}

type Texts = string | readonly string[];

interface Statement {
  readonly Effect: string;
  readonly Action?: Texts;
  readonly Resource?: Texts;
  readonly Principal?: { readonly AWS?: Texts };
}

/** Issues credentials, and checks them against inline and trust policies. It ignores conditions and managed policies. */
export class Iam {
  /** All that were issued, the oldest first. */
  public readonly sessions: Session[] = [];
  /** Lower this to let assumed roles expire sooner than AWS would. */
  public longestSessionSec = Infinity;

  /** @param all lists the resources of a type that Terraform has created */
  constructor(private readonly all: (type: string) => readonly CloudObject[]) {}

  /** Issues new credentials of a role. Like real ones, they have characters that need escaping. */
  public issue(role: string, seconds = Infinity): Session {
    const random = (bytes: number): string => randomBytes(bytes).toString("hex");
    const credentials = {
      AccessKeyId: `ASIA${random(8).toUpperCase()}`,
      SecretAccessKey: `${random(19)}+/`,
      Token: `${random(400)}+/==`,
    };
    const session = { role, credentials, expires: (Math.floor(Date.now() / 1000) + seconds) * 1000 };
    this.sessions.push(session);
    return session;
  }

  /** The session that has signed a request to a service. */
  public authenticate(
    service: string,
    request: RequestHead,
    body: Buffer,
    region = REGION,
  ): Session | Refusal {
    const key = accessKeyOf(request);
    const session = this.sessions.find(({ credentials }) => credentials.AccessKeyId === key);
    if (session === undefined || session.credentials.Token !== request.headers["x-amz-security-token"])
      return { code: "InvalidClientTokenId", message: "The security token is invalid" };
    if (!isSigned(request, body, { secret: session.credentials.SecretAccessKey, region, service }))
      return { code: "SignatureDoesNotMatch", message: "The signature does not match" };
    if (session.expires <= Date.now()) return { code: "ExpiredToken", message: "The token has expired" };
    return session;
  }

  /** The same, if the policies of its role allow the request. */
  public authorize(access: Access, request: RequestHead, body: Buffer, region = REGION): Session | Refusal {
    const caller = this.authenticate(access.action.replace(/:.*/, ""), request, body, region);
    return "code" in caller || this.isAllowed(caller, access) ? caller : denied(caller, access);
  }

  /** The role must trust the caller's role. If it trusts the whole account instead, the caller needs a permission too. */
  public assume(caller: Session, arn: string, seconds: number): Session | Refusal {
    const access = { action: ASSUME_ROLE, resource: arn };
    const roles = this.all("aws_iam_role");
    const role = roles.find((one) => one.arn === arn);
    if (role === undefined) return denied(caller, access);
    const own = String(roles.find(({ name }) => name === caller.role)?.arn);
    const principals = this.isAllowed(caller, access) ? [own, iamArn("root"), ACCOUNT] : [own];
    const statements = statementsOf(role.assume_role_policy).filter(
      ({ Action, Principal }) =>
        matches(Action, ASSUME_ROLE) && principals.some((one) => matches(Principal?.AWS, one)),
    );
    if (!allow(statements)) return denied(caller, access);
    return this.issue(String(role.name), Math.min(seconds, this.longestSessionSec));
  }

  private isAllowed({ role }: Session, { action, resource }: Access): boolean {
    return allow(
      this.all("aws_iam_role_policy")
        .filter((policy) => policy.role === role)
        .flatMap(({ policy }) => statementsOf(policy))
        .filter(({ Action, Resource }) => matches(Action, action) && matches(Resource, resource)),
    );
  }
}

function denied({ role }: Session, { action, resource }: Access): Refusal {
  const message = `role ${role} is not authorized to perform: ${action} on ${resource}`;
  return { code: "AccessDenied", message };
}

function statementsOf(policy: unknown): Statement[] {
  return [(JSON.parse(String(policy)) as { Statement: Statement | Statement[] }).Statement].flat();
}

function allow(matching: readonly Statement[]): boolean {
  return matching.length > 0 && matching.every(({ Effect }) => Effect === "Allow");
}

/** Whether one of some patterns, in which * stands for any text and ? for any character, fits an action or an ARN. */
function matches(patterns: Texts | undefined, text: string): boolean {
  return [patterns ?? []].flat().some((pattern) => {
    const parts = pattern.split("*").map((part) => part.replace(/[.+^${}()|[\]\\]/g, "\\$&"));
    return new RegExp(`^${parts.join(".*").replaceAll("?", ".")}$`).test(text);
  });
}
