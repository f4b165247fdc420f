import { Fn, Op, ref, TerraformStack, TerraformVariable, type TerraformVariableConfig, Token } from "cdktf";
import type { SshAccess } from "../../mesos/ssh/ssh-access";
import { regionConditions } from "../settings/cluster-zones";
import { monitoringVariables } from "../settings/monitoring-settings";
import type { Settings } from "../settings/settings";
import { SETTING_NAMES, SETTING_VARIABLES, settingEnvName, type SettingName } from "../settings/schema";
import { AWS_KEYS } from "./aws-keys";
import { cidrConditions, networksIn, sshConditions } from "./cidr-conditions";
import { keyFileConditions } from "./key-file-conditions";

/** Networks that may reach the shop on hosts of your own if `shop_cidrs` is not set. */
const PRIVATE_NETWORKS = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"];

/**
 * The Terraform variables of the demo shop. Both stacks declare all of them, because `cdktf deploy mesos sock-shop --var …` passes
 * each variable to both stacks, and Terraform refuses unknown ones.
 */
export class Variables {
  public readonly accessKey: string;
  public readonly secretKey: string;
  public readonly sessionToken: string;
  public readonly region: string;
  public readonly keyName: string;
  public readonly privateKeyFile: string;
  public readonly sshPort: number;
  /** Time limit for Terraform to log in to a machine, in seconds. */
  public readonly sshTimeoutSec: number;
  /** Time limit for the start of a service, in seconds. */
  public readonly taskTimeoutSec: number;
  public readonly adminCidrs: string[];
  /** `shop_cidrs`; if that is not set, `admin_cidrs` on AWS, and all private networks on hosts of your own. */
  public readonly shopCidrs: string[];
  public readonly repair: string;
  /** `cluster_secret`; empty if it is not set. */
  public readonly clusterSecret: string;
  /** `registry_auth`, which exists only with the setting `registryAuthVersion`. */
  public readonly registryAuth?: string;

  /**
   * @param needsNetworks whether the stack opens the firewall; only then is `admin_cidrs` required
   * @param hasBastion whether a bastion may log in to the machines, so that `admin_cidrs` may be empty
   */
  constructor(
    private readonly stack: TerraformStack,
    settings: Settings,
    needsNetworks: boolean,
    hasBastion = false,
  ) {
    this.accessKey = this.awsKey("access_key");
    this.secretKey = this.awsKey("secret_key");
    this.sessionToken = this.awsKey("session_token");
    this.region = this.declare("aws_region", {
      type: "string",
      description: "AWS region",
      default: "eu-west-1",
      validation: needsNetworks ? regionConditions(settings.clusterZones) : undefined,
    }).stringValue;
    this.keyName = this.keyPairName(settings.onOwnHosts === true);
    this.privateKeyFile = this.keyFile();
    this.sshPort = this.wholeNumber("ssh_port", "Port of the SSH server on the machines", 22, 65535);
    this.sshTimeoutSec = this.seconds(
      "ssh_timeout_sec",
      "Seconds to keep trying to log in to a machine",
      900,
    );
    this.taskTimeoutSec = this.seconds("task_timeout_sec", "Seconds a service may take to start", 900);
    const admin = this.cidrs(
      "admin_cidrs",
      "Networks that may open SSH connections",
      needsNetworks ? undefined : [],
      hasBastion,
    );
    const shop = this.cidrs("shop_cidrs", "Networks that may reach the shop; unset: admin_cidrs", []);
    this.adminCidrs = admin;
    const others = settings.onOwnHosts === true ? PRIVATE_NETWORKS : admin;
    this.shopCidrs = Token.asList(Fn.conditional(Op.gte(Fn.lengthOf(shop), 1), shop, others));
    this.clusterSecret = this.clusterSecretText();
    this.registryAuth = settings.registryAuthVersion === undefined ? undefined : this.registryLogins();
    this.repair = this.declare("repair", {
      type: "string",
      description: "Set any new value to check every service again and repair the broken ones",
      default: "",
    }).stringValue;
    for (const key of SETTING_NAMES) this.setting(key, settings[key]);
    for (const name of monitoringVariables(settings)) this.secret(name, "Secret of the monitoring");
  }

  /** Value of a variable that `monitoringVariables` names. */
  public monitoringSecret(name: string): string {
    return (this.stack.node.findChild(name) as TerraformVariable).stringValue;
  }

  /** The options of SSH that variables set. */
  public get ssh(): Pick<SshAccess, "privateKeyFile" | "port" | "connectTimeoutSec"> {
    return { privateKeyFile: this.privateKeyFile, port: this.sshPort, connectTimeoutSec: this.sshTimeoutSec };
  }

  private declare(name: string, config: TerraformVariableConfig): TerraformVariable {
    const variable = new TerraformVariable(this.stack, name, { nullable: false, ...config });
    variable.overrideLogicalId(name);
    return variable;
  }

  /**
   * Declares a variable for a secret. `sensitive` hides it in Terraform's output. `ephemeral` keeps it out of plans and
   * states, which contain sensitive values in clear text.
   */
  private secret(
    name: string,
    description: string,
    validation?: TerraformVariableConfig["validation"],
  ): TerraformVariable {
    const config = { type: "string", description, default: "", sensitive: true, validation };
    const variable = this.declare(name, config);
    variable.addOverride("ephemeral", true);
    return variable;
  }

  private awsKey(name: keyof typeof AWS_KEYS): string {
    const { description, validation } = AWS_KEYS[name];
    this.secret(name, description, validation);
    return `\${var.${name} == "" ? null : var.${name}}`;
  }

  private registryLogins(): string {
    return this.secret("registry_auth", "Docker's config.json with logins for private registries")
      .stringValue;
  }

  private clusterSecretText(): string {
    return this.secret(
      "cluster_secret",
      "Secret from which all passwords of the cluster are derived; unset: the private key and the cluster's name",
      [
        {
          condition: '${var.cluster_secret == "" || length(var.cluster_secret) >= 16}',
          errorMessage:
            "cluster_secret must have at least 16 characters; create one with: openssl rand -hex 32.",
        },
      ],
    ).stringValue;
  }

  /**
   * AWS accepts only ASCII in the name of a key pair, and Terraform may change other characters when it passes them on.
   *
   * @see https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_CreateKeyPair.html
   */
  private keyPairName(isUnused: boolean): string {
    return this.declare("aws_key_name", {
      type: "string",
      default: isUnused ? "none" : undefined,
      description: "Name of the key pair in AWS",
      validation: [
        {
          condition: '${can(regex("^[ -~]{1,255}$", var.aws_key_name))}',
          errorMessage: "aws_key_name must be the name of a key pair: 1 to 255 printable ASCII characters.",
        },
      ],
    }).stringValue;
  }

  private keyFile(): string {
    return this.declare("private_key_file", {
      type: "string",
      description: "Path of the private key: absolute, or beginning with ~/",
      validation: keyFileConditions("private_key_file"),
    }).stringValue;
  }

  private seconds(name: string, description: string, defaultValue: number): number {
    return this.wholeNumber(name, description, defaultValue, 86400);
  }

  private wholeNumber(name: string, description: string, defaultValue: number, last: number): number {
    return this.declare(name, {
      type: "number",
      description,
      default: defaultValue,
      validation: [
        {
          condition: `\${var.${name} >= 1 && var.${name} <= ${last} && floor(var.${name}) == var.${name}}`,
          errorMessage: `${name} must be a whole number from 1 to ${last}.`,
        },
      ],
    }).numberValue;
  }

  /** Declares a variable for a list of networks. It has no type, so that users may leave out brackets and quotes. */
  private cidrs(name: string, description: string, defaultValue?: string[], mayBeEmpty = false): string[] {
    const ofSsh = defaultValue === undefined ? sshConditions(name, mayBeEmpty) : [];
    this.declare(name, {
      description,
      default: defaultValue,
      validation: [...cidrConditions(name), ...ofSsh],
    });
    return Token.asList(ref(networksIn(name)));
  }

  /** Declares a setting that is read at synth, so that Terraform refuses another value for it instead of ignoring it. */
  private setting(key: SettingName, value: string | number | boolean): void {
    const { name, description } = SETTING_VARIABLES[key];
    this.declare(name, {
      type: typeof value === "boolean" ? "bool" : typeof value,
      description: `${description}; read at synth, from ${key} in cdktf.json or ${settingEnvName(key)}`,
      default: value,
      validation: [
        {
          condition: `\${var.${name} == ${JSON.stringify(value)}}`,
          errorMessage: `${name} is read when the configuration is synthesized, where cdktf hides TF_VAR_${name}: set ${key} in "context" of cdktf.json, or ${settingEnvName(key)}, and run cdktf again.`,
        },
      ],
    });
  }
}
