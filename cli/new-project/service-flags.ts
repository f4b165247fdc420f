/** The flags of `compose` and `new` that set options of services, so that a refused file can run without an edit. */
import type { Command } from "commander";
import type { Remedy } from "../../lib/compose/remedies";
import { parser, repeated } from "../command-line/parsers";
import { shellWord } from "../../lib/contracts/shell-word";

/** The flags as they were parsed. */
export type ServiceFlags = { readonly [Kind in Remedy["kind"]]?: readonly Remedy[] };

const FORMS = {
  service: /^([^:]+)$/,
  "service:path": /^([^:]+):(\/.*?)\/?$/,
  "service:key": /^([^:]+):([\w.-]+)$/,
};

const FLAGS: Readonly<
  Record<Remedy["kind"], readonly [flag: string, form: keyof typeof FORMS, help: string]>
> = {
  skip: ["--skip", "service", "leave out this service"],
  skipMount: ["--skip-mount", "service:path", "leave out its mount at this path in the container"],
  skipKey: ["--skip-key", "service:key", "leave out one of its keys, such as privileged"],
  skipRoutes: ["--skip-routes", "service", "leave out its routes for Traefik or nginx-proxy"],
  upload: ["--upload", "service:path", "upload its mount at this path, even a large one or one of the host"],
};

const KINDS = Object.keys(FLAGS) as Remedy["kind"][];

export function addServiceFlags(command: Command): void {
  for (const kind of KINDS) {
    const [flag, form, help] = FLAGS[kind];
    const read = parser(form.toUpperCase(), (text): Remedy | undefined => {
      const [, service, part] = FORMS[form].exec(text) ?? [];
      return service === undefined ? undefined : { kind, service, part };
    });
    command.option(`${flag} <${form}>`, `${help}; may be repeated`, repeated(read));
  }
}

export function remediesIn(flags: ServiceFlags): Remedy[] {
  return KINDS.flatMap((kind) => flags[kind] ?? []);
}

/** A remedy as the user would type it. */
export function flagFor({ kind, service, part }: Remedy): string {
  return `${FLAGS[kind][0]} ${shellWord(part === undefined ? service : `${service}:${part}`)}`;
}

/** The advice below refusals. */
export function remedyLines(remedies: readonly (readonly Remedy[])[]): string[] {
  if (remedies.length === 0) return [];
  return [
    "If the application works without what is refused, add one option of each line to this command:",
    ...remedies.map((choices) => `  ${choices.map(flagFor).join("  or  ")}`),
  ];
}

/** The options of one service, with the names of the members of `ComposeMount`. */
export interface ServiceChoices {
  readonly skip: boolean;
  readonly skipRoutes: boolean;
  readonly ignoreKeys: string[];
  readonly mounts: ReadonlyMap<string, "NONE" | "UPLOAD">;
}

export function choicesFor(service: string, remedies: readonly Remedy[]): ServiceChoices {
  const parts = (kind: Remedy["kind"]) =>
    remedies.filter((one) => one.service === service && one.kind === kind).map(({ part = "" }) => part);
  return {
    skip: parts("skip").length > 0,
    skipRoutes: parts("skipRoutes").length > 0,
    ignoreKeys: [...new Set(parts("skipKey"))],
    mounts: new Map<string, "NONE" | "UPLOAD">([
      ...parts("upload").map((path) => [path, "UPLOAD"] as const),
      ...parts("skipMount").map((path) => [path, "NONE"] as const),
    ]),
  };
}
