/** The migration's work on the machines of a cluster, over SSH. */
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { join, posix } from "node:path";
import { FORMAT } from "../../lib/contracts/format";
import type { CloudConfig } from "../../lib/machine/cloud-config";
// eslint-disable-next-line no-restricted-syntax -- this file of the library does not load cdktf
import { tarGzip } from "../../lib/machine/tar";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { machineName } from "../../client/cluster/machine-names";
import { mastersOf } from "../../client/cluster/launcher";
import { onHost } from "../../client/cluster/ssh/run";
import { outputOf, streamOn } from "../../client/cluster/ssh/stream";
import { volumeNamed } from "../../client/cluster/volumes/deployed-volumes";
import { switchData, unpack } from "../../client/cluster/volumes/volume-data";
import { withVolumeLock } from "../../client/cluster/volumes/volume-lock";
import { CannotScale, checkScale } from "../commands/scale/check";
import { plural } from "../../lib/contracts/plural";
import { print, progress, warn } from "../../client/terminal/print";
import { shellWord } from "../../lib/contracts/shell-word";
import type { Copy } from "./container-data";
import type { Pair } from "./differences";
import { archiveName, archivePath, type Facts, MIGRATION_FOLDER } from "./facts";
import type { ClusterPlan } from "./plan";
import { copiedSize } from "./plan-text";
import { announced, onAll, runAsRoot, runScript } from "./scripts";

/** Scripts that correct the notes of an old host, so that the removal of Docker or of the node spares what belongs to its owner. */
const HOST_CORRECTIONS = [
  "bin/prepare-removal",
  "../../machines/rootfs/host/opt/cdktf-mesos/bin/correct-inventory",
  "bin/spare-docker",
].map((file) => join(__dirname, file));

const IN_FOLDER = `install -d -m 0755 ${posix.dirname(MIGRATION_FOLDER)}; install -d -m 0700 ${MIGRATION_FOLDER}; cd ${MIGRATION_FOLDER}`;

/** On a plain Mesos, the folder above has nothing else. */
const REMOVE_FOLDER = `rmdir ${MIGRATION_FOLDER} ${posix.dirname(MIGRATION_FOLDER)} 2>/dev/null || true`;

/** The work on the machines of one cluster. */
export class Machines {
  private readonly name: string;

  constructor(
    /** The masters and agents that have been set up. */
    public readonly cluster: DeployedCluster,
    /** Finds the cluster again, with the volumes that it has by then. */
    private readonly current: () => Promise<DeployedCluster>,
    /** The user-data that the program declares for each machine on AWS, by its host. */
    private readonly userData: ReadonlyMap<string, CloudConfig>,
    private readonly signal: AbortSignal,
  ) {
    this.name = cluster.name ?? "";
  }

  /** Gives the masters the facts, and an empty journal. */
  public storeFacts(facts: Facts): Promise<void> {
    this.signal.throwIfAborted();
    return this.onMasters(
      `${IN_FOLDER}; rm -rf journal launcher; cat >facts.json; sync facts.json .`,
      JSON.stringify(facts),
    );
  }

  /** Adds entries to the journal. */
  public async note(...entries: string[]): Promise<void> {
    // The first line break ends an entry that a power cut has left incomplete.
    await this.onMasters(`${IN_FOLDER}; cat >>journal; sync journal .`, `\n${entries.join("\n")}\n`);
    this.signal.throwIfAborted();
  }

  /** Notes `HALTED`, stops the launchers, and saves their folders. No task starts afterwards. */
  public stopLaunchers(plan: ClusterPlan): Promise<void> {
    return announced(`${this.name}: stopping the masters, and saving their folders`, async () => {
      if (plan.renewal === "machines") await this.retireLauncher(plan, "halt-master");
      await this.retireLauncher(plan, "stop");
    });
  }

  /** Ends all tasks, and copies folders out of their containers. */
  public endTasks(plan: ClusterPlan): Promise<void> {
    const { facts, copies, graceSec, renewal } = plan;
    this.signal.throwIfAborted();
    const size = copies.length === 0 ? "" : `, and copying ${copiedSize(copies)} out of their containers`;
    return announced(`${this.name}: ending the tasks${size}`, async () => {
      if (renewal === "launcher")
        return this.retireLauncher(plan, "end-frameworks", ...facts.tasks.map(({ name }) => name));
      await onAll(this.cluster.agents, (host) => {
        const lines = facts.containers
          .filter((container) => container.host === host)
          .flatMap((one) =>
            Object.keys(one.folders).map((path) => `${one.id} ${archiveName(one, path)} ${path}\n`),
          );
        const script = ["containers", "save", `${Math.ceil(graceSec)}`];
        return runScript(this.cluster, host, script, lines.join(""));
      });
    });
  }

  /** Removes the old launchers and their definitions, and the old nodes. */
  public async retire(plan: ClusterPlan): Promise<void> {
    const { masters, agents } = this.cluster;
    const hosts = [...new Set([...masters, ...agents])];
    this.signal.throwIfAborted();
    await this.retireLauncher(plan, "remove", `${FORMAT}`);
    if (plan.renewal !== "machines") return;
    await announced(
      `${this.name}: removing the old scripts and units from ${plural(hosts.length, "machine")}`,
      () => onAll(hosts, (host) => this.retireNode(host)),
    );
    const onAws = hosts.filter((host) => this.userData.has(host));
    if (onAws.length > 0)
      await announced(`${this.name}: running the new boot scripts`, () =>
        onAll(onAws, (host) => this.boot(host)),
      );
  }

  /** Puts a copy into its volume. */
  public fill({ container, path, to, store }: Copy): Promise<void> {
    const { name, host = "" } = container;
    const size = copiedSize([{ container, path }]);
    return announced(
      `${this.name}: copying ${path} of ${name} (${size}) into the volume ${to?.volume}`,
      async () => {
        const cluster = await this.current();
        const volume = volumeNamed(cluster, to?.volume ?? "");
        const archive = archivePath({ container, path });
        // An empty file is the user's consent to go on without the data.
        if ((await onHost(cluster, host, `sudo find ${shellWord(archive)} -empty`)).stdout !== "") return;
        await withVolumeLock(cluster, volume, { kind: "move" }, async (locked) => {
          await unpack(cluster, locked, outputOf(streamOn(cluster, host, `sudo cat ${shellWord(archive)}`)));
          await switchData(cluster, locked, { subPath: to?.folder });
        });
        // Without these marks, the agent would add the image's files that the task has deleted: see `machines/agent/start/system/image-store.ts`.
        const marks = store?.paths.map((one) => createHash("md5").update(`${one}\n`).digest("hex"));
        const folder = shellWord(`${volume.folder}/data/${store?.folder}/.filled`);
        if (marks)
          await runAsRoot(cluster, volume.host, `mkdir -p ${folder}; cd ${folder}; touch ${marks.join(" ")}`);
      },
    );
  }

  /** Records that an installed service has run to its end. The launcher reads a completion beside the definition that a replica wants. */
  public async complete({ facts }: ClusterPlan, { old }: Pair): Promise<void> {
    const writes = Object.entries(old.completions).map(([replica, completion]) => {
      const text = shellWord(JSON.stringify({ ...completion, holds: true, serial: 1 }));
      return `if read -r task _ <${old.name}-${replica}.wanted; then echo ${text} >"$task.completion"; fi`;
    });
    const line = [`cd ${shellWord(facts.root)}/tasks`, ...writes, "sync --file-system ."].join("; ");
    await onAll((await this.current()).masters, (host) => runAsRoot(this.cluster, host, line));
  }

  /** Records that these services are no one-off tasks. */
  public async markServers({ facts }: ClusterPlan, names: readonly string[]): Promise<void> {
    const [folder, marks] = [`${shellWord(facts.root)}/tasks`, names.map((name) => `${name}.served`)];
    const line = `mkdir -p -m 700 ${folder}; cd ${folder}; touch ${marks.join(" ")}; sync --file-system .`;
    await onAll((await this.current()).masters, (host) => runAsRoot(this.cluster, host, line));
  }

  /** Gives a deployed service its former number of replicas. */
  public async scale({ old: { name, scale } }: Pair): Promise<void> {
    const cluster = await this.current();
    progress(`${this.name}: scaling ${name} to ${plural(scale ?? 0, "replica")}, as it was`);
    try {
      const numbers = { [name]: scale ?? 0 };
      const { time } = await checkScale(cluster, numbers);
      await mastersOf(cluster).all("scale", { numbers, time });
    } catch (error) {
      // The new program may forbid that number, which no later run would change.
      if (!(error instanceof CannotScale)) throw error;
      warn(`${name} was not scaled: ${error.message}`);
    }
  }

  /**
   * Deletes copies that are in their volumes.
   *
   * @param isLast whether no other project is left to migrate, so that the copies of the launchers' folders go too
   */
  public async cleanUp(plan: ClusterPlan, filled: readonly Copy[], isLast: boolean): Promise<void> {
    const { masters, agents } = this.cluster;
    // The launcher has dropped the earlier images of each service while it had no definition.
    const history = `for file in launcher/pins/*/history; do cp -an "$file" ${shellWord(plan.facts.root)}/"\${file#*/}" || true; done 2>/dev/null`;
    await this.onMasters(`${IN_FOLDER}; ${history}${isLast ? "; rm -rf launcher" : ""}`);
    await onAll(agents, (host) => {
      const files = filled.filter(({ container }) => container.host === host).map(archivePath);
      const folder = masters.includes(host) ? "" : `; ${REMOVE_FOLDER}`;
      return runAsRoot(this.cluster, host, `rm -f ${files.map(shellWord).join(" ")}${folder}`);
    });
    for (const copy of plan.copies) {
      const { name, host } = copy.container;
      if (copy.to === undefined && !plan.foreign.some((task) => task.name === name))
        print(
          `no volume has taken ${copy.path} of ${name}; its copy stays on ${host}, in ${archivePath(copy)}`,
        );
    }
  }

  /** Deletes the facts and the journal. */
  public dropJournal(): Promise<void> {
    return this.onMasters(`rm -f ${MIGRATION_FOLDER}/{facts.json,journal}; ${REMOVE_FOLDER}`);
  }

  private async retireNode(host: string): Promise<void> {
    const { cluster } = this;
    const corrections = HOST_CORRECTIONS.map((file) => fs.readFileSync(file, "utf8")).join("\n");
    if (!this.userData.has(host)) await runAsRoot(cluster, host, 'eval "$(cat)"', corrections);
    await runScript(cluster, host, ["retire-node"]);
    const printed = await runScript(cluster, host, ["remove-docker"]);
    if (printed !== "") progress(`${machineName(cluster, host)}: ${printed.trim()}`);
  }

  /** Does what cloud-init does at the first boot. */
  private boot(host: string): Promise<void> {
    const { files, command } = this.userData.get(host) as CloudConfig;
    const unpacking = "base64 --decode | tar --extract --gzip --touch --no-same-owner --directory /";
    // An interrupted deploy must not end a run of apt.
    const boot = `${command.map(shellWord).join(" ")} &>${MIGRATION_FOLDER}/boot.log || { tail ${MIGRATION_FOLDER}/boot.log; exit 1; }`;
    const archive = tarGzip(files).toString("base64");
    return runAsRoot(this.cluster, host, `${unpacking}; ${boot}; rm ${MIGRATION_FOLDER}/boot.log`, archive);
  }

  private retireLauncher({ facts }: ClusterPlan, ...args: string[]): Promise<void> {
    return onAll(this.cluster.masters, (host) =>
      runScript(this.cluster, host, ["retire-launcher", facts.root, ...args]),
    );
  }

  private onMasters(line: string, input?: string): Promise<void> {
    return onAll(this.cluster.masters, (host) => runAsRoot(this.cluster, host, line, input));
  }
}
