import type { Construct } from "constructs";
import { ARGUMENT_PREFIX } from "../../contracts/definition-format";
import { validateSecret } from "../../private/secret-check";
import { CommandSecrets } from "./command-secrets";
import { secretVariable } from "./secret-variable";
import { type StoredSecret, type StoredSecretOptions, validateStoredSecret } from "./stored-secret";
import { VARIABLE_NAME } from "./text-checks";
import { invalid } from "../../private/value-checks";

/**
 * For all secret variables of a service, as Mesos writes them in JSON. It starts a container with three copies of them in one variable, for
 * which Linux allows 128 KiB.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/containerizer/mesos/isolators/environment_secret.cpp
 */
export const MOST_SECRET_BYTES = 40_000;

/** A secret value for an environment variable of a task. */
export class TaskSecret {
  /**
   * Declares a sensitive, ephemeral Terraform variable, and takes its value.
   *
   * Set it with `TF_VAR_<name>`, or in a file like `secrets.auto.tfvars`. The value is in neither the configuration, the state nor a
   * saved plan. Calls with the same name in one stack share the variable.
   *
   * In the stack of an `Environment` such as `staging` or `pr-12`, the variable is named `staging_<name>` or `pr_<name>`.
   *
   * @param scope the task's stack, or a construct in it
   * @param name name of the variable, like `database_password`: letters, digits, underscores and hyphens, beginning with a letter
   * @throws ValidationError if Terraform reserves the name, or another construct of the stack has it as its id
   */
  public static fromVariable(scope: Construct, name: string): TaskSecret {
    return new TaskSecret(secretVariable(scope, name).stringValue);
  }

  /**
   * A value that Terraform knows: of a sensitive or ephemeral variable, or of an ephemeral resource.
   *
   * Terraform uploads it to the masters over SSH. The value is in neither the configuration nor the state, which has only
   * 20 bits of a slow hash. An ephemeral variable keeps it out of saved plans too.
   *
   * @param value a Terraform value, like that of an ephemeral variable; a literal text is refused
   */
  public static fromTerraform(value: string): TaskSecret {
    return new TaskSecret(value);
  }

  /**
   * The output of a command on the computer that deploys, such as `["op", "read", "op://production/database/password"]`.
   *
   * Each synth runs it in the project's folder, without a shell, for at most 120 seconds. The secret is its standard output, without a
   * last line break. In a `TaskFile`, an output of several lines, such as a key, keeps that line break.
   *
   * It is in neither the configuration, the state nor a saved plan, but in a file of `cdktf.out` that only you can read. A new value
   * restarts the task. If the command fails, the synth reports an error.
   *
   * @param scope the task's stack, or a construct in it
   * @param command the program and its arguments. In another `Environment` than production, they must have its name
   * @throws ValidationError if the command is empty, or has a token
   */
  public static fromCommand(scope: Construct, command: string[]): TaskSecret {
    const { inVariable, inFile } = CommandSecrets.outputOf(scope, command);
    return Object.assign(new TaskSecret(inVariable), { _inFile: new TaskSecret(inFile) });
  }

  /**
   * A parameter in SSM Parameter Store.
   *
   * The master that starts the task reads the value just before the start, with its own IAM role and in its own region.
   * Terraform knows only the name.
   *
   * @param name name of the parameter, like `/payments/password`; may be a Terraform value
   * @see https://docs.aws.amazon.com/systems-manager/latest/userguide/systems-manager-parameter-store.html
   */
  public static fromParameter(name: string, options: StoredSecretOptions = {}): TaskSecret {
    return new TaskSecret(undefined, { ...options, service: "ssm", id: name });
  }

  /**
   * A secret in Secrets Manager.
   *
   * The master that starts the task reads the value just before the start, with its own IAM role and in its own region.
   * Terraform knows only the name. If RDS manages the secret, the service restarts after each rotation.
   *
   * @param secretId name or complete ARN of the secret; a Terraform value must be the ARN
   * @see https://docs.aws.amazon.com/secretsmanager/latest/userguide/intro.html
   */
  public static fromSecretsManager(secretId: string, options: StoredSecretOptions = {}): TaskSecret {
    return new TaskSecret(undefined, { ...options, service: "secretsmanager", id: secretId });
  }

  /**
   * The bytes of a file, which a deploy reads when it uploads them.
   *
   * @param path from the stack's folder, in which Terraform runs; only letters, digits and `_./-`
   * @param literal its text, if that is written in a Compose file
   * @param digest a hash of its bytes
   * @internal
   */
  public static _fromFile(path: string, literal?: string, digest?: string): TaskSecret {
    return new TaskSecret(undefined, undefined, path, literal, digest);
  }

  /**
   * The secret as the content of a file, if that differs.
   *
   * @internal
   */
  public readonly _inFile?: TaskSecret;

  private constructor(
    /**
     * The value that Terraform uploads to the masters.
     *
     * @internal
     */
    public readonly _value?: string,
    /**
     * The secret in AWS that the masters read themselves.
     *
     * @internal
     */
    public readonly _stored?: StoredSecret,
    /**
     * The file whose bytes a deploy uploads to the masters.
     *
     * @internal
     */
    public readonly _file?: string,
    /**
     * Its text, if that is written in a Compose file. The synth looks for the host names of tasks in it.
     *
     * @internal
     */
    public readonly _literal?: string,
    /**
     * A fast hash of that file, which must stay out of the configuration.
     *
     * @internal
     */
    public readonly _digest?: string,
  ) {}
}

/** Checks the secrets of a task, by the names of their variables. Errors leave out the values, because many people may read the output. */
export function validateSecrets(
  scope: Construct,
  property: string,
  secrets: Record<string, TaskSecret>,
): void {
  for (const [name, secret] of Object.entries(secrets)) {
    // Programs such as Elasticsearch have settings with dots in their names. Any variable of a Compose file may become a secret file.
    const isValid = secret._file
      ? VARIABLE_NAME.test(name) || name.startsWith(ARGUMENT_PREFIX)
      : /^[A-Za-z_][\w.-]*$/.test(name);
    if (!isValid) {
      throw invalid(scope, property, "have names of letters, digits and _.-", name);
    }
    validateTaskSecret(scope, `${property}.${name}`, secret);
  }
}

/** @throws ValidationError if the secret is a literal text, or has a name that none in AWS can have */
export function validateTaskSecret(
  scope: Construct,
  property: string,
  { _value, _stored, _file }: TaskSecret,
): void {
  if (_stored !== undefined) validateStoredSecret(scope, property, _stored);
  else if (_file === undefined) validateSecret(scope, property, _value ?? "");
}
