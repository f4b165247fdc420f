/** Mounts of paths of this computer, and the basic rules about them. */
import * as fs from "node:fs";
import { attempt } from "../../contracts/attempt";
import type { MountTraits } from "../../contracts/task-spec";
import type { VolumeUploadProps } from "../../task/volumes/uploads/volume-upload";
import type { Level, Topic } from "../reading/findings";
import { ComposeMount } from "./compose-service-options";
import type { ComposeService } from "./service";

/** A mount of a path, and its surroundings. */
export interface Bind {
  /** Absolute. */
  readonly source: string;
  readonly target: string;
  readonly isReadOnly: boolean;
  /** Whether the source belongs to the application, and not to the computer. */
  readonly isOwn: boolean;
  /** The folder from which the service's image is built. */
  readonly context?: string;
}

/** Such a mount in its application. */
export interface ServiceBind extends Bind {
  readonly service: ComposeService;
  /** The user's choice. */
  readonly given?: ComposeMount;
  /** The source as messages name it. */
  readonly name: string;
  /** Its place in the volume, if it is kept there. */
  readonly folder: string;
}

/** Files of this computer that a deploy sends to the volume. All mounts of one source have the same object. */
export interface PlannedUpload extends Pick<VolumeUploadProps, "secrets"> {
  readonly source: string;
  readonly name: string;
  readonly isWritable: boolean;
  /** Whether a path, relative to the source, is left out. */
  readonly isExcluded: (path: string) => boolean;
  /** Its files, without folders; sizes are in bytes. */
  readonly files: readonly { readonly path: string; readonly size: number }[];
}

/** The decision about a mount, with the message for the user. */
export interface MountDecision {
  readonly kind: ComposeMount;
  readonly level: Level;
  /** Empty if there is nothing to report. */
  readonly text: string;
  readonly topic?: Topic;
  readonly traits?: MountTraits;
  readonly upload?: PlannedUpload;
  /** The size of an upload that lacks the user's consent. */
  readonly unconfirmedMiB?: number;
}

/** `nginx.conf` and `Caddyfile`, but not `conf.d`, `example.com` or `.n8n`. */
function looksLikeFile({ source, target }: Bind): boolean {
  return [source, target].every((path) =>
    /[^/.]\.(?!(?:d|data|com|org|net)$)[a-z]\w{0,9}$|\/[A-Z]\w+file$/.test(path),
  );
}

/** Names that no folder has. */
const FILE_NAME =
  /\/\.(?:env(?:\.\w+)?|htaccess|htpasswd|npmrc)$|\/Caddyfile$|[^/]\.(?:conf|cnf|ini|json|toml|ya?ml|xml|pem|sql)$/;

/** Whether a missing source should be a file. With a usual name of a file, the target alone shows that. */
export function isMeantAsFile(bind: Bind): boolean {
  return looksLikeFile(bind) || FILE_NAME.test(bind.target);
}

/** A folder that cannot be read was probably written by a container. */
export function hasFiles(folder: string): boolean {
  const names = attempt(() => fs.readdirSync(folder));
  return names?.some((name) => !/^\.(?:gitkeep|keep|gitignore|DS_Store)$/.test(name)) ?? true;
}

/** A decision that refuses a mount. */
export function mountRefusal(text: string, topic: Topic = "mount"): MountDecision {
  return { kind: ComposeMount.NONE, level: "refused", text, topic };
}
