import { DataAwsRegion } from "@cdktf/provider-aws/lib/data-aws-region";
import { IamRolePolicy as AwsRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { Fn, Token } from "cdktf";
import { Construct } from "constructs";
import type { StoredSecret } from "../properties/stored-secret";
import { allowing, limitMasterRights } from "../../private/iam-policy";
import { terraformLiteral } from "../../private/terraform-literal";

/** Lets the masters read the secrets of one task, and nothing else. */
export class SecretRights extends Construct {
  /** The policy with the rights, which must exist before the task can start. */
  public readonly policy: AwsRolePolicy;
  private readonly region: string;

  /** @param roleArn of the role that gets the rights */
  constructor(
    scope: Construct,
    id: string,
    private readonly roleArn: string,
    private secrets: readonly StoredSecret[],
  ) {
    super(scope, id);
    this.region = new DataAwsRegion(this, "Region").region;
    this.policy = new AwsRolePolicy(this, "Resource", {
      role: Fn.basename(roleArn),
      policy: this.document(),
    });
    limitMasterRights(this, roleArn, () => shortestPolicy(this.secrets));
  }

  /** Replaces the secrets that the masters may read. */
  public allow(secrets: readonly StoredSecret[]): void {
    this.secrets = secrets;
    this.policy.policy = this.document();
  }

  private document(): string {
    const [partition, account] = [1, 4].map((index) =>
      Token.asString(Fn.element(Fn.split(":", this.roleArn), index)),
    );
    return policyFor(this.secrets, (service) => `arn:${partition}:${service}:${this.region}:${account}`);
  }
}

/** The policy with the shortest texts that can stand for its Terraform values. */
function shortestPolicy(secrets: readonly StoredSecret[]): string {
  const ids = secrets.map(({ id }) => id);
  return policyFor(
    secrets.map((one) => (Token.isUnresolved(one.id) ? { ...one, id: String(ids.indexOf(one.id)) } : one)),
    (service) => `arn:aws:${service}:us-east-1:123456789012`,
  );
}

/** @param prefix gives an ARN up to the account */
function policyFor(secrets: readonly StoredSecret[], prefix: (service: string) => string): string {
  const arn = (service: string, name: string) => `${prefix(service)}:${name}`;
  const of = (service: string) => secrets.filter((secret) => secret.service === service);
  const rights = {
    "ssm:GetParameter": of("ssm").map(({ id: name }) => arn("ssm", `parameter/${withoutSlash(name)}`)),
    "secretsmanager:GetSecretValue": of("secretsmanager").map(({ id: name }) =>
      // AWS ends the ARN of every secret with six random characters.
      Token.isUnresolved(name) || name.startsWith("arn:")
        ? name
        : arn("secretsmanager", `secret:${name}-??????`),
    ),
    "kms:Decrypt": secrets.flatMap(({ keyArn }) => keyArn ?? []),
  };
  const statements = Object.entries(rights)
    .filter(([, resources]) => resources.length > 0)
    .map(([Action, resources]) => ({ Action, Resource: [...new Set(resources)] }));
  return allowing(...statements);
}

function withoutSlash(name: string): string {
  return Token.isUnresolved(name) ? Fn.trimprefix(terraformLiteral(name), "/") : name.replace(/^\//, "");
}
