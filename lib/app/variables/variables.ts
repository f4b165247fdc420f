import { Fn, Op, ref, TerraformStack, TerraformVariable, type TerraformVariableConfig, Token } from "cdktf";
import type { SshAccess } from "../../ssh/ssh-access";
import { regionConditions } from "../settings/tags-and-zones";
import { monitoringVariables } from "../settings/monitoring-settings";
import type { Settings } from "../settings/settings";
import {
  SETTING_NAMES,
  SETTING_VARIABLES,
  settingEnvName,
  type SettingName,
  variableName,
} from "../settings/schema";
import { AWS_KEYS } from "./aws-keys";
import { cidrConditions, networksIn, sshConditions } from "./cidr-conditions";
import { keyFileConditions } from "./key-file-conditions";

type Validations = TerraformVariableConfig["validation"];

/** Networks that may reach the shop on hosts of your own if `shop_cidrs` is not set. */
const PRIVATE_NETWORKS = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"];

/**
 * AWS accepts only ASCII in the name of a key pair, and Terraform may change other characters when it passes them on.
 *
 * @see https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_CreateKeyPair.html
 */
const KEY_NAME = {
  condition: '${can(regex("^[ -~]{1,255}$", var.aws_key_name))}',
  errorMessage: "aws_key_name must be the name of a key pair: 1 to 255 printable ASCII characters.",
};

const ABOUT_KEY = "Path of the private key: absolute, or beginning with ~/";
const KEY_FILE = keyFileConditions("private_key_file");

const ABOUT_SECRET =
  "Secret from which all passwords of the cluster are derived; unset: the private key and the cluster's name";
const LONG_SECRET = {
  condition: '${var.cluster_secret == "" || length(var.cluster_secret) >= 16}',
  errorMessage: "cluster_secret must have at least 16 characters; create one with: openssl rand -hex 32.",
};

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
    const ofZones = needsNetworks ? regionConditions(settings.clusterZones) : undefined;
    this.region = this.text("aws_region", "AWS region", "eu-west-1", ofZones);
    const noKey = settings.onOwnHosts ? "none" : undefined;
    this.keyName = this.text("aws_key_name", "Name of the key pair in AWS", noKey, [KEY_NAME]);
    this.privateKeyFile = this.text("private_key_file", ABOUT_KEY, undefined, KEY_FILE);
    this.sshPort = this.number("ssh_port", "Port of the SSH server on the machines", 22, 65535);
    this.sshTimeoutSec = this.number("ssh_timeout_sec", "Seconds to keep trying to log in to a machine", 900);
    this.taskTimeoutSec = this.number("task_timeout_sec", "Seconds a service may take to start", 900);
    const noAdmins = needsNetworks ? undefined : [];
    this.adminCidrs = this.cidrs(
      "admin_cidrs",
      "Networks that may open SSH connections",
      noAdmins,
      hasBastion,
    );
    const shop = this.cidrs("shop_cidrs", "Networks that may reach the shop; unset: admin_cidrs", []);

    const others = settings.onOwnHosts === true ? PRIVATE_NETWORKS : this.adminCidrs;
    this.shopCidrs = Token.asList(Fn.conditional(Op.gte(Fn.lengthOf(shop), 1), shop, others));
    this.clusterSecret = this.secret("cluster_secret", ABOUT_SECRET, [LONG_SECRET]);
    if (settings.registryAuthVersion !== undefined)
      this.registryAuth = this.secret(
        "registry_auth",
        "Docker's config.json with logins for private registries",
      );
    this.repair = this.text(
      "repair",
      "Set any new value to check every service again and repair the broken ones",
      "",
    );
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
  private secret(name: string, description: string, validation?: Validations): string {
    const config = { type: "string", description, default: "", sensitive: true, validation };
    const variable = this.declare(name, config);
    variable.addOverride("ephemeral", true);
    return variable.stringValue;
  }

  private text(name: string, description: string, value?: string, validation?: Validations): string {
    return this.declare(name, { type: "string", description, default: value, validation }).stringValue;
  }

  private awsKey(name: keyof typeof AWS_KEYS): string {
    const { description, validation } = AWS_KEYS[name];
    this.secret(name, description, validation);
    return `\${var.${name} == "" ? null : var.${name}}`;
  }

  private number(name: string, description: string, defaultValue: number, last = 86400): number {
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
    const [name, { description }] = [variableName(key), SETTING_VARIABLES[key]];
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
