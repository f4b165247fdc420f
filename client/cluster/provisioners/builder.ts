/** Builds images with Docker, podman or buildah. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import * as path from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { FOLDER_REGISTRY, type ImageBuild } from "../../../lib/contracts/image-build";
import { textOf } from "../../ssh-keys/read-key";
import { findProgram } from "../../terminal/find-program";
import { BuildSecrets } from "./build-secrets";
import { routine } from "./report";

/** Variables that would steer the builder itself. */
const STEERING =
  /^(?:PATH|HOME|USER|LOGNAME|TMPDIR|SSH_AUTH_SOCK|GODEBUG|AWS_PROFILE|(?:HTTPS?|ALL|NO)_PROXY|(?:https?|all|no)_proxy|DOCKER_(?:HOST|CONTEXT|CONFIG|API_VERSION|BUILDKIT|CERT_PATH|TLS.*)|(?:XDG|LD|DYLD|SSL_CERT|BUILDKIT|BUILDX|BUILDAH|CONTAINERS)_.*|CONTAINER_(?:HOST|CONNECTION)|STORAGE_(?:DRIVER|OPTS)|REGISTRY_AUTH_FILE|SOURCE_DATE_EPOCH)$/;

/** A shell starts the builder, and does not pass these on. */
const OF_SHELL =
  /[.-]|^(?:BASH.*|(?:OLD)?PWD|SHLVL|SHELLOPTS|_|E?UID|PPID|GROUPS|RANDOM|SECONDS|LINENO|IFS|OPT(?:IND|ERR)|PS\d)$/;

/** More options of `build`. Without --layers, each change would be a new layer with everything. OCI's format has no SHELL. */
const BUILD_OPTIONS: Partial<Record<string, string[]>> = {
  buildah: ["--layers", "--format", "docker"],
  podman: ["--format", "docker"],
};

export class Builder {
  /** The name of its program, without a folder. */
  public readonly kind: string;

  private constructor(private readonly program: string) {
    this.kind = path.basename(program);
  }

  /** The one in CDKTF_MESOS_BUILDER, or else the first that works: docker may be there without its engine. */
  public static choose(): Builder {
    const named = process.env.CDKTF_MESOS_BUILDER;
    const problems: string[] = [];
    for (const program of named ? [named] : ["docker", "podman", "buildah"]) {
      const { error, status, stderr } = spawnSync(program, ["info"], {
        encoding: "utf8",
        stdio: ["ignore", "ignore", "pipe"],
      });
      if (status === 0) return new Builder(program);
      problems.push(`  ${program} ${error ? "is not installed" : `does not work: ${stderr.split("\n")[0]}`}`);
    }
    const problem =
      "building an image needs Docker, podman or buildah on this computer; install or start one, and deploy again:";
    throw new Error([problem, ...problems].join("\n"));
  }

  /**
   * Builds an image for the agents, also on a computer with another processor, and does some work with it. Then it removes the tag, so that
   * versions do not pile up. The tag `built` keeps the layers for the next build.
   *
   * @param files folder with the context, the Dockerfile, more arguments and the secrets
   */
  public async build(
    image: string,
    files: string,
    work?: () => Promise<void>,
    variables: NodeJS.ProcessEnv = {},
  ): Promise<void> {
    const { args, env } = this.argumentsIn(files);
    const secrets = new BuildSecrets(files);
    const tags = ["--tag", image, "--tag", image.replace(/[^:]*$/, "built")];
    const options = ["--platform", "linux/amd64", ...tags, "--file", `${files}/Dockerfile`, ...args];
    options.push(...secrets.args, ...(BUILD_OPTIONS[this.kind] ?? []));
    routine(`${path.basename(image)}: building with ${this.kind}`, `building with ${this.kind}`);
    secrets.removeCopies();
    const isBuilt = await this.run(
      ["build", ...options, `${files}/context`],
      { ...variables, ...env, ...secrets.env },
      secrets,
    );
    secrets.removeCopies();
    if (!isBuilt)
      throw new Error(`${path.basename(image)}: ${secrets.problem ?? "the build has failed, see above"}`);
    try {
      await work?.();
    } finally {
      spawnSync(this.program, ["rmi", image], { stdio: "ignore" });
    }
  }

  /** Only finds out whether an image can be built. The image's own resource may be using the real tag. */
  public try({ name, tag, files }: ImageBuild): Promise<void> {
    return this.build(`${FOLDER_REGISTRY}/${name}:${tag}-trial`, files);
  }

  /** Unpacks an image into a folder, in which manifest.json names its configuration and its layers. */
  public async save(image: string, folder: string): Promise<void> {
    const args = {
      buildah: ["push", "--quiet", image, "docker-archive:/dev/stdout"],
      podman: ["save", "--quiet", "--format", "docker-archive", image],
    }[this.kind] ?? ["save", image];
    if (
      !(await runPipeline('"$@" | { tar -xf - -C "$0" && cat >/dev/null; }', folder, this.program, ...args))
    )
      throw new Error(`${path.basename(image)}: ${this.kind} could not save the image, see above`);
  }

  /** Runs it with its output as progress, and returns whether it has succeeded. */
  public run(args: readonly string[], env: NodeJS.ProcessEnv, secrets?: BuildSecrets): Promise<boolean> {
    // Node's own pipes are sockets, which /dev/stdout cannot open.
    const child = spawn("bash", ["-c", 'set -o pipefail; "$0" "$@" 2>&1 | cat', this.program, ...args], {
      env: { ...process.env, ...env },
      stdio: ["ignore", "pipe", 2],
    });
    createInterface({ input: child.stdout as Readable }).on("line", (line) =>
      routine(secrets?.hide(line) ?? line),
    );
    return succeeds(child);
  }

  /** Empty if it fails. */
  public outputOf(...args: string[]): string {
    const { status, stdout } = spawnSync(this.program, args, { encoding: "utf8" });
    return status === 0 ? stdout.trim() : "";
  }

  /** Every user of this computer can read the arguments of a process, so build arguments go into the environment if that works. */
  private argumentsIn(files: string): { args: string[]; env: Record<string, string> } {
    const given = fs.readFileSync(`${files}/arguments`, "utf8").split("\0").slice(0, -1);
    const isPrivate = given.some((one) => one.startsWith("--build-arg=")) && this.readsEnvironment();
    const env: Record<string, string> = {};
    const args = given.map((one) => {
      if (one === "--pull" && this.kind !== "docker") return "--pull-always";
      const [, name = "", value] = /^--build-arg=([^=]+)=(.+)$/s.exec(one) ?? [];
      if (!isPrivate || value === undefined || STEERING.test(name) || OF_SHELL.test(name)) return one;
      env[name] = value;
      return `--build-arg=${name}`;
    });
    return { args, env };
  }

  /** A program of Windows does not get our environment, nor one that a script starts by sudo. podman reads it since 3.1. */
  private readsEnvironment(): boolean {
    const script = textOf(this.program.includes("/") ? this.program : findProgram(this.program));
    if (this.program.endsWith(".exe") || /\b(?:sudo|doas|ssh|flatpak-spawn)\b/.test(script)) return false;
    return !/^podman version (?:[12]|3\.0)\./.test(this.outputOf("--version"));
  }
}

/** Runs a pipeline of bash, and returns whether all of it has succeeded. @param args `$0` and the others */
export function runPipeline(script: string, ...args: string[]): Promise<boolean> {
  return succeeds(spawn("bash", ["-c", `set -o pipefail; ${script}`, ...args], { stdio: ["ignore", 2, 2] }));
}

async function succeeds(child: ChildProcess): Promise<boolean> {
  return (await once(child, "close"))[0] === 0;
}
