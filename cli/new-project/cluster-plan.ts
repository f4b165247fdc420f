import type { MachineSize } from "../../lib/machine/instance-type";
import type { Secrets } from "./secrets";
import type { Login } from "./ssh-login";

/** The application's demands on a new cluster. */
export interface Workload {
  readonly needs: MachineSize;
  readonly volumeGiB?: number;
  /** Whether everyone may use its routes. */
  readonly isPublic: boolean;
  readonly ports?: PortAudience;
  /** The services whose need for memory is a guess, with their images. */
  readonly unknown?: readonly string[];
}

/** Who may use the ports of a Compose file: everyone, or the user's networks. */
export type PortAudience = "public" | "private";

interface CommonPlan {
  /** The user's networks. Without them, the template's placeholder stays. */
  readonly addresses?: readonly string[];
  readonly isPublic: boolean;
  /** Whether the project is the README's program. */
  readonly isMinimal?: boolean;
  /** Absent if no port opens. */
  readonly ports?: PortAudience;
  /** The page's host name. */
  readonly domain?: string;
  /** Whether the routes of a proxy need certificates. As with a domain, the router is then open to everyone, and the routes limit the visitors. */
  readonly needsCertificates?: boolean;
  readonly backup?: BackupPlan;
  /** Facts that the user should know. */
  readonly notes: readonly string[];
  /** Steps that the user must take before a deploy. */
  readonly todos: readonly string[];
}

/** The result of `--backup`. */
export interface BackupPlan extends Pick<CommonPlan, "notes" | "todos"> {
  /** Absent if it contains a password, and so is a secret. */
  readonly repository?: string;
  /** The bucket of Amazon S3, if the backup reaches it with an IAM role. */
  readonly bucket?: string;
  /** The Terraform variable for each secret of restic, except its password. */
  readonly variables: Readonly<Record<string, string>>;
  readonly secrets: Secrets;
}

/** A cluster on AWS. */
export interface AwsPlan extends CommonPlan {
  readonly kind: "aws";
  readonly region: string;
  readonly masterType?: string;
  readonly keyName?: string;
  readonly privateKeyFile?: string;
}

/** The user's own machines. Without logins, the template's three placeholders stay. */
export interface HostsPlan extends CommonPlan {
  readonly kind: "hosts";
  readonly logins: readonly Login[];
  /** This many of the first hosts are masters. All are agents. */
  readonly masterCount: number;
  readonly bastion?: Login;
}

/** The cluster of a new project. Each kind has its folders in the template. */
export type ClusterPlan = AwsPlan | HostsPlan;
