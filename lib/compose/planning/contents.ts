/** The `secrets` and `configs` of a service, which become files. */
import { posix } from "node:path";
import { exists } from "../../contracts/existence";
import type { TaskFileOptions } from "../../task/properties/task-file";
import { NO_FILE, readBytes } from "../reading/budget";
import { Unreadable } from "../reading/findings";
import type { Content, Grant } from "../reading/model";
import type { ReadProject } from "../reading/project";
import { find, own, plain } from "../reading/tree";
import { withWindowsCause } from "../reading/windows-paths";
import type { ServiceSecrets } from "./secrets";
import type { ComposeService } from "./service";

/** The content of a file in a task: a secret, a plain text, or a path on this computer. */
export type PlannedContent =
  { readonly secret: Buffer } | { readonly text: string } | { readonly source: string };

/** A secret or a config, as a file in a task. */
export interface PlannedFile {
  readonly path: string;
  readonly content: PlannedContent;
  readonly options: TaskFileOptions;
}

/** The default for all but configs from files, which keep their modes. */
const MODE = 0o444;

/** Compose mounts a file as it is, and applies these only to a content that it writes itself. */
const OPTIONS = ["uid", "gid", "mode"] as const;

/** The files for the secrets and configs of a service. Those that the user replaces are left out. */
export function grantedFiles(
  service: ComposeService,
  secrets: ServiceSecrets,
  project: ReadProject,
): PlannedFile[] {
  return (["secrets", "configs"] as const).flatMap((kind) =>
    (service.keys[kind] ?? []).flatMap((grant, index) => {
      const path = posix.resolve(kind === "secrets" ? "/run/secrets" : "/", grant.target || grant.source);
      if (own(service.options.files, path) !== undefined) return [];
      const content = service.attempt([kind, index], () => contentOf(kind, grant.source, secrets, project));
      if (content === undefined) return [];
      const isFile = ["content", "environment"].every((key) => !find(project.tree, kind, grant.source, key));
      const ignored = isFile ? OPTIONS.filter((key) => grant[key] !== undefined) : [];
      for (const key of ignored)
        service.report(
          "no effect",
          [kind, index, key],
          "Compose ignores it for a file too; for another mode or owner, give the service the property files",
        );
      const options = optionsOf({ ...(!("source" in content) && { mode: MODE }), ...(!isFile && grant) });
      return [{ path, content, options }];
    }),
  );
}

function contentOf(
  kind: "secrets" | "configs",
  name: string,
  secrets: ServiceSecrets,
  project: ReadProject,
): PlannedContent | undefined {
  const declared = find(project.tree, kind, name);
  if (declared === undefined)
    throw new Unreadable(
      `the file does not declare ${JSON.stringify(name)}; add it under ${kind}: at the top`,
    );
  const { file, environment } = plain(declared) as Content;
  const inline = find(declared, "content");
  if (inline !== undefined)
    return secrets.isSecret(inline)
      ? { secret: Buffer.from(String(inline.value)) }
      : { text: String(inline.value) };
  if (environment !== undefined) {
    const value = find(declared, "value")?.value;
    if (typeof value !== "string")
      throw new Unreadable(`needs the variable ${environment}; set it in .env`, declared.at);
    return { secret: Buffer.from(value) };
  }
  // An external one is refused where it is declared.
  if (file === undefined && find(declared, "external")?.value) return undefined;
  if (file === undefined) throw new Unreadable("has no content; give it file or environment", declared.at);
  if (file === NO_FILE) return { text: "" };
  if (!exists(file)) {
    const text = `there is no file ${JSON.stringify(file)}; create it`;
    throw new Unreadable(withWindowsCause(text, [kind, name], declared), declared.at);
  }
  return kind === "configs" ? { source: file } : { secret: readBytes(file) };
}

function optionsOf({ uid, gid, mode }: Partial<Grant>): TaskFileOptions {
  return {
    owner: uid === undefined && gid === undefined ? undefined : `${uid ?? 0}:${gid ?? 0}`,
    mode: mode?.toString(8).padStart(4, "0"),
  };
}
