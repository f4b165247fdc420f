/** Chooses the labels that Traefik reads: https://doc.traefik.io/traefik/providers/docker/ */
import type { ComposeService } from "../../planning/service";
import type { Surroundings } from "../proxy-rule";
import { Refusal, type Setting, Settings } from "../settings";
import type { Configuration } from "./configuration";
import type { Source } from "./definitions";
import { evaluate } from "./expression";
import { labelsFromV1 } from "./version-1";

const V1_LABEL = /^(?:[^.]+\.)?frontend\./;
const V2_LABEL = /^(?:http|tcp|udp)\./;

/** Traefik's provider for Docker or Swarm. */
export class Provider {
  /** None if it is switched off. */
  private readonly options?: Settings;

  constructor(
    private readonly configuration: Configuration,
    private readonly around: Surroundings,
  ) {
    const { fixed } = configuration;
    const key = ["providers.docker", "providers.swarm"].find((one) => fixed.has(one) || !around.proxy);
    this.options = key === undefined ? undefined : fixed.below(key);
  }

  /** The labels of a service, with the names of version 3. */
  public source(service: ComposeService, index: number): Source {
    const labels = this.around.labelsOf(service).below("traefik");
    if (!this.readsV1(labels)) return { service, settings: labels };
    const isRead = this.around.takesRoutes(service) && labels.flag("enable") !== false;
    const settings = isRead
      ? this.around.attempt(service, () => labelsFromV1(labels, String(index)))
      : undefined;
    return { service, settings: settings ?? new Settings() };
  }

  /** Whether the routers of a service count. Labels that Traefik would ignore are reported. */
  public isEnabled(service: ComposeService): boolean {
    const labels = this.around.labelsOf(service).below("traefik");
    if (labels.flag("enable") === false) return false;
    const reason = this.whyIgnored(service, labels);
    const ignored = labels.find(reason ? /rule$/ : this.readsV1(labels) ? V2_LABEL : V1_LABEL);
    if (ignored !== undefined && this.around.takesRoutes(service))
      this.around.report(
        "warning",
        service,
        ignored,
        `has no effect, as under Traefik, because ${reason ?? "it is for another version of it"}`,
      );
    return reason === undefined;
  }

  /** The proxy's rule for a router that has none, if it uses only the name of the service. */
  public defaultRule({ name, keys }: ComposeService): Setting | undefined {
    const rule = this.options?.get("defaultrule");
    const { projectName } = this.around;
    const value = rule?.value
      .replace(/\{\{ ?(?:normalize )?\.Name ?\}\}/g, () => `${name}-${projectName}`.replace(/[\W_]+/g, "-"))
      .replace(/\{\{ ?\.ContainerName ?\}\}/g, () => keys.container_name ?? `${projectName}-${name}-1`)
      .replace(/\{\{ ?index \.Labels "com\.docker\.compose\.service" ?\}\}/g, () => name);
    return rule && value && !value.includes("{{") ? { ...rule, value } : undefined;
  }

  private readsV1(labels: Settings): boolean {
    return this.around.proxy ? this.configuration.isV1 === true : labels.find(V2_LABEL) === undefined;
  }

  private whyIgnored(service: ComposeService, labels: Settings): string | undefined {
    const { options } = this;
    if (options === undefined) return "the proxy reads no labels; add --providers.docker to its command";
    if (!labels.flag("enable") && options.flag("exposedbydefault") === false)
      return "exposedByDefault is false; add the label traefik.enable=true";
    const constraints = options.get("constraints");
    return !constraints?.value || this.meets(service, constraints)
      ? undefined
      : "the service does not meet the proxy's constraints";
  }

  private meets(service: ComposeService, constraints: Setting): boolean {
    const { labelsOf, projectName } = this.around;
    return evaluate<boolean>(constraints, {
      call(name, [key = "", value]) {
        if (name !== "label")
          throw new Refusal(constraints, "only Label(`NAME`, `VALUE`) can be read; write it with that");
        return (
          value ===
          (key === "com.docker.compose.project"
            ? projectName
            : labelsOf(service).get(key.toLowerCase())?.value)
        );
      },
      not: (value) => !value,
      and: (one, other) => one && other,
      or: (one, other) => one || other,
    });
  }
}
