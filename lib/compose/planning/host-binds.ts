/** Tells the paths of a host that a folder of the volume can replace from those whose content only that host has. */
import { homedir } from "node:os";
import { dirname } from "node:path";
import { type Bind, isMeantAsFile, mountRefusal, type MountDecision } from "./bind-mounts";
import { ComposeMount } from "./compose-service-options";
import { isWithin, statsOf } from "../../private/file-kind";

/** The folders of a host's system. */
const SYSTEM =
  /^\/(?:(?:dev|proc|sys|run|boot|lib|lib64|usr(?!\/local\/(?!s?bin|lib|share|etc))|bin|sbin|etc|tmp\/\.X11-unix|var\/run|var\/lib\/docker)(?:\/|$)|(?:var|var\/log|var\/lib|home|root)?$)/;

const CLOCK = /^\/(?:etc\/(?:localtime|timezone)$|usr\/share\/zoneinfo)/;

/** Applications make folders of their own here, like `/etc/pihole`. */
const OF_APPLICATIONS = /^\/(?:etc|usr\/(?:share|local\/(?:etc|share)))\/([^/]+)/;

/** The system's own entries in those folders. */
const OF_SYSTEM =
  /^(?:passwd|group|g?shadow|sudoers.*|hosts|hostname|machine-id|os-release|[fm]s?tab|ssl|pki|ca-certificates|ssh|systemd|docker|cni|kubernetes|fonts|X11)$/;

/** For these paths, a volume would be the wrong replacement. */
const FIXES: readonly (readonly [RegExp, string])[] = [
  [/^\/dev\/shm$/, "remove the mount, and set shm_size, such as 2g"],
  [/^\/dev\/u?random$/, "remove the mount, as every task has this device"],
  [/^\/dev\/null$/, "to hide a file, mount an empty one with :ro"],
  [
    /^\/etc\/(?:ssl\/certs|pki|ca-certificates)(?:\/|$)/,
    "remove the mount to use the image's certificates, or copy yours beside the Compose file",
  ],
];

/** The decision about a path of the host's system, and none about other paths. */
export function evaluateSystemPath(bind: Bind): MountDecision | undefined {
  const [, name] = OF_APPLICATIONS.exec(bind.source) ?? [];
  const isOfSystem = name === undefined ? SYSTEM.test(bind.source) : OF_SYSTEM.test(name);
  const [, fix = "use a named volume, or a path beside the Compose file"] =
    FIXES.find(([paths]) => paths.test(bind.source)) ?? [];
  const text = `belongs to the host, of which a task gets nothing; ${fix}`;
  return evaluateSpecialPath(bind) ?? (isOfSystem ? mountRefusal(text) : undefined);
}

/**
 * Whether a path of the host would be useless if it started empty: a file, or a folder that the application only reads.
 *
 * @param written the host's paths that the application keeps. Beside one of them, an empty folder is a part of its layout.
 */
export function needsContent(bind: Bind, written: readonly string[]): boolean {
  const { source, isReadOnly } = bind;
  if (written.some((path) => path !== source && isWithin(source, path))) return false;
  if (statsOf(source)?.isFile() ?? isMeantAsFile(bind)) return true;
  const parent = dirname(source);
  const isCommon = parent === homedir() || dirname(parent) === "/";
  return isReadOnly && !written.some((path) => isWithin(path, isCommon ? source : parent));
}

/** The decision about the host's clock or Docker's socket, and none about other paths. */
function evaluateSpecialPath({ source, target }: Bind): MountDecision | undefined {
  if (CLOCK.test(source))
    return {
      kind: ComposeMount.NONE,
      level: "no effect",
      text: "is left out; for a time zone, set the variable TZ",
    };
  if (/(?:docker|podman|containerd)\.sock$/.test(source) || /docker\.sock$/.test(target))
    return mountRefusal(
      `is Docker's socket, and no Docker runs here; skip this service, or if it works without, give it mounts: { ${JSON.stringify(target)}: ComposeMount.NONE }. ` +
        "For a proxy other than the images of Traefik and nginx-proxy, use the property routes",
    );
  return undefined;
}
