import { type Block, blocksOf, type Template } from "../../../client/stacks/template";

/**
 * Name of the simulated AWS in the sandbox. Names below it lead there too, because some services put the number of the account
 * before the name of their server.
 */
const SERVER = "simulated-aws.test";

/** Arguments of the provider that a stack keeps. All others may name an account, a role or a server. */
const PRESERVED = ["alias", "region", "default_tags", "ignore_tags", "tag_policy_compliance"];

/** Region for providers without one. */
export function usualRegion({ AWS_REGION, AWS_DEFAULT_REGION } = process.env): string {
  return AWS_REGION || AWS_DEFAULT_REGION || "us-east-1";
}

/** Whether a name points to the simulated AWS. */
export function isSimulatedAws(name: string): boolean {
  return name === SERVER || name.endsWith(`.${SERVER}`);
}

/**
 * Environment variables with which the AWS CLI and the SDKs find no credentials, neither in files nor at the metadata address, and no
 * server of AWS.
 *
 * @see https://docs.aws.amazon.com/sdkref/latest/guide/settings-reference.html
 */
export const WITHOUT_AWS = {
  AWS_ENDPOINT_URL: `http://${SERVER}`,
  AWS_CONFIG_FILE: "/dev/null",
  AWS_SHARED_CREDENTIALS_FILE: "/dev/null",
  AWS_EC2_METADATA_DISABLED: "true",
} as const;

/**
 * Environment variables with which the real provider asks the simulated AWS for every service, with keys that no account has.
 *
 * @param port where it listens in the sandbox
 */
export function loopbackAwsEnvironment(
  port: string,
  environment: NodeJS.ProcessEnv = process.env,
): Record<string, string> {
  const { NO_PROXY, no_proxy } = environment;
  const direct = [NO_PROXY || no_proxy, SERVER].filter(Boolean).join(",");
  return {
    ...WITHOUT_AWS,
    AWS_ENDPOINT_URL: `http://${SERVER}:${port}`,
    AWS_ACCESS_KEY_ID: "rehearsal",
    AWS_SECRET_ACCESS_KEY: "rehearsal",
    AWS_REGION: usualRegion(environment),
    NO_PROXY: direct,
    no_proxy: direct,
  };
}

/**
 * Removes everything from a stack's AWS providers that could lead to a real account: keys, profiles, roles, servers and proxies.
 *
 * @param stack is changed
 * @returns the regions of the providers, as the stack writes them
 */
export function useLoopbackAws(stack: Template): unknown[] {
  const providers = blocksOf(stack.provider?.aws);
  if (providers.length === 0) return [];
  const changed = providers.map((one) => ({
    ...Object.fromEntries(Object.entries(one).filter(([name]) => PRESERVED.includes(name))),
    s3_use_path_style: true,
  }));
  stack.provider = { ...stack.provider, aws: changed };
  return changed.flatMap((one: Block) => one.region ?? []);
}
