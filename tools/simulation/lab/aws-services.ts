import type { IncomingMessage, ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import type { CloudHooks, CloudObject } from "../aws/provider";
import { LogGroups } from "./log-groups";
import type { InstanceMetadata } from "./metadata-service";

/** Region of the lab's machines. */
const REGION = "eu-west-1";

const DOMAIN = "amazonaws.com";

/** Hosts of the services that machines can call. */
export const AWS_HOSTS = ["autoscaling", "logs", "secretsmanager"].map(
  (service) => `${service}.${REGION}.${DOMAIN}`,
);

/** How long a group waits for a machine that has to leave, in milliseconds. */
const LEAVING_MS = 60_000;

const GET_SECRET = "secretsmanager:GetSecretValue";
const LEAVE_GROUP = "autoscaling:CompleteLifecycleAction";

/** A request as IAM sees it. */
interface Access {
  readonly action: string;
  readonly resource: string;
}

/**
 * The parts of AWS that machines use with the role of their instance profile: secrets, logs, and the end of a machine in an auto
 * scaling group. A request is refused if no policy of the role allows it.
 */
export class AwsServices {
  /** Log groups, with the lines that machines have sent. */
  public readonly logs = new LogGroups();
  private readonly objects = new Map<string, CloudObject[]>();
  private readonly values = new Map<string, string>();
  /** Roles by the id of their access key. */
  private readonly keys = new Map<string, string>();
  /** Machines that have to leave, by their ids; called once they have left. */
  private readonly leaving = new Map<string, () => void>();

  /** Notes a resource that Terraform has created or changed, with its write-only arguments. */
  public record(
    type: string,
    object: CloudObject,
    written: Parameters<NonNullable<CloudHooks["created"]>>[2],
  ): void {
    this.objects.set(type, [...this.all(type).filter(({ id }) => id !== object.id), object]);
    const value = written?.secret_string_wo;
    if (typeof value === "string") this.values.set(String(object.secret_id), value);
  }

  /** Metadata with the credentials of an instance's role. */
  public credentials({ id, iam_instance_profile: profile }: CloudObject): InstanceMetadata {
    const role = this.all("aws_iam_instance_profile").find(({ name }) => name === profile)?.role;
    if (typeof role !== "string") return {};
    const key = `ASIA${id.slice(2).toUpperCase()}`;
    this.keys.set(key, role);
    const credentials = { AccessKeyId: key, SecretAccessKey: "secret", Token: "token" };
    return {
      "services/domain": DOMAIN,
      "iam/security-credentials/": role,
      [`iam/security-credentials/${role}`]: JSON.stringify(credentials),
    };
  }

  /** Waits until a machine reports that it has left its group, for a minute at most. */
  public async untilLeft(id: string): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.leaving.set(id, resolve);
      timer = setTimeout(resolve, LEAVING_MS);
    });
    clearTimeout(timer);
    this.leaving.delete(id);
  }

  /** Answers a request to one of `AWS_HOSTS`. */
  public async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await text(request);
    const access = this.accessOf(String(request.headers["x-amz-target"]), body);
    const { authorization = "" } = request.headers;
    if (!/SignedHeaders=[^,]*;x-amz-security-token\b/.test(authorization)) {
      // Credentials of a role count only with their session token, which curl 7.81 does not sign.
      response.writeHead(400).end(JSON.stringify({ __type: "InvalidSignatureException" }));
      return;
    }
    const [, key = ""] = /Credential=(\w+)\//.exec(authorization) ?? [];
    if (!this.isAllowed(this.keys.get(key), access)) {
      const message = `role ${this.keys.get(key)} is not authorized to perform: ${access.action} on ${access.resource}`;
      response.writeHead(400).end(JSON.stringify({ __type: "AccessDeniedException", Message: message }));
      return;
    }
    const answer = this.answer(access, body);
    response.writeHead(answer !== undefined && "__type" in answer ? 400 : 200).end(JSON.stringify(answer));
  }

  /** Answers an allowed request; an error has a `__type`. */
  private answer({ action, resource }: Access, body: string): object | undefined {
    switch (action) {
      case GET_SECRET:
        return { ARN: resource, SecretString: this.values.get(resource) };
      case LEAVE_GROUP:
        this.leaving.get(new URLSearchParams(body).get("InstanceId") ?? "")?.();
        return undefined;
      default:
        return this.logs.answer(action, body);
    }
  }

  private accessOf(target: string, body: string): Access {
    if (target === "secretsmanager.GetSecretValue") return this.secretAccess(body);
    const action = this.logs.actionOf(target);
    if (action === undefined) return groupAccess(body);
    return { action, resource: this.logs.resourceOf(body, this.all("aws_cloudwatch_log_group")) };
  }

  private all(type: string): CloudObject[] {
    return this.objects.get(type) ?? [];
  }

  private secretAccess(body: string): Access {
    const { SecretId: name } = JSON.parse(body) as { SecretId: string };
    const secret = this.all("aws_secretsmanager_secret").find((one) => one.name === name);
    return { action: GET_SECRET, resource: secret?.id ?? name };
  }

  /** Whether a policy of the role names the action and the resource. */
  private isAllowed(role: string | undefined, { action, resource }: Access): boolean {
    const policies = this.all("aws_iam_role_policy").filter((policy) => policy.role === role);
    return policies
      .flatMap(({ policy }) => (JSON.parse(String(policy)) as { Statement: Statement[] }).Statement)
      .some(
        ({ Action, Resource }) =>
          [Action].flat().includes(action) && [Resource].flat().some((one) => matches(one, resource)),
      );
  }
}

interface Statement {
  readonly Action: string | readonly string[];
  readonly Resource: string | readonly string[];
}

function groupAccess(body: string): Access {
  const group = new URLSearchParams(body).get("AutoScalingGroupName") ?? "";
  const arn = `arn:aws:autoscaling:${REGION}:123456789012:autoScalingGroup:1:autoScalingGroupName/${group}`;
  return { action: LEAVE_GROUP, resource: arn };
}

/** Whether a pattern of IAM, in which * stands for any text, fits an ARN. */
function matches(pattern: string, arn: string): boolean {
  const parts = pattern.split("*").map((part) => part.replace(/[.+?^${}()|[\]\\]/g, "\\$&"));
  return new RegExp(`^${parts.join(".*")}$`).test(arn);
}
