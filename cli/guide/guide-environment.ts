/** Variables that programs need in any environment, including those for an SSH agent and for proxies. */
const BASE = [
  ...["PATH", "HOME", "USER", "LOGNAME", "SHELL", "SSH_AUTH_SOCK"],
  ...["LANG", "LC_ALL", "TERM", "TMPDIR", "TZ", "CI"],
  ...["http_proxy", "https_proxy", "no_proxy", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "SSL_CERT_FILE"],
];

/** Keys of an AWS account; they may be missing where a profile or other credentials of AWS are set. */
const KEYS = ["TF_VAR_access_key", "TF_VAR_secret_key"];

/** Variables that give Terraform AWS credentials without those keys. */
const CREDENTIALS = [
  ...["AWS_PROFILE", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"],
  ...["AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE", "AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_ROLE_ARN"],
  ...["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI"],
];

/**
 * Returns the environment for a guide's steps: the base variables, AWS credentials, the variables that the guide requires,
 * and those that the user passes on.
 *
 * Nothing else is passed on, so a guide that works lists every variable it needs.
 *
 * @throws Error naming every required variable that is not set
 */
export function guideEnvironment(
  all: Readonly<Record<string, string | undefined>>,
  required: readonly string[],
  others: readonly string[],
): Record<string, string> {
  const hasKeys = KEYS.some((name) => all[name]);
  const credentials = hasKeys ? ["TF_VAR_session_token"] : CREDENTIALS;
  const needsNoKeys = !hasKeys && CREDENTIALS.some((name) => all[name]);
  const optional = needsNoKeys ? KEYS.filter((name) => required.includes(name)) : [];
  const missing = required.filter((name) => all[name] === undefined && !optional.includes(name));
  if (missing.length > 0) {
    throw new Error(
      `guide: every variable in its require-env must be set, got none for ${missing.join(", ")}; export them`,
    );
  }
  const names = new Set([...BASE, ...credentials, ...required, ...others]);
  const entries = Object.entries(all).filter((entry): entry is [string, string] => entry[1] !== undefined);
  // CI=true, because steps have no terminal for programs to draw on
  const empty = Object.fromEntries(optional.map((name) => [name, ""]));
  return { CI: "true", ...empty, ...Object.fromEntries(entries.filter(([name]) => names.has(name))) };
}
