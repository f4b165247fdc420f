import { basename, dirname, join, resolve } from "node:path";
import { NODE_ENV_PATH } from "../../lib/contracts/file-paths";
import { listOf, metadataOf, resourcesOf, type Template } from "../../client/stacks/template";
import { userDataFiles } from "../../client/stacks/user-data";
import { folderPath, SAVED_UPLOADS, UNUSABLE_FOLDER } from "../../lib/contracts/artifact-folder";

/** Where Packer makes an image. */
export interface ImagePlace {
  /** The stack's folder, at which its relative paths begin. */
  readonly folder: string;
  /** By default, that of your AWS profile. */
  readonly region?: string;
  /** Packer must reach a public address in it. By default, one of the default VPC. */
  readonly subnet?: string;
}

/** Everything Packer needs to make an image. */
export interface ImageParts {
  /** Template for Packer, in its JSON form. */
  readonly template: object;
  /** User-data of the machine. */
  readonly userData: Buffer;
  /** User that logs in to machines of the image. */
  readonly sshUser: string;
}

/** Files beside the template, by the names that it uses. */
export const USER_DATA_FILE = "user-data";
export const MANIFEST_FILE = "manifest.json";

/** Script that turns the machine into an image. */
const SCRIPT = join(__dirname, "prepare-image");

/** The files that the script needs, and for which user-data has no space. */
export const IMAGE_UPLOADS = ["bin/forget-identity", "lib/forget.sh"].map((file) => ({
  source: join(__dirname, "../../machines/rootfs/common/opt/cdktf-mesos", file),
  destination: `/tmp/${basename(file)}`,
}));

/**
 * Describes an image for the masters and agents of a stack: the stack's own base image, plus all programs.
 *
 * @param template the synthesized stack
 * @param name of the image
 * @throws Error if the stack has no master, or its `artifactFolder` is missing or damaged
 */
export function imageParts(template: Template, name: string, place: ImagePlace): ImageParts {
  const master = masterOf(template);
  const sshUser = sshUserOf(template);
  const source = {
    ami_name: name,
    ami_description: "Node of a Mesos cluster, with all programs",
    ...baseImage(template, master.ami),
    ...(place.region !== undefined && { region: place.region }),
    ...(place.subnet !== undefined && { subnet_id: place.subnet, associate_public_ip_address: true }),
    // AWS's free plan allows it.
    instance_type: "t3.small",
    imds_support: "v2.0",
    metadata_options: { http_endpoint: "enabled", http_tokens: "required", http_put_response_hop_limit: 1 },
    ssh_username: sshUser,
    temporary_key_pair_type: "ed25519",
    temporary_security_group_source_public_ip: true,
    user_data_file: USER_DATA_FILE,
    run_tags: { Name: name },
    tags: { Name: name },
  };
  return {
    sshUser,
    userData: master.userData,
    template: {
      packer: {
        required_plugins: { amazon: { source: "github.com/hashicorp/amazon", version: ">= 1.3.0" } },
      },
      source: { "amazon-ebs": { node: source } },
      build: {
        sources: ["source.amazon-ebs.node"],
        provisioner: [
          ...artifactUpload(template, place.folder),
          ...IMAGE_UPLOADS.map((file) => ({ file })),
          // the script removes itself: nobody can log in after it
          { shell: { script: SCRIPT, execute_command: "sudo bash {{.Path}}", skip_clean: true } },
        ],
        "post-processor": { manifest: { output: MANIFEST_FILE } },
      },
    },
  };
}

interface Master {
  readonly address: string;
  readonly ami: string;
  readonly userData: Buffer;
}

/** The first master of a stack, which may be an agent too. */
export function findMaster(template: Template): Master | undefined {
  for (const { address, args } of resourcesOf(template, "aws_instance")) {
    const [text] = /[A-Za-z0-9+/=]{200,}/.exec(String(args.user_data_base64)) ?? [""];
    const settings = userDataFiles(text).find(({ path }) => path === NODE_ENV_PATH);
    if (/^NODE_ROLE="[^"]*\bmaster\b/m.test(settings?.content ?? ""))
      return { address, ami: String(args.ami), userData: Buffer.from(text, "base64") };
  }
  return undefined;
}

/** @throws Error if the stack has no master */
export function masterOf(template: Template): Master {
  const master = findMaster(template);
  if (master !== undefined) return master;
  throw new Error(
    "the stack must have a MesosCluster, got no master; name the folder of the stack that has it",
  );
}

/** The user with which Terraform logs in to the machines. */
function sshUserOf(template: Template): string {
  return (
    provisionersOf(template)
      .flat()
      .flatMap(({ file }) => file?.connection?.user ?? [])[0] ?? "ubuntu"
  );
}

/** The provisioners with which Terraform uploads `artifactFolder`, in Packer's form. The master's user-data waits for them. */
function artifactUpload(template: Template, folder: string): object[] {
  if ([...metadataOf(template).values()].some(({ lacksArtifacts }) => lacksArtifacts))
    throw new Error(UNUSABLE_FOLDER);
  for (const provisioners of provisionersOf(template)) {
    const last = provisioners.map(({ file }) => dirname(file?.destination ?? "")).lastIndexOf(SAVED_UPLOADS);
    if (last < 0) continue;
    // The next provisioner checks the files, and moves them into place.
    return provisioners.slice(0, last + 2).flatMap(({ file, "remote-exec": shell }): object[] => {
      if (file)
        return [
          { file: { source: resolve(folder, folderPath(file.source ?? "")), destination: file.destination } },
        ];
      return shell ? [{ shell: { inline: shell.inline } }] : [];
    });
  }
  return [];
}

function provisionersOf(template: Template): Provisioner[][] {
  return resourcesOf(template, "null_resource").map(({ args }) => listOf(args.provisioner) as Provisioner[]);
}

interface Provisioner {
  readonly "remote-exec"?: { readonly inline: readonly string[] };
  readonly file?: {
    readonly source?: string;
    readonly destination: string;
    readonly connection?: { readonly user?: string };
  };
}

/** The image that the stack uses: its id, or how the stack finds it. */
function baseImage({ data = {} }: Template, ami: string): object {
  if (ami.startsWith("ami-")) return { source_ami: ami };
  const [, id = ""] = /^\$\{data\.aws_ami\.([\w-]+)\.id\}$/.exec(ami) ?? [];
  const search = data.aws_ami?.[id];
  if (search === undefined)
    throw new Error(`the masters' image must be an id or a search, got ${JSON.stringify(ami)}`);
  const filters = listOf(search.filter) as { readonly name: string; readonly values: readonly string[] }[];
  return {
    source_ami_filter: {
      filters: Object.fromEntries(filters.map(({ name, values }) => [name, values.join(",")])),
      // accounts of the publisher, one for each partition of AWS
      owners: JSON.stringify(search.owners).match(/\b\d{12}\b/g) ?? [],
      most_recent: true,
    },
  };
}
