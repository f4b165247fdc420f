import type { NodeArtifacts } from "./machine-artifacts";
import type { RouterOptions } from "./router-options";

/** Options for the setup of a cluster's machines. */
export interface NodeOptions {
  /**
   * Sources from which machines download Mesos, Weave and their other programs.
   *
   * Each source comes from a method of `ArtifactSource`, as in `{ zooKeeper: [ArtifactSource.onImage()] }`.
   *
   * @default - pinned versions from public sources, each proven by a signature, a checksum or HTTPS
   */
  readonly artifacts?: NodeArtifacts;
  /**
   * URL prefix for downloads, for machines that reach only a mirror. They then download `https://files.example.com/x`
   * from `<artifactMirror>/files.example.com/x`.
   *
   * The prefix does not apply to packages of the distribution and to container images. For these, use a machine image
   * that is set up with a mirror of the distribution, and set `artifacts.weaveImages`.
   *
   * @default - none
   */
  readonly artifactMirror?: string;
  /**
   * Folder that `cdktf-mesos save-artifacts` has written, relative to the project. A deploy uploads Mesos and Weave from it to each new
   * machine, which then uses no other source for them. It also uploads Node, if the folder has the pinned one. Live machines do not change.
   *
   * A deploy is refused if a file in it is missing or differs from its checksum. Agents that AWS scales get no upload: give the cluster an
   * image from `cdktf-mesos image`, which uses the folder too.
   *
   * @default - none: machines download all three
   */
  readonly artifactFolder?: string;
  /**
   * Docker's `config.json` with the credentials for private registries, from which agents pull the images of tasks.
   *
   * It must be a Terraform value, preferably a sensitive and ephemeral variable, so that neither plan nor state contains it.
   *
   * With a group that AWS scales, it may have about 45 KB.
   *
   * @default - images are pulled without credentials
   * @see https://mesos.apache.org/documentation/latest/container-image/
   */
  readonly registryAuth?: string;
  /**
   * Version of the credentials in `registryAuth`, at most 255 printable ASCII characters. A deploy notices new ones by itself,
   * unless they come from an ephemeral resource. Change this to send those. No task restarts.
   *
   * @default - none
   */
  readonly registryAuthVersion?: string;
  /**
   * Secret from which all passwords of the cluster are derived: those of Mesos, ZooKeeper and Weave.
   *
   * It must be a Terraform value, preferably a sensitive and ephemeral variable, so that neither plan nor state
   * contains it. If the value is null or empty, the default applies. Machines that join later need the same secret.
   *
   * @default - derived from the first deploy's private key and the cluster's name; generated if the key has a passphrase or is only in an ssh-agent
   */
  readonly clusterSecret?: string;
  /**
   * Whether masters, agents and launchers use TLS with each other, and refuse clients without a certificate
   * of the cluster's own authority. ZooKeeper has no TLS. On AWS, only TLS encrypts the secrets of tasks between machines.
   *
   * On a live cluster, a change takes effect only when all machines get new secrets.
   *
   * @default - true on AWS; false on hosts of your own, where Weave encrypts the traffic of Mesos
   */
  readonly tls?: boolean;
  /**
   * Routers that serve the `routes` of tasks on ports 80 and 443 of every agent, except those that AWS scales.
   *
   * Nothing else on an agent may then use these ports.
   *
   * @default - none: no task may have routes
   */
  readonly router?: RouterOptions;
  /**
   * Hours in which machines that need a reboot for updates get one, drained and one after another, like `"02:00-05:00"` or
   * `"22:00-04:00 Europe/Berlin"`; or `"off"`. Without a time zone, that of the AWS region counts, or that of your first master.
   *
   * @default - `"02:00-05:00"` on AWS, and `"off"` on hosts of your own
   */
  readonly rebootHours?: string;
  /**
   * Time limit for each machine, and then for the whole cluster, to become ready, in seconds, from 60 to 86400.
   *
   * @default 900
   */
  readonly startTimeoutSec?: number;
}
