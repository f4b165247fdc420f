/** The library describes some resources for the commands, in their comment `//`. Terraform ignores comments, so no plan depends on them. */

/** Key of the `ResourceMetadata` in that comment. */
export const METADATA_KEY = "mesos_resource";

/** The purpose of a resource. It must never contain a secret. */
export interface ResourceMetadata {
  /** It checks these private keys. A path may contain Terraform expressions. Every cluster has such a resource. */
  readonly keyFiles?: readonly string[];
  /** It uploads files into a volume. This folder has the manifest and the program, and is relative to the stack's folder. */
  readonly uploadFolder?: string;
  /** It builds an image from a folder. */
  readonly image?: BuiltImage;
  /** It uploads the amendments to a master. Only those that name other tasks are listed. */
  readonly amendments?: readonly RelatedTasks[];
  /** It declares the aliases of all applications on the masters. */
  readonly declaresAliases?: true;
  /** It records the format of this cluster. `oldest` names the `terraform_data` whose trigger shows whether the cluster is new. */
  readonly formatOf?: { readonly cluster: string; readonly oldest: string };
}

/** An image from a folder. */
export interface BuiltImage {
  /** Its word in the variable `IMAGES` of the script `try-builds`. */
  readonly build?: string;
  /** Names of the services and jobs that run it. */
  readonly tasks: readonly string[];
}

/** A service or job, and the others that it restarts or shares a volume with. */
export interface RelatedTasks {
  readonly task: string;
  readonly related: readonly string[];
}
