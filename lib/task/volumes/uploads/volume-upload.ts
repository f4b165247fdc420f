import * as fs from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import {
  Annotations,
  App,
  dependable,
  type ITerraformDependable,
  Lazy,
  type LocalExecProvisioner,
  TerraformStack,
} from "cdktf";
import { Construct } from "constructs";
import { refuseLateSecrets } from "../../../private/secret-sources";
import { writableOutdir, writeAtSynth } from "../../../private/synth-output";
import { UPLOAD_OUTPUT } from "../../../contracts/terraform-names";
import { ValidationError } from "../../../errors";
import { bundlesFolder } from "../../../machine/programs";
import { sha256 } from "../../../contracts/hash";
import { terraformLiteral } from "../../../private/terraform-literal";
import { withMetadata } from "../../../private/with-metadata";
import { localProvisioner, provisionerAccess } from "../../../ssh/provisioner";
import type { MountedUploads } from "../../../contracts/deploy-provisioners";
import { instanceIdOf } from "../../../ssh/mesos-host";
import type { DeployedSource } from "../../inputs/deployed-source";
import type { IVolume } from "../volume";
import type { VolumeHost } from "../volume-host";
import { cachedDigests } from "./digest-cache";
import { listSource } from "./source-files";
import { uploadEntries, versionOf } from "./upload-entries";
import {
  liesIn,
  lineage,
  sizeText,
  type UploadEntry,
  type UploadManifest,
} from "../../../contracts/upload-format";
import { addInternalOutput } from "../../../private/internal-output";

/** Properties for `VolumeUpload`. */
export interface VolumeUploadProps {
  /** A volume of this stack. */
  readonly volume: IVolume;
  /** The folder or single file in the volume. */
  readonly subPath: string;
  /** Absolute path of a folder or a file. If it is missing, nothing is uploaded or removed. */
  readonly source: string;
  /** Name for plans and messages, like `./wp-content`. */
  readonly name: string;
  /** Whether a path, relative to the source, is left out. Terraform's files always are. */
  readonly isExcluded?: (path: string) => boolean;
  /** The files with secrets that the volume must not have. */
  readonly secrets?: UploadSecrets;
  /** Whether a task may write to any part of it. */
  readonly isWritable: boolean;
}

/** The secrets in the source of an upload. All paths are relative to it. A deploy also removes the copies of earlier uploads. */
export interface UploadSecrets {
  readonly isSecret: (path: string) => boolean;
  /** The paths that are known to be secret even if this computer lacks them. */
  readonly listed: readonly string[];
  /** Those that get an empty file, because a task mounts its own copy there. */
  readonly emptied: readonly string[];
}

/** A service or a job that mounts some of an upload. */
export interface UploadUser {
  readonly taskName: string;
  /** The paths in the volume that it mounts. */
  readonly subPaths: readonly string[];
  /** Exists once its update has succeeded. */
  readonly updated: ITerraformDependable;
  /** The cluster's `repair`. */
  readonly repair: string;
}

const DECLARED = new WeakMap<IVolume, VolumeUpload[]>();

/** Number of skipped paths that a warning names. */
const MOST_NAMED = 5;

/**
 * Files of this computer in a volume. A deploy uploads what has changed here, and leaves what tasks have written. Declare it before the
 * tasks that mount it, which find it by their `volumes`.
 */
export class VolumeUpload extends Construct {
  /** The uploads into a volume that are declared so far. */
  public static into(volume: IVolume): readonly VolumeUpload[] {
    return DECLARED.get(volume) ?? [];
  }

  /** Exists once the agent has the files. */
  public readonly uploaded: NullResource;
  /** The folder with the manifest and the program, relative to the stack's folder. */
  public readonly path: string;
  /** The files that it takes from this computer. */
  public readonly source: DeployedSource;
  /** Exists once all users are updated. Until then, one that fails undoes the upload. */
  private readonly settled: NullResource;
  private readonly agent: VolumeHost;
  private readonly manifest: Omit<UploadManifest, "mounted">;
  private readonly users: UploadUser[] = [];

  /** @throws ValidationError if the volume belongs to another stack, another upload has the path, or the source is too large */
  constructor(
    scope: Construct,
    id: string,
    public readonly props: VolumeUploadProps,
  ) {
    super(scope, id);
    const { volume, name } = props;
    this.agent = validatePlace(this, props);
    this.manifest = readSource(this, props);
    const { version, entries, root } = this.manifest;
    const files = entries.flatMap(({ path, content }) =>
      content === "folder" ? [] : path.slice(root.length + 1),
    );
    const takes = (path: string) => !lineage(path).some((one) => props.isExcluded?.(one));
    this.source = { path: props.source, files, takes, isWritable: props.isWritable };
    this.path = `assets/${TerraformStack.of(this).getLogicalId(this.node)}/${version}`;
    this.uploaded = new NullResource(this, "Resource", {
      triggers: {
        // cdktf would take a `${` for a template even if it is escaped.
        upload: name.replace(/[{}\p{Cc}]/gu, "?"),
        version,
        volume: volume.volumeId,
        instance_id: instanceIdOf(this.agent.machine),
        // A user that has undone the upload repeats it in the next deploy, unless it has left the code.
        users: Lazy.stringValue({
          produce: () =>
            this.users
              .map(({ taskName }) => taskName)
              .sort()
              .join(" "),
        }),
        repair: Lazy.stringValue({ produce: () => terraformLiteral(this.users[0]?.repair ?? "") }),
      },
      dependsOn: [this.agent.offered],
      provisioners: [this.run("upload")],
    });
    withMetadata(this.uploaded, () => ({ uploadFolder: this.path }));
    this.settled = this.createSettled();
    DECLARED.set(volume, [...VolumeUpload.into(volume), this]);
    writeAtSynth(this, (folder) => this.write(join(folder, this.path)));
  }

  /** Its files, links and folders. */
  public get entries(): readonly UploadEntry[] {
    return this.manifest.entries;
  }

  /** The input with which a provisioner uploads it. The time of the plan tells one deploy from the next. */
  public get provisionerInput(): MountedUploads {
    return {
      access: provisionerAccess(this.agent.ssh, [this.agent.machine]),
      folders: [this.path],
      run: "${plantimestamp()}",
    };
  }

  /** Registers a service or a job. */
  public addUser(user: UploadUser): void {
    const { settled } = this;
    this.users.push(user);
    settled.dependsOn = [...(settled.dependsOn ?? []), dependable(user.updated)];
  }

  private createSettled(): NullResource {
    const settled = new NullResource(this, "Settled", {
      triggers: { uploaded: this.uploaded.id, settled: this.path },
      provisioners: [this.run("settle")],
    });
    const value = { folder: this.manifest.folder, asset: settled.getStringAttribute("triggers.settled") };
    const name = `${UPLOAD_OUTPUT}${sha256(`${value.folder} ${this.manifest.root}`).slice(0, 8)}`;
    addInternalOutput(this, name, "Deployed version of an upload, for the command cdktf-mesos", () => value);
    return settled;
  }

  private run(verb: "upload" | "settle"): LocalExecProvisioner {
    return localProvisioner(this, "upload-files", { ...this.provisionerInput, verb });
  }

  private write(folder: string): void {
    const { source, root, leftOut } = this.manifest;
    const inner = VolumeUpload.into(this.props.volume)
      .map(({ props }) => props.subPath)
      .filter((path) => path !== root && liesIn(path, root));
    const mounted = this.users.flatMap(({ subPaths }) => subPaths);
    fs.rmSync(dirname(folder), { recursive: true, force: true });
    fs.mkdirSync(folder, { recursive: true });
    const relativeSource = relative(fs.realpathSync(folder), source);
    const manifest: UploadManifest = {
      ...this.manifest,
      relativeSource,
      leftOut: [...leftOut, ...inner],
      mounted,
    };
    fs.writeFileSync(join(folder, "manifest.json"), JSON.stringify(manifest), { mode: 0o600 });
    // The project may declare that its files with .js are ES modules.
    fs.copyFileSync(join(bundlesFolder(), "sessions/upload.js"), join(folder, "upload.cjs"));
  }
}

function validatePlace(scope: Construct, { volume, subPath, name }: VolumeUploadProps): VolumeHost {
  const { agent } = volume._place;
  if (agent === undefined || TerraformStack.of(agent) !== TerraformStack.of(scope)) {
    throw new ValidationError(
      scope,
      `'volume' must belong to this stack to get the files of ${JSON.stringify(name)}, got ${JSON.stringify(volume.volumeId)} ` +
        "of another one; declare the volume in the stack of the application, or put the files into the image",
    );
  }
  const other = VolumeUpload.into(volume).find(({ props }) => props.subPath === subPath);
  if (other === undefined) return agent;
  throw new ValidationError(
    scope,
    `'volume' must get ${JSON.stringify(subPath)} from one source, got another in ${other.node.path}; give each application its own volume`,
  );
}

function readSource(scope: Construct, props: VolumeUploadProps): Omit<UploadManifest, "mounted"> {
  const { volume, subPath: root, source, name, isWritable, isExcluded } = props;
  const { isSecret = () => false, listed: known = [], emptied = [] } = props.secrets ?? {};
  const outdir = resolve(App.of(scope).outdir);
  const upload = { name, source, root, isWritable, folder: volume._place.folder };
  try {
    const files = listSource(
      source,
      (path) => join(source, path) === outdir || isExcluded?.(path) === true || isSecret(path),
    );
    const taken = files.entries.flatMap(({ path }) => (path && props.secrets ? join(source, path) : []));
    refuseLateSecrets(scope, "volumes", taken, (file) => isSecret(file.slice(source.length + 1)));
    const skipped = files.skipped.map(({ path, reason }) => `${JSON.stringify(join(name, path))} ${reason}`);
    const rest = skipped.length > MOST_NAMED ? `, and ${skipped.length - MOST_NAMED} more` : "";
    if (skipped.length > 0)
      Annotations.of(scope).addWarning(
        `these paths are not uploaded: ${skipped.slice(0, MOST_NAMED).join(", ")}${rest}`,
      );
    const key = sha256(`${scope.node.path} ${source}`).slice(0, 16);
    const cache = writableOutdir(scope) && join(outdir, "upload-digests", `${key}.json`);
    const withdrawn = [...new Set([...known, ...files.excluded.filter(isSecret)])];
    const listed = uploadEntries(upload, files, cachedDigests(source, files.entries, cache), {
      withdrawn,
      emptied,
    });
    const { length } = listed.entries.filter(({ content }) => content !== "folder");
    const total = `${length} ${length === 1 ? "file" : "files"} (${sizeText(files.bytes)})`;
    return { ...upload, ...listed, total, version: versionOf(listed.entries, upload.folder) };
  } catch (error) {
    throw new ValidationError(
      scope,
      `${JSON.stringify(name)} cannot be uploaded: ${(error as Error).message}`,
    );
  }
}
