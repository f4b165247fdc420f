/** The library describes some resources for the commands, in their comment `//`. Terraform ignores comments, so no plan depends on them. */
import type { Amendment } from "./amendment-format";
import type { ImageBuild } from "./image-build";

/** Key of the `ResourceMetadata` in that comment. */
export const METADATA_KEY = "mesos_resource";

/** The purpose of a resource. It must never contain a secret. */
export interface ResourceMetadata {
  /** It installs this service or job. */
  readonly installs?: InstalledTask;
  /** It runs the job of this name during a deploy. */
  readonly runs?: string;
  /** It installs the job that backs up the volume in this folder. */
  readonly backsUp?: string;
  /** It checks whether the backup of this name can work. */
  readonly checks?: string;
  /** It repeats the uploads in these folders, if a failure has undone them. */
  readonly repeatsUploads?: readonly string[];
  /** It ends the update of an application. */
  readonly endsUpdate?: true;
  /** It only checks or records other changes, so a summary leaves it out, and a partial deploy takes it along. */
  readonly isGuard?: true;
  /** It records the table of exposure. These are the keys for its cluster's `ways` and then `sharedWays`, or empty for a closed way. */
  readonly exposes?: readonly string[];
  /** It checks its cluster's record of data, and gives it to the masters. */
  readonly keepsManifest?: true;
  /** It refuses a plan that removes subnets with agents, so `renew` leaves it out. */
  readonly keepsSubnets?: true;
  /** Its destroy contacts machines. With `forget`, no resource has this. */
  readonly removes?: Removal;
  /** It gives the masters of this cluster a copy of its secret. */
  readonly keepsSecretOf?: string;
  /** It checks these private keys. A path may contain Terraform expressions. Every cluster has such a resource. */
  readonly keyFiles?: readonly string[];
  /** It uploads files into a volume. This folder has the manifest and the program, and is relative to the stack's folder. */
  readonly uploadFolder?: string;
  /** It refuses every plan, because `artifactFolder` is missing or damaged. */
  readonly lacksArtifacts?: true;
  /** It opens a published port on a load balancer. */
  readonly isPublishedPort?: true;
  /** It builds an image from a folder. */
  readonly image?: BuiltImage;
  /** It uploads these amendments to a master. */
  readonly amendments?: readonly AmendmentEntry[];
  /** It declares the aliases of all applications on the masters. */
  readonly declaresAliases?: true;
  /** It records which variables the Compose application with these tasks has. */
  readonly variablesOf?: readonly string[];
  /** It records the format of this cluster. `oldest` names the `terraform_data` whose trigger shows whether the cluster is new. */
  readonly formatOf?: { readonly cluster: string; readonly oldest: string };
}

/** A service or a job. */
export interface InstalledTask {
  readonly name: string;
  readonly isJob: boolean;
  /** Its `TaskSpec` as JSON, with the marks of `spec-record.ts` for Terraform values. Unlike the trigger, it hides no text. */
  readonly spec: string;
  readonly amendment: Amendment;
  /** Of a service, unless only Terraform knows it. */
  readonly startTimeoutSec?: number;
  /** Whether it is updated together with the rest of its application. */
  readonly isOfWholeUpdate?: boolean;
}

/** The things that destroying a resource removes from machines. */
export type Removal =
  | { readonly kind: "launcher" }
  | { readonly kind: "tasks"; readonly stack: string; readonly elsewhere: readonly TaskElsewhere[] }
  /** It skips the hosts in `gone`, and keeps the volumes in `kept`. */
  | { readonly kind: "host"; readonly gone: readonly string[] }
  | { readonly kind: "volume"; readonly gone: readonly string[]; readonly kept: readonly string[] };

/** A service or a job that only another stack of the program declares. */
export interface TaskElsewhere {
  readonly name: string;
  readonly isJob: boolean;
  readonly stack: string;
}

/** An image from a folder. */
export interface BuiltImage {
  readonly build?: ImageBuild;
  /** Names of the services and jobs that run it. */
  readonly tasks: readonly string[];
}

/** The amendment of a service or job. */
export interface AmendmentEntry {
  readonly task: string;
  /** The others that it restarts or shares a volume with. */
  readonly related: readonly string[];
  /** Its line in `AMENDMENTS_FILE`, with the line break. */
  readonly line: string;
}
