/** Stands in for the providers that create the hosts of a `HostCluster`, because a rehearsal has no account with them. */
import { allResourcesOf, type Block, blocksOf, type Template } from "../../client/stacks/template";
import { hostTexts } from "./declared-hosts";
import { neededLocals } from "./expressions";

/** Providers that a rehearsal simulates, or that need no account. */
const RUNNING = ["aws", "null", "terraform", "random", "tls", "local", "time", "cloudinit", "external"];

/** The address of a resource or data source, any literal index, and the way to one of its values. */
const REFERENCE =
  /(?<![\w./-])((?:data\.)?[a-z][a-z0-9]*_\w+\.[\w-]+)(\[(?:\d+|"[^"$]*")\])?((?:\.[\w-]+|\[(?:\d+|"[^"$]*")\])*)(\[|\.\*)?/g;

/** Arguments that name whole resources. */
const DEPENDENCIES = ["depends_on", "replace_triggered_by"];

/** Beginning of the name of each stand-in. */
const PREFIX = "simulated_";

/** A resource or data source of such a provider. */
interface Original {
  /** Name of the `terraform_data` in its place. */
  readonly standIn: string;
  readonly args: Block;
}

/**
 * Replaces each resource and data source of those providers by a `terraform_data`, and each of their values by a made-up one, which
 * Terraform knows only once that stand-in exists.
 *
 * @param stack is changed
 * @param addressOf gives each server an address, always the same
 * @returns the problems
 */
export function replaceOtherProviders(stack: Template, addressOf: (server: string) => string): string[] {
  const declared = new Map([
    ...allResourcesOf(stack).map((one) => [one.address, one] as const),
    ...allResourcesOf({ resource: stack.data }).map((one) => [`data.${one.address}`, one] as const),
  ]);
  const texts = hostTexts(stack);
  const used = [...texts, ...Object.values(neededLocals(texts, stack.locals ?? {}))]
    .flatMap((text) => [...JSON.stringify(text ?? "").matchAll(REFERENCE)])
    .flatMap(([, address = ""]) => declared.get(address) ?? []);
  const providers = new Set(used.map(providerOf).filter((name) => !RUNNING.includes(name)));
  if (providers.size === 0) return [];

  const originals = new Map<string, Original>();
  for (const [address, one] of declared) {
    if (!providers.has(providerOf(one))) continue;
    originals.set(address, { standIn: PREFIX + address.replaceAll(".", "_"), args: one.args });
    Reflect.deleteProperty((address.startsWith("data.") ? stack.data : stack.resource) ?? {}, one.type);
  }
  // Terraform refuses an empty block.
  if (Object.keys(stack.data ?? {}).length === 0) Reflect.deleteProperty(stack, "data");
  for (const name of providers) removeProvider(stack, name);
  for (const kind of ["import", "moved"]) {
    const isLeft = ({ to }: Block) => !originals.has(String(to).replace(/\[.*/, ""));
    const left = blocksOf(Reflect.get(stack, kind)).filter(isLeft);
    Object.assign(stack, { [kind]: left.length > 0 ? left : undefined });
  }
  const problems = replaceReferences(stack, originals, addressOf);
  const standIns = Object.fromEntries([...originals.values()].map(({ standIn }) => [standIn, {}]));
  Object.assign(stack.resource ?? {}, { terraform_data: { ...stack.resource?.terraform_data, ...standIns } });
  return problems;
}

/** A part of a stack as it is once the stand-ins exist, so that their values can be evaluated before a deploy. */
export function withStandInsCreated<T>(part: T): T {
  const ids = new RegExp(`terraform_data\\.${PREFIX}[\\w-]+\\.id == \\\\"\\\\"`, "g");
  return part === undefined ? part : (JSON.parse(JSON.stringify(part).replace(ids, "false")) as T);
}

function providerOf({ type }: { readonly type: string }): string {
  return type.replace(/_.*/, "");
}

/** Its variables, such as that for a token, need no value any more. */
function removeProvider(stack: Template, name: string): void {
  for (const [, variable = ""] of JSON.stringify(stack.provider?.[name] ?? "").matchAll(/\bvar\.([\w-]+)/g)) {
    const block = stack.variable?.[variable];
    if (block !== undefined) Object.assign(block, { default: block.default ?? null });
  }
  Reflect.deleteProperty(stack.provider ?? {}, name);
  Reflect.deleteProperty(stack.terraform?.required_providers ?? {}, name);
}

function replaceReferences(
  stack: Template,
  originals: ReadonlyMap<string, Original>,
  addressOf: (server: string) => string,
): string[] {
  const problems = new Set<string>();
  const replaced = (text: string, isDependency: boolean) =>
    text.replace(REFERENCE, (whole, address: string, index = "", way: string, rest?: string) => {
      const original = originals.get(address);
      if (original === undefined) return whole;
      const standIn = `terraform_data.${original.standIn}`;
      if (isDependency) return standIn;
      if (way === "" || rest !== undefined)
        problems.add(
          `${address}: a rehearsal makes up only single values of this provider, got a reference to a whole resource or a list; ` +
            "refer to one attribute, with a literal index if it needs one",
        );
      const value = madeUp(way.slice(1), original.args, () => addressOf(`${address}${index as string}`));
      return `(${standIn}.id == "" ? null : ${JSON.stringify(value)})`;
    });
  const visit = (part: object, isDependency = false): void => {
    for (const [key, value] of Object.entries(part) as [string, unknown][]) {
      if (typeof value === "string" && (isDependency || /[$%]\{/.test(value)))
        Object.assign(part, { [key]: replaced(value, isDependency) });
      else if (typeof value === "object" && value !== null) visit(value, DEPENDENCIES.includes(key));
    }
  };
  visit(stack);
  return [...problems];
}

/** Only the provider knows which attributes are addresses, so each is one unless the program sets it. */
function madeUp(attribute: string, args: Block, address: () => string): unknown {
  const given = args[attribute];
  if (given !== undefined && typeof given !== "object" && !/[$%]\{/.test(String(given))) return given;
  return attribute === "id" ? address().replaceAll(".", "") : address();
}
