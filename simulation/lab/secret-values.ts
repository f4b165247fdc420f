import { randomUUID } from "node:crypto";
import { ACCOUNT } from "../aws/provider/aws/naming";
import { REGION } from "./iam";

/** The ARN of a secret with this name. The simulated provider ends each with the same six characters. */
export function secretArn(name: string): string {
  return `arn:aws:secretsmanager:${REGION}:${ACCOUNT}:secret:${name}-AbCdEf`;
}

/** The current versions of the secrets in Secrets Manager, by their ARNs. */
export class SecretValues {
  /** The ARN of each allowed request, the oldest first. */
  public readonly reads: string[] = [];
  private readonly versions = new Map<string, object>();

  /** Gives a secret a new version, as a rotation does. The secret need not be Terraform's. */
  public put(arn: string, value: string): void {
    const version = { SecretString: value, VersionId: randomUUID(), CreatedDate: Date.now() / 1000 };
    this.versions.set(arn, { ARN: arn, ...version });
  }

  /** @see https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_GetSecretValue.html */
  public get(arn: string): object {
    this.reads.push(arn);
    const message = "Secrets Manager can't find the specified secret.";
    return this.versions.get(arn) ?? { __type: "ResourceNotFoundException", Message: message };
  }
}
