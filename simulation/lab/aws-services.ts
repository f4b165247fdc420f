import type { IncomingMessage, ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import type { CloudHooks, CloudObject } from "../aws/provider";
import { type Access, Iam, REGION } from "./iam";
import { LogGroups } from "./log-groups";
import type { InstanceMetadata } from "./metadata-service";
import { secretArn, SecretValues } from "./secret-values";
import { serveSts } from "./sts";

const DOMAIN = "amazonaws.com";

/** Hosts of the services that machines can call. */
export const AWS_HOSTS = ["autoscaling", "logs", "secretsmanager", "sts"].map(
  (service) => `${service}.${REGION}.${DOMAIN}`,
);

/** How long a group waits for a machine that has to leave, in milliseconds. */
const LEAVING_MS = 60_000;

const GET_SECRET = "secretsmanager:GetSecretValue";
const LEAVE_GROUP = "autoscaling:CompleteLifecycleAction";

/**
 * The parts of AWS that machines use with the role of their instance profile: secrets, logs, the roles of tasks, and the end of a
 * machine in an auto scaling group. A request is refused if no policy of the role allows it.
 */
export class AwsServices {
  /** Log groups, with the lines that machines have sent. */
  public readonly logs = new LogGroups();
  public readonly iam = new Iam((type) => this.all(type));
  public readonly secrets = new SecretValues();
  private readonly objects = new Map<string, CloudObject[]>();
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
    if (typeof value === "string") this.secrets.put(String(object.secret_id), value);
  }

  /** Metadata with the credentials of an instance's role. */
  public credentials({ iam_instance_profile: profile }: CloudObject): InstanceMetadata {
    const role = this.all("aws_iam_instance_profile").find(({ name }) => name === profile)?.role;
    if (typeof role !== "string") return {};
    const { credentials } = this.iam.issue(role);
    return {
      "services/domain": DOMAIN,
      "iam/security-credentials/": role,
      [`iam/security-credentials/${role}`]: JSON.stringify(credentials),
    };
  }

  /** Waits until a machine reports that it has left its group, for a minute at most. */
  public async untilLeft(id: string): Promise<void> {
    const { promise, resolve }: PromiseWithResolvers<void> = Promise.withResolvers();
    const timer = setTimeout(resolve, LEAVING_MS);
    this.leaving.set(id, resolve);
    await promise;
    clearTimeout(timer);
    this.leaving.delete(id);
  }

  /** Answers a request to one of `AWS_HOSTS`. */
  public async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const bytes = await buffer(request);
    if (request.headers.host?.startsWith("sts.")) return serveSts(this.iam, request, bytes, response);
    const body = String(bytes);
    const access = this.accessOf(String(request.headers["x-amz-target"]), body);
    const caller = this.iam.authorize(access, request, bytes);
    if ("code" in caller) {
      const error = { __type: `${caller.code}Exception`, Message: caller.message };
      response.writeHead(400).end(JSON.stringify(error));
      return;
    }
    const reply = this.reply(access, body);
    response.writeHead(reply !== undefined && "__type" in reply ? 400 : 200).end(JSON.stringify(reply));
  }

  /** Answers an allowed request; an error has a `__type`. */
  private reply({ action, resource }: Access, body: string): object | undefined {
    switch (action) {
      case GET_SECRET:
        return this.secrets.get(resource);
      case LEAVE_GROUP:
        this.leaving.get(new URLSearchParams(body).get("InstanceId") ?? "")?.();
        return undefined;
      default:
        return this.logs.respond(action, body);
    }
  }

  private accessOf(target: string, body: string): Access {
    if (target === "secretsmanager.GetSecretValue") return secretAccess(body);
    const action = this.logs.actionOf(target);
    if (action === undefined) return groupAccess(body);
    return { action, resource: this.logs.resourceOf(body, this.all("aws_cloudwatch_log_group")) };
  }

  private all(type: string): CloudObject[] {
    return this.objects.get(type) ?? [];
  }
}

function secretAccess(body: string): Access {
  const { SecretId: id } = JSON.parse(body) as { SecretId: string };
  return { action: GET_SECRET, resource: id.startsWith("arn:") ? id : secretArn(id) };
}

function groupAccess(body: string): Access {
  const group = new URLSearchParams(body).get("AutoScalingGroupName") ?? "";
  const arn = `arn:aws:autoscaling:${REGION}:123456789012:autoScalingGroup:1:autoScalingGroupName/${group}`;
  return { action: LEAVE_GROUP, resource: arn };
}
