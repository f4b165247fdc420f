/** Finds out which paths of a container its web server hands out as files. It knows the usual servers, and reads their settings. */
import { readdirSync, readFileSync } from "node:fs";
import { basename, join, posix } from "node:path";
import { attempt } from "../contracts/attempt";
import { isWithin, statsOf } from "./file-kind";

/** A file or a folder of this computer, and its path in a container. */
export interface Placement {
  readonly source: string;
  readonly target: string;
}

/** The facts about a container that show what it serves. */
export interface Container extends ContainerSettings {
  /** The name of its image, or of that one's base image. */
  readonly image: string;
  /** The files in question. */
  readonly placements: readonly Placement[];
}

/** Those facts that a service may add to its image. */
export interface ContainerSettings {
  /** Files that count only for the server's settings. */
  readonly others?: readonly Placement[];
  /** Settings that are in no such file, like its Dockerfile. */
  readonly texts?: readonly string[];
  /** Its whole command line. */
  readonly command?: string;
  readonly workdir?: string;
}

/** The folder that the images of PHP and of most applications in PHP serve. */
const PHP_ROOT = "/var/www/html";

/** With those of nginx, httpd and Caddy. All serve hidden files too. */
const DEFAULT_ROOTS = [PHP_ROOT, "/usr/share/nginx/html", "/usr/local/apache2/htdocs", "/usr/share/caddy"];

const SETTINGS_FOLDERS = [
  ...["nginx", "caddy", "frankenphp", "apache2", "httpd", "lighttpd"].map((name) => `/etc/${name}`),
  ...["/usr/local/apache2", "/usr/local/openresty/nginx", "/opt/bitnami/nginx"].map((home) => `${home}/conf`),
];

/** A root in the settings of nginx, Caddy, Apache or lighttpd, or in a variable like `APACHE_DOCUMENT_ROOT`. */
const ROOT =
  /(?:(?:^|[{;])\s*(?:root(?:[ \t]+\*)?|alias)(?!=)|(?:document[_-]?|web)root)[ \t=]+["']?(\/[^\s"';$]*)(?=[\s"';]|$)/gim;

/** The text from a block of nginx for one path up to its `root`, which serves only that path below it. */
const ROOT_OF_PATH = /^location\s+(?:=|\^~)?\s*(\/[^\s{]*)\s*\{[^{}]*\broot\s+[^\s;]*$/;

/** Comments, and the block of nginx for the challenges of a certificate authority, whose root serves nothing else. */
const IDLE_SETTINGS = /^[ \t]*#.*|\blocation\b[^{\n]*acme-challenge[^}]*\}/gm;

/** The commands that serve their working directory, or the folder in an option. With a script as its router, PHP does not. */
const FILE_SERVER = /\b(?:http\.server|http-server|file-server|php -S(?!.*\.php\b)|httpd -f)(?=\s|$)(.*)/;
const FOLDER_OPTION = /(?:^ |\s(?:-[dth]|--root|--directory)[ =])(?![-\d])([\w./-]+)(?=\s|$)/;
/** The options of `http-server`, which may come before its folder. */
const OTHER_OPTIONS = / (?:-[pa]|--port) \S+| -\S+/g;

const WEB_SERVER = /nginx|apache|httpd|caddy|openresty/;
const STOCK_APACHE = /^(?:docker\.io\/)?(?:library\/)?php:.*apache/;
const NO_WEB_SERVER = /fpm|\b(?:cli|composer|node|python|ruby)\b/;

/** The folders in which frameworks have all that is public. */
const PUBLIC = [
  "public",
  ...["web", "webroot", "docroot", "pub", "public_html"].map((one) => `${one}/index.php`),
];

/** A rule of nginx or Apache that denies `.env`, or all hidden files. */
const DENIAL =
  /^\s*(?:location|<Files|<Location|RedirectMatch|RewriteRule)[^\n]*(?:\\\.(?:\(\?!|\.\*|["'\s>{])|\.\(?[\w|]*\benv\b)(?:[^}<]*?\b(?:deny|denied|return 40\d)\b|(?<=RedirectMatch 40.*)|.*\[.*\bF\b)/im;

const LARGEST_TEXT_BYTES = 2 ** 18;

/** A container with a service's settings over its own. */
export function withSettings(container: Container, settings: ContainerSettings): Container {
  const { others = [], texts = [], command = container.command, workdir = container.workdir } = settings;
  return {
    ...container,
    others: [...(container.others ?? []), ...others],
    texts: [...(container.texts ?? []), ...texts],
    command,
    workdir,
  };
}

/** The working directory of an image with a web server. For others it is the root folder, as far as we know. */
export function workdirOf(image: string): string {
  if (/php.*(?:apache|fpm)|wordpress/.test(image)) return PHP_ROOT;
  return image.includes("httpd") ? "/usr/local/apache2" : image.includes("caddy") ? "/srv" : "/";
}

/** The folders that a container serves. */
export class WebFolders {
  private readonly settings: string;
  private readonly roots: readonly string[];

  constructor(private readonly container: Container) {
    const { image, texts = [], command = "", workdir = workdirOf(image) } = container;
    const files = SETTINGS_FOLDERS.flatMap((folder) => this.sourcesOf(folder)).flatMap(filesIn);
    this.settings = [...texts, ...files.map(textOf)].join("\n").replace(IDLE_SETTINGS, "");
    const named = [...rootsIn(this.settings), ...rootsOfCommand(command, workdir)]
      .map(({ root, part }) => ({ root: posix.resolve(workdir, root), part }))
      .filter(({ root }) => root !== "/");
    const isServer = WEB_SERVER.test(image) || !NO_WEB_SERVER.test(image);
    const isReplaced = (root: string) =>
      named.some((one) => one.root !== root && isWithin(one.root, root)) ||
      (root === PHP_ROOT && this.hasPublicFolder(root));
    this.roots = [
      ...named.map(({ root, part = "." }) => posix.resolve(root, `./${part}`)),
      ...DEFAULT_ROOTS.filter((root) => isServer && !isReplaced(root)),
    ];
  }

  /** The paths of this computer that are at or below its roots. */
  public get sources(): string[] {
    return this.roots.flatMap((root) => this.sourcesOf(root));
  }

  /** The path in the container at which a file of this computer is served, if there is any. */
  public servedPath(file: string): string | undefined {
    return this.container.placements
      .flatMap(({ source, target }) =>
        isWithin(file, source) ? posix.join(target, file.slice(source.length)) : [],
      )
      .find((path) => this.roots.some((root) => isWithin(path, root)) && !this.isGuarded(path));
  }

  /** Whether the container's own code seems to read the `.env` at this path. Among the servers above, only PHP has any code. */
  public reads(path: string): boolean {
    const { image } = this.container;
    if (basename(path) !== ".env" || (WEB_SERVER.test(image) && !/php|wordpress|drupal|joomla/.test(image)))
      return false;
    return this.sourcesOf(posix.dirname(path)).some((folder) =>
      (attempt(() => readdirSync(folder)) ?? [])
        .filter((name) => /^composer\.json$|\.php$/.test(name))
        .some((name) => /dotenv|laravel|["'/]\.env["']/i.test(textOf(join(folder, name)))),
    );
  }

  /** A rule of the server counts only for a file that cannot be left out. It is easily overridden by another. */
  private isGuarded(path: string): boolean {
    if (!this.reads(path)) return false;
    const isApache = !this.container.image.includes("nginx");
    const rules = isApache ? this.sourcesOf(`${posix.dirname(path)}/.htaccess`).map(textOf) : [];
    return [this.settings, ...rules].some((text) => DENIAL.test(text));
  }

  /**
   * Frameworks such as Laravel need their public folder as the root, so an image that we do not know is likely to have it. PHP's own image
   * serves everything, unless its settings or a `.htaccess` name that folder.
   */
  private hasPublicFolder(root: string): boolean {
    const has = (name: string) => this.sourcesOf(`${root}/${name}`).some((one) => statsOf(one) !== undefined);
    const rules = [this.settings, ...this.sourcesOf(`${root}/.htaccess`).map(textOf)];
    const mayBeRoot = (path: string): boolean =>
      !STOCK_APACHE.test(this.container.image) ||
      rules.some((text) => text.split(/\W+/).includes(path.split("/")[0] ?? ""));
    return PUBLIC.some((path) => has(path) && mayBeRoot(path)) && !["index.php", "index.html"].some(has);
  }

  /** The paths of this computer that are at or below a path of the container. */
  private sourcesOf(path: string): string[] {
    const { placements, others = [] } = this.container;
    return [...placements, ...others].flatMap(({ source, target }) => {
      if (isWithin(path, target)) return join(source, posix.relative(target, path));
      return isWithin(target, path) ? source : [];
    });
  }
}

/** A folder that a server is told to serve. */
interface Root {
  readonly root: string;
  /** The path in it, if the server hands out nothing else. */
  readonly part?: string;
}

function rootsIn(settings: string): Root[] {
  return [...settings.matchAll(ROOT)].map(({ 0: text, 1: root = "", index }) => {
    const block = settings.slice(Math.max(0, settings.lastIndexOf("location", index)), index + text.length);
    return { root, part: ROOT_OF_PATH.exec(block)?.[1] };
  });
}

/** It follows `cd`, and skips the command that installs the server. */
function rootsOfCommand(command: string, workdir: string): Root[] {
  let folder = workdir;
  return command.split(/&&|;/).flatMap((part) => {
    folder = posix.resolve(folder, /\bcd ([\w./-]+)\s*$/.exec(part)?.[1] ?? ".");
    const [call, options = ""] = FILE_SERVER.exec(part) ?? [];
    if (call === undefined || /\b(?:npm|yarn|pnpm) .*\b(?:i|install|add) /.test(part)) return [];
    const words = call.startsWith("http-server") ? options.replace(OTHER_OPTIONS, "") : options;
    return { root: posix.resolve(folder, FOLDER_OPTION.exec(words)?.[1] ?? ".") };
  });
}

function filesIn(path: string): string[] {
  const names = attempt(() => readdirSync(path, { recursive: true, encoding: "utf8" }));
  return names?.map((name) => join(path, name)) ?? [path];
}

function textOf(file: string): string {
  const stats = statsOf(file);
  return (
    (stats?.isFile() && stats.size <= LARGEST_TEXT_BYTES && attempt(() => readFileSync(file, "utf8"))) || ""
  );
}
