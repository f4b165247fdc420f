import type { Attribute, Block, NestedBlock, ValueType } from "../../simulation/aws/provider/schema";
import { conform, type Fields, isFields } from "../../simulation/aws/provider/value";
import { decodeValue, type DynamicValue, encodeValue } from "../../simulation/aws/provider/wire-value";
import { type QueriedAws, blockOf, type Kind, type ObjectPlan } from "./queried-aws";
import { type ProviderClient, startProvider } from "./provider-client";
import type { Problem } from "../../simulation/aws/provider/problem";

/** Made-up credentials, and nothing that would ask AWS or a metadata address before the first plan. */
const SETTINGS = {
  region: "eu-west-1",
  access_key: "AKIAEXAMPLE",
  secret_key: "example",
  max_retries: 1,
  skip_credentials_validation: true,
  skip_metadata_api_check: "true",
  skip_region_validation: true,
  skip_requesting_account_id: true,
};

/** The real AWS provider, asked directly: it validates and plans, and creates nothing. */
export class RealAws implements QueriedAws {
  /** Schemas that were used already. */
  private readonly blocks = new Map<WireSchema | undefined, Block | undefined>();

  private constructor(
    private readonly client: ProviderClient,
    private readonly schemas: Readonly<Record<Kind, Readonly<Record<string, WireSchema>>>>,
  ) {}

  /**
   * Starts it.
   *
   * @param program file of the provider
   * @param endpoint URL for the requests of every service
   */
  static async start(program: string, endpoint: string): Promise<RealAws> {
    const client = await startProvider(program, { AWS_EC2_METADATA_DISABLED: "true", HOME: "/nonexistent" });
    const all = await client.call<WireSchemas>("GetSchema", {});
    const provider = fromWire(all.provider.block);
    const services = provider.blocks.find(({ name }) => name === "endpoints")?.block.attributes ?? [];
    const endpoints = [Object.fromEntries(services.map(({ name }) => [name, endpoint]))];
    const config = encodeValue(conform(provider, { ...SETTINGS, endpoints }));
    const { diagnostics } = await client.call<Diagnosed>("Configure", {
      terraform_version: "1.10.0",
      config,
    });
    const [refusal] = refusalsOf(diagnostics);
    if (refusal !== undefined) throw new Error(`the provider refuses its settings: ${refusal.summary}`);
    return new RealAws(client, { resource: all.resource_schemas, data: all.data_source_schemas });
  }

  block(kind: Kind, type: string): Block | undefined {
    const schema = this.schemas[kind][type];
    const block = this.blocks.get(schema) ?? (schema && fromWire(schema.block));
    this.blocks.set(schema, block);
    return block;
  }

  async validate(kind: Kind, type: string, config: Fields): Promise<Problem[]> {
    const call = kind === "resource" ? "ValidateResourceTypeConfig" : "ValidateDataSourceConfig";
    const request = {
      type_name: type,
      config: encodeValue(conform(blockOf(this, kind, type), config)),
      client_capabilities: { write_only_attributes_allowed: true },
    };
    const { diagnostics } = await this.client.call<Diagnosed>(call, request);
    return refusalsOf(diagnostics);
  }

  async plan(type: string, prior: Fields | null, proposed: Fields, config: Fields): Promise<ObjectPlan> {
    const block = blockOf(this, "resource", type);
    const whole = (value: Fields | null) => encodeValue(value && conform(block, value));
    const plan = await this.client.call<WirePlan>("PlanResourceChange", {
      type_name: type,
      prior_state: whole(prior),
      proposed_new_state: whole(proposed),
      config: whole(config),
    });
    const planned = decodeValue(plan.planned_state);
    return {
      planned: isFields(planned) ? planned : {},
      replacedBy: [...new Set(plan.requires_replace.map(({ steps }) => steps[0]?.attribute_name ?? ""))],
      refusals: refusalsOf(plan.diagnostics),
    };
  }

  /** Ends it. */
  close(): void {
    this.client.close();
  }
}

interface WireBlock {
  readonly attributes: readonly (Omit<Attribute, "type" | "writeOnly"> & {
    readonly type: Uint8Array;
    readonly write_only: boolean;
  })[];
  readonly block_types: readonly {
    readonly type_name: string;
    readonly nesting: NestedBlock["nesting"];
    readonly min_items: number;
    readonly max_items: number;
    readonly block: WireBlock;
  }[];
}

interface WireSchema {
  readonly block: WireBlock;
}

interface WireSchemas {
  readonly provider: WireSchema;
  readonly resource_schemas: Readonly<Record<string, WireSchema>>;
  readonly data_source_schemas: Readonly<Record<string, WireSchema>>;
}

interface WirePath {
  readonly steps: readonly { readonly attribute_name?: string }[];
}

interface Diagnosed {
  readonly diagnostics: readonly {
    readonly severity: string;
    readonly summary: string;
    readonly detail: string;
    readonly attribute: WirePath | null;
  }[];
}

interface WirePlan extends Diagnosed {
  readonly planned_state: DynamicValue | null;
  readonly requires_replace: readonly WirePath[];
}

function fromWire(block: WireBlock): Block {
  return {
    attributes: block.attributes.map(({ write_only, type, ...attribute }) => ({
      ...attribute,
      writeOnly: write_only,
      type: JSON.parse(Buffer.from(type).toString()) as ValueType,
    })),
    blocks: block.block_types.map((nested) => ({
      name: nested.type_name,
      nesting: nested.nesting,
      minItems: nested.min_items,
      maxItems: nested.max_items,
      block: fromWire(nested.block),
    })),
  };
}

function refusalsOf(diagnostics: Diagnosed["diagnostics"]): Problem[] {
  return diagnostics
    .filter(({ severity }) => severity === "ERROR")
    .map(({ summary, detail, attribute }) => ({
      summary,
      detail,
      attribute: attribute?.steps[0]?.attribute_name,
    }));
}
