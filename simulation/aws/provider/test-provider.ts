import { awsProvider } from "./aws/aws-provider";
import { Bindings } from "./bindings";
import { Cloud } from "./cloud";
import type { CloudHooks } from "./hooks";
import { Lifecycle } from "./lifecycle";
import { nullProvider } from "./null/null-provider";
import { providerCalls } from "./provider-calls";
import { serveProvider } from "./provider-server";
import { reattachEnvironment } from "./reattach";
import { Schemas } from "./schemas";

export interface TestProviderOptions {
  /**
   * Folder of the project under test, which contains its `cdktf.json`. The synthesized stacks there show which types are used.
   */
  readonly projectDirectory: string;
  /**
   * Folder from which the bindings (`@cdktf/provider-aws`, `@cdktf/provider-null`) are looked up.
   *
   * @default projectDirectory
   */
  readonly bindingsDirectory?: string;
  /** File that stores the simulated cloud between commands. It is created with the first object. */
  readonly storeFile: string;
  /**
   * Functions to call when the simulated cloud changes.
   *
   * @default - none: objects are only records in the store
   */
  readonly hooks?: CloudHooks;
  /**
   * How long a deletion waits for other objects that still depend on the deleted one, in seconds.
   *
   * @default 30
   */
  readonly dependencyTimeoutSec?: number;
}

/** A running test provider: `hashicorp/aws` and `hashicorp/null` without a cloud behind them. */
export interface TestProvider {
  /** Environment variables with which Terraform and OpenTofu find it. */
  readonly env: Readonly<Record<string, string>>;
  /** Addresses on which the two providers listen, as `host:port`. */
  readonly addresses: Readonly<Record<"aws" | "null", string>>;
  /** The simulated cloud, with all existing objects. */
  readonly cloud: Cloud;
  /** Stops it. A Terraform run that still uses it fails. */
  close(): Promise<void>;
}

/**
 * Starts simulators of `hashicorp/aws` and `hashicorp/null`. A real Terraform that runs with the returned environment uses them
 * instead of the real providers.
 *
 * @throws when the bindings are not installed, or the store's file has any other content
 */
export async function startTestProvider(options: TestProviderOptions): Promise<TestProvider> {
  const cloud = new Cloud(options.storeFile);
  const waitMs = (options.dependencyTimeoutSec ?? 30) * 1000;
  const lifecycle = new Lifecycle(cloud, options.hooks ?? {}, waitMs);
  const { projectDirectory, bindingsDirectory = projectDirectory } = options;
  const calls = [awsProvider, nullProvider].map((definition) => {
    const schemas = new Schemas(new Bindings(definition.name, bindingsDirectory), definition);
    return providerCalls({ definition, schemas, cloud, lifecycle, projectDirectory });
  });
  const [aws, none] = await Promise.all(calls.map(serveProvider));
  const addresses = { aws: aws?.address ?? "", null: none?.address ?? "" };
  return {
    env: reattachEnvironment(addresses),
    addresses,
    cloud,
    close: async () => {
      aws?.close();
      none?.close();
    },
  };
}
