import { posix } from "node:path";
import type { ContainerSettings } from "../../private/web-folders";
import type { Project } from "../reading/model";
import { own } from "../reading/tree";
import type { ComposeService } from "./service";

/** The keys and options of a service that may tell a web server what to serve. */
export function webSettingsOf({ keys, options }: ComposeService, project: Project): ContainerSettings {
  const configs = (keys.configs ?? []).map(({ source, target = source }) => ({
    ...own(project.configs, source),
    target: posix.resolve("/", target),
  }));
  const binds = (keys.volumes ?? []).filter(({ type }) => type === "bind");
  const words = [...(options.command ?? keys.entrypoint ?? []), ...(options.args ?? keys.command ?? [])];
  return {
    others: [...binds, ...configs.map(({ file, target }) => ({ source: file, target }))].flatMap(
      ({ source, target }) => (source === undefined ? [] : { source, target }),
    ),
    texts: [
      ...configs.map(({ content = "" }) => content),
      ...Object.entries(keys.environment ?? {}).map(([name, value]) => `${name}=${value ?? ""}`),
    ],
    command: words.join(" ") || undefined,
    workdir: keys.working_dir,
  };
}
