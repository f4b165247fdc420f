import { AutoscalingGroup as AwsAutoscalingGroup } from "@cdktf/provider-aws/lib/autoscaling-group";
import { IamRolePolicy as AwsRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import type { LaunchTemplate as AwsLaunchTemplate } from "@cdktf/provider-aws/lib/launch-template";
import { SecretsmanagerSecret as AwsSecret } from "@cdktf/provider-aws/lib/secretsmanager-secret";
import { SecretsmanagerSecretVersion as AwsSecretVersion } from "@cdktf/provider-aws/lib/secretsmanager-secret-version";
import {
  Fn,
  type ITerraformDependable,
  Op,
  TerraformLocal,
  type TerraformResource,
  type TerraformResourceLifecycle,
  Token,
} from "cdktf";
import { Construct } from "constructs";
import { ARTIFACT_LOCK_CHARACTERS } from "../../contracts/artifact-lock";
import { sha256 } from "../../contracts/hash";
import { waitFor } from "../../deployment/preparations";
import { atSynth } from "../../private/synth-output";
import { tags } from "../../private/tags";
import { tagScaledMachines } from "./default-tags";
import { archiveParts, fetcherArchive, SECRET_CHARACTERS } from "./group-files";
import { NodeInstanceProfile } from "./instance-profile";
import { createTemplate, explainKeyGrant, outdatedInGroup } from "./launch-template";
import type { ScalingGroupConfig } from "./scaling-group-config";
import { allowing } from "../../private/iam-policy";

/**
 * Agents whose number AWS changes, so no Terraform gives them their secrets. They read them with a role that has no other right,
 * except to tell the group that they have left the cluster, and to write to `taskLogs`.
 *
 * Terraform sends the passwords to AWS in a write-only argument, which neither a plan nor the state contains. The machines' files take
 * as many more secrets as they need.
 *
 * A changed template applies to machines that AWS starts later. Without `instance_refresh`, Terraform replaces none.
 */
export class ScalingGroup extends Construct {
  /** Terraform expression, in its own language, for the names of machines that differ from their declaration, each with its id. */
  public readonly outdated: string;
  /** ARN of the IAM role of its machines. */
  public readonly roleArn: string;

  constructor(
    scope: Construct,
    id: string,
    private readonly config: ScalingGroupConfig,
  ) {
    super(scope, id);
    if (config.volumeKeyArn !== undefined) explainKeyGrant(this, config.volumeKeyArn);
    const secret = this.createSecret("Secret", config.secretName, "Passwords");
    const parts = archiveParts(config.files).map((text, index) => this.storePart(index + 1, text));
    const profile = new NodeInstanceProfile(this, "InstanceProfile", {
      owner: config.owner,
      part: config.part,
      description: `Agents of ${config.groupName}; may read what they need to join, and say that they have left`,
    });
    this.roleArn = profile.roleArn;
    const rights = this.grantRights(profile, secret, parts);
    // Machines look for the parts as soon as they have read this value.
    const value = this.storePasswords(secret, [rights, ...parts.map((part) => part.value)]);
    config.taskLogs?.allow(profile, profile.roleArn);
    this.letMastersLook();
    const template = createTemplate(this, config, profile.instanceProfileName);
    this.createGroup(template, [value, rights, ...config.reach]);
    tagScaledMachines(this);
    this.outdated = outdatedInGroup(this, config);
  }

  private get tags(): Record<string, string> {
    return tags(this.config.owner, this.config.part);
  }

  private createSecret(id: string, name: string, content: string): AwsSecret {
    return new AwsSecret(this, id, {
      name,
      description: `${content} with which agents of ${this.config.groupName} join their cluster`,
      // Otherwise the name stays taken for a month after a destroy.
      recoveryWindowInDays: 0,
      tags: this.tags,
    });
  }

  /** The files are not confidential. The write-only argument only keeps the state small. */
  private storePart(number: number, text: string): StoredPart {
    const secret = this.createSecret(`Files${number}`, `${this.config.secretName}/files-${number}`, "Files");
    const value = new AwsSecretVersion(this, `FilesValue${number}`, {
      secretId: secret.id,
      secretStringWoVersion: versionOf(text),
    });
    return { secret, value: withWriteOnly(value, text) };
  }

  private storePasswords(secret: AwsSecret, dependsOn: ITerraformDependable[]): AwsSecretVersion {
    const { passwords, files, artifactLock, registryAuth, secretsVersion = "", loginsHash } = this.config;
    const secrets = new TerraformLocal(this, "Passwords", passwords).asString;
    const fetcher = fetcherArchive();
    // Nothing that is derived from the cluster's passwords may be in the state. Other files may need other passwords.
    const version = versionOf(fetcher + files + artifactLock.version + secretsVersion);
    const text = Fn.jsonencode({ secrets, files: fetcher, lock: Fn.base64gzip(artifactLock.text) });
    const value = new AwsSecretVersion(this, "SecretValue", {
      secretId: secret.id,
      secretStringWoVersion: loginsHash
        ? Token.asNumber(Op.add(version, Fn.parseint(loginsHash, 36)))
        : version,
      lifecycle: registryAuth === undefined ? undefined : this.loginSizeCheck(registryAuth),
      dependsOn,
    });
    return withWriteOnly(value, text);
  }

  /** Stops a plan with logins that do not fit into the secret. Only Terraform knows them. */
  private loginSizeCheck(registryAuth: string): TerraformResourceLifecycle {
    const characters =
      SECRET_CHARACTERS - PASSWORD_CHARACTERS - ARTIFACT_LOCK_CHARACTERS - fetcherArchive().length;
    const bytes = 3 * Math.floor(characters / 4);
    const logins = new TerraformLocal(this, "Logins", Fn.base64encode(registryAuth));
    const errorMessage =
      `${this.node.path}: 'registryAuth' must have at most ${bytes} bytes, because AWS limits the size of a secret; ` +
      "keep only the logins that tasks need";
    const condition = `\${length(local.${logins.friendlyUniqueId}) <= ${characters}}`;
    return { precondition: [{ condition, errorMessage }] };
  }

  private grantRights(
    profile: NodeInstanceProfile,
    secret: AwsSecret,
    parts: readonly StoredPart[],
  ): AwsRolePolicy {
    const [partition, region, account] = [1, 3, 4].map((index) =>
      Token.asString(Fn.element(Fn.split(":", secret.arn), index)),
    );
    const group = `arn:${partition}:autoscaling:${region}:${account}:autoScalingGroup:*:autoScalingGroupName/${this.config.groupName}`;
    const secrets = [secret.arn, ...parts.map((part) => part.secret.arn)];
    return new AwsRolePolicy(this, "Rights", {
      role: Fn.basename(profile.roleArn),
      policy: allowing(
        { Action: "secretsmanager:GetSecretValue", Resource: secrets },
        { Action: "autoscaling:CompleteLifecycleAction", Resource: group },
      ),
    });
  }

  /** Weave's addresses of a machine are free again once the first master knows that AWS has ended it. */
  private letMastersLook(): void {
    new AwsRolePolicy(this, "MasterRights", {
      role: Fn.basename(this.config.masterRoleArn),
      // AWS grants this right for all machines of an account only.
      policy: allowing({ Action: "ec2:DescribeInstances", Resource: "*" }),
    });
  }

  private createGroup(template: AwsLaunchTemplate, dependsOn: ITerraformDependable[]): void {
    const { config } = this;
    const group = new AwsAutoscalingGroup(this, "Resource", {
      name: config.groupName,
      minSize: config.minCount,
      maxSize: config.maxCount,
      vpcZoneIdentifier: config.subnetIds,
      launchTemplate: { id: template.id, version: Token.asString(template.latestVersion) },
      // AWS starts another machine before it ends one that it is likely to take away.
      capacityRebalance: config.spot,
      initialLifecycleHook: [
        {
          name: "leave",
          lifecycleTransition: "autoscaling:EC2_INSTANCE_TERMINATING",
          heartbeatTimeout: LEAVING_SEC,
          defaultResult: "CONTINUE",
        },
      ],
      tag: Object.entries(this.tags).map(([key, value]) => ({ key, value, propagateAtLaunch: false })),
      dependsOn,
    });
    // The name is a literal, so Terraform could create a program's scaling policy before the group.
    atSynth(this, () => {
      for (const one of group.cdktfStack.node.findAll() as (TerraformResource & {
        autoscalingGroupNameInput?: string;
      })[])
        if (one.autoscalingGroupNameInput === config.groupName) waitFor(one, group);
    });
  }
}

/** A secret with a part of the machines' files. */
interface StoredPart {
  readonly secret: AwsSecret;
  readonly value: AwsSecretVersion;
}

/** Terraform sends a write-only value again when this number changes. */
function versionOf(text: string): number {
  return parseInt(sha256(text).slice(0, 7), 16);
}

/** Enough for the passwords of agents, with their names and the JSON around them. */
const PASSWORD_CHARACTERS = 1000;

/** Time for which AWS waits for a machine that leaves its cluster, in seconds. */
const LEAVING_SEC = 300;

/** CDK Terrain refuses the property `secretStringWo` in a new project, which also targets versions of Terraform without it. */
function withWriteOnly(version: AwsSecretVersion, text: string): AwsSecretVersion {
  version.addOverride("secret_string_wo", text);
  return version;
}
