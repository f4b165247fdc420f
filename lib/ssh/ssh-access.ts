import { Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import { SSH_PORT } from "../contracts/ports";
import type { MesosHost } from "./mesos-host";
import { shown, validateForm, validateWholeNumber } from "../private/value-checks";

/** SSH access from the machine that runs Terraform to the nodes. */
export interface SshAccess {
  /**
   * Path of the private key on the machine that runs Terraform: absolute, or beginning with `~/`.
   *
   * Terraform reads the file when it connects. The key itself is never in the configuration or the state.
   *
   * The file may also have a passphrase, or be the public half of a key that only an ssh-agent has. The agent then logs in, and the first
   * deploy generates the secret for the cluster's passwords, in the project's folder `.cluster-secrets`.
   */
  readonly privateKeyFile: string;
  /**
   * User for logins to the nodes, who may use sudo without a password.
   *
   * @default - the user of the machines' image; "ubuntu" for existing hosts
   */
  readonly user?: string;
  /**
   * Port on which the SSH servers of the nodes already listen. This property does not change it.
   *
   * @default 22
   */
  readonly port?: number;
  /**
   * Bastion host, or jump host, through which all connections to the nodes go.
   *
   * @default - the nodes are reached directly
   */
  readonly bastionHost?: string;
  /**
   * SSH port of the bastion host, or the port of `localhost` that is forwarded to it.
   *
   * @default - `port`
   */
  readonly bastionPort?: number;
  /**
   * User that logs in to the bastion host. It needs no sudo.
   *
   * @default - `user`
   */
  readonly bastionUser?: string;
  /**
   * Path of the private key for the bastion host, in the same form as `privateKeyFile`.
   *
   * @default - `privateKeyFile`
   */
  readonly bastionPrivateKeyFile?: string;
  /**
   * Time limit for logging in to a node, in seconds, from 1 to 86400. Terraform keeps trying until then, because a new
   * node is still booting. It does so even if the node refuses the key.
   *
   * @default 900
   */
  readonly connectTimeoutSec?: number;
}

/** `SshAccess` with its defaults applied. */
export type ResolvedSshAccess = SshAccess &
  Required<Pick<SshAccess, "user" | "port" | "bastionPort" | "connectTimeoutSec">> & {
    /** All hosts, if they are existing ones, which may have logins of their own. */
    readonly hosts?: readonly MesosHost[];
    /** Names of the hosts that do not come back. */
    readonly gone?: readonly string[];
  };

const DEFAULT_CONNECT_TIMEOUT_SEC = 900;

/**
 * Checks the properties and applies their defaults.
 *
 * @throws ValidationError when a value is invalid: for example, a path of the key that is neither absolute nor below
 * the home directory, or that contains characters of Terraform's syntax
 */
export function resolveSshAccess(scope: Construct, access: SshAccess, imageUser: string): ResolvedSshAccess {
  const { user = imageUser, port = SSH_PORT, bastionHost, bastionPort = port } = access;
  const { bastionUser, bastionPrivateKeyFile, connectTimeoutSec = DEFAULT_CONNECT_TIMEOUT_SEC } = access;
  validateKeyFile(scope, "ssh.privateKeyFile", access.privateKeyFile);
  validateUser(scope, "ssh.user", user);
  validatePort(scope, "ssh.port", port);
  validatePort(scope, "ssh.bastionPort", bastionPort);
  validateHost(scope, "ssh.bastionHost", bastionHost);
  validateUser(scope, "ssh.bastionUser", bastionUser);
  if (bastionPrivateKeyFile !== undefined) {
    validateKeyFile(scope, "ssh.bastionPrivateKeyFile", bastionPrivateKeyFile);
  }
  if (bastionHost === undefined && (bastionUser ?? bastionPrivateKeyFile) !== undefined) {
    throw new ValidationError(
      scope,
      "'ssh.bastionHost' must be set with 'bastionUser' or 'bastionPrivateKeyFile', got none; set it, or remove them",
    );
  }
  if (!Token.isUnresolved(connectTimeoutSec)) {
    validateWholeNumber(scope, "ssh.connectTimeoutSec", connectTimeoutSec, [1, 86400]);
  }
  return { ...access, user, port, bastionPort, connectTimeoutSec };
}

/** @throws ValidationError when Terraform would not find a key by this path */
export function validateKeyFile(scope: Construct, property: string, file: string): void {
  // Terraform would compose decomposed letters and look for another file.
  const arrives = /^(?:\/|~\/)[^"\\$%\p{Cc}\p{Surrogate}]*$/u.test(file) && file === file.normalize("NFC");
  if (Token.isUnresolved(file) || arrives) return;
  throw new ValidationError(
    scope,
    `'${property}' must be an absolute path or begin with "~/", without quotes, backslashes, $, %, ` +
      `control characters and decomposed letters, got ${shown(file)}`,
  );
}

/** @throws ValidationError when a number is not a port */
export function validatePort(scope: Construct, property: string, port: number): void {
  if (!Token.isUnresolved(port)) validateWholeNumber(scope, property, port, [1, 65535]);
}

/** Refuses a text that is neither an address nor a host name. */
export function validateHost(scope: Construct, property: string, host: string | undefined): void {
  const form = /^[A-Za-z0-9](?:[A-Za-z0-9.:-]*[A-Za-z0-9])?$/;
  validateForm(scope, property, host, form, "an address or a host name");
}

/** Refuses a text that is not the name of a user. */
export function validateUser(scope: Construct, property: string, user: string | undefined): void {
  validateForm(scope, property, user, /^[A-Za-z_][A-Za-z0-9_.-]*$/, "the name of a user");
}
