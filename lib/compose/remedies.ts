/** Finds the options of a service that would lift a refusal. The commands `compose` and `new` have a flag for each. */
import type { ApplicationPlan } from "./application-plan";
import { restoresCapabilities } from "./planning/capabilities";
import type { ComposeService } from "./planning/service";
import type { Finding } from "./reading/findings";
import { find } from "./reading/tree";

/** A way to run a refused file without editing it. */
export interface Remedy {
  readonly kind: "skip" | "skipMount" | "skipKey" | "skipRoutes" | "upload";
  readonly service: string;
  /** The mount's path in the container, or the key. */
  readonly part?: string;
}

/** Without one of these keys, a service would not work, lose its data, or be more open. */
const ESSENTIAL =
  /^(?:image|build|command|entrypoint|env|extends|volumes|secrets|configs|ports|user$|network_mode|networks(?:\.[^.]+)?$|(?:deploy\.)?label|$)/;

/** For each refusal that has any, its remedies from the mildest on. One of them is enough. */
export function remediesFor(refusals: readonly Finding[], plan: ApplicationPlan): Remedy[][] {
  const services = plan.services.map(({ service }) => service);
  const all = refusals.flatMap((refusal): Remedy[][] => {
    const service = services.find(({ name }) => refusal.path[0] === "services" && refusal.path[1] === name);
    if (refusal.topic === "all routes")
      return services.filter(isProxied).map(({ name }) => [{ kind: "skipRoutes", service: name }]);
    if (service === undefined) return [];
    // A part with the value of a variable must not be printed.
    const milder = withinService(refusal, service).filter(
      ({ part = "" }) => plan.hide(part, refusal.path) === part,
    );
    return [services.length > 1 ? [...milder, { kind: "skip", service: service.name }] : milder];
  });
  return [...new Map(all.filter((one) => one.length > 0).map((one) => [JSON.stringify(one), one])).values()];
}

function isProxied({ tree, keys }: ComposeService): boolean {
  const labels = find(tree, "labels") ?? find(tree, "deploy", "labels") ?? find(tree, "label_file");
  return labels !== undefined || Object.keys(keys.environment ?? {}).some((one) => /^VIRTUAL_HOST/.test(one));
}

function withinService({ path, topic }: Finding, refused: ComposeService): Remedy[] {
  const { name: service, keys, tree } = refused;
  const segments = path.slice(2);
  if (topic === "mount" || topic === "upload") {
    const skip: Remedy = { kind: "skipMount", service, part: keys.volumes?.[Number(segments[1])]?.target };
    return topic === "upload" ? [{ ...skip, kind: "upload" }, skip] : [skip];
  }
  if (topic === "routes") return [{ kind: "skipRoutes", service }];
  const [key = ""] = segments.join(".").split(/\.\d+(?:\.|$)/);
  const isPresent = find(tree, ...key.split(".")) !== undefined;
  const isNeeded = ESSENTIAL.test(key) || (key === "cap_add" && restoresCapabilities(refused));
  return isPresent && !isNeeded ? [{ kind: "skipKey", service, part: key }] : [];
}
