/** Reads from a synthesized stack how the AWS provider of a resource logs in. */
import { type Block, blocksOf, type Template } from "../stacks/template";
import { warn } from "../terminal/print";
import { variableArguments, withVariables } from "./variables";

/** The settings of an AWS provider. Each is absent if the provider lacks it, or only Terraform can compute it. */
export interface ProviderSettings {
  readonly region?: string;
  readonly profile?: string;
  readonly configFile?: string;
  readonly credentialsFile?: string;
  /** Secret. */
  readonly keys?: AwsKeys;
  /** The roles that it assumes, one after the other. */
  readonly roles: readonly AssumedRole[];
}

/** Credentials, in the form of STS. */
export interface AwsKeys {
  readonly AccessKeyId: string;
  readonly SecretAccessKey: string;
  readonly SessionToken?: string;
}

/** A request to assume a role, in the form of STS. */
export interface AssumedRole {
  readonly RoleArn: string;
  readonly RoleSessionName: string;
  readonly ExternalId?: string;
  readonly SourceIdentity?: string;
}

/**
 * The settings of the provider of a resource; none if the stack no longer has that resource.
 *
 * @param address like `aws_vpc.Main` or `data.aws_vpc.Main`
 */
export function providerSettings(template: Template, address: string): ProviderSettings {
  const [type = "", id = ""] = address.replace(/^data\./, "").split(/[.[]/);
  const resource = (address.startsWith("data.") ? template.data : template.resource)?.[type]?.[id];
  const alias = (resource?.provider as string | undefined)?.split(".")[1];
  const block = resource && blocksOf(template.provider?.aws).find((one) => one.alias === alias);
  if (block === undefined) return { roles: [] };
  const read = (name: string, from = block) => settingOf(from, name, template);
  const [AccessKeyId, SecretAccessKey] = [read("access_key"), read("secret_key")];
  const roleOf = (role: Block): AssumedRole => ({
    RoleArn: read("role_arn", role) ?? "",
    RoleSessionName: read("session_name", role) ?? "cdktf-mesos",
    ExternalId: read("external_id", role),
    SourceIdentity: read("source_identity", role),
  });
  return {
    region: read("region"),
    profile: read("profile"),
    configFile: read("shared_config_files"),
    credentialsFile: read("shared_credentials_files"),
    keys:
      AccessKeyId && SecretAccessKey
        ? { AccessKeyId, SecretAccessKey, SessionToken: read("token") }
        : undefined,
    roles: blocksOf(block.assume_role)
      .map(roleOf)
      .filter(({ RoleArn }) => RoleArn !== ""),
  };
}

/** A text, or the last of a list, with the values of its variables. */
function settingOf(block: Block, name: string, template: Template): string | undefined {
  // with --var and --var-file of the running command
  const args = [...variableArguments(process.cwd(), template, {}), ...process.argv];
  const text = withVariables(String([block[name]].flat().at(-1) ?? ""), template, args);
  if (!text.includes("${")) return text || undefined;
  const isUnsetVariable = /^\$\{var\.[\w-]+\}$/.test(text);
  if (!isUnsetVariable && name !== "region")
    warn(`only Terraform can compute ${name} of the AWS provider, so this command does not use it`);
  return undefined;
}
