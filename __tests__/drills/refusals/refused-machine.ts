import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { IMAGE_UPLOADS } from "../../../cli/machine-image/packer-template";
import { shellWord } from "../../../lib/contracts/shell-word";
import { bootResult, type BootResult } from "../../../simulation/lab/boot-result";
import type { Circumstances, Lab, LabCommandResult, LabMachine } from "../../../simulation/lab/index";
import { within } from "../../../simulation/lab/within";
import { createInstance } from "../create-instance";
import { bash, runScript } from "../lab-cluster";
import { fileArguments, RECEIVE_FILES } from "../receive-files";
import { secretLines } from "../secret-lines";
import type { PlannedMachine } from "./planned-machines";

const BIN = "/opt/cdktf-mesos/bin";

const LOOK_AGAIN_MS = 250;

/** Script that Packer runs on a machine before it makes an image. */
const PREPARE_IMAGE = readFileSync(join(__dirname, "../../../cli/machine-image/prepare-image"), "utf8");

/** A machine that a refusal has booted. */
export class RefusedMachine {
  /** Creates it, in a subnet of its own VPC. */
  public static async boot(
    lab: Lab,
    planned: PlannedMachine,
    circumstances: Circumstances = {},
  ): Promise<RefusedMachine> {
    const { name, role, address, subnet, userData } = planned;
    const id = `i-${createHash("sha256").update(address).digest("hex").slice(0, 17)}`;
    await lab.setCircumstances(address, circumstances);
    await lab.hooks.created?.("aws_subnet", { id: `subnet-${subnet}`, cidr_block: subnet });
    const subnetId = `subnet-${subnet}`;
    const machine = await createInstance(lab, { id, name, role, address, subnetId, userData });
    return new RefusedMachine(lab, planned, machine);
  }

  private constructor(
    private readonly lab: Lab,
    private readonly planned: PlannedMachine,
    public readonly machine: LabMachine,
  ) {}

  /** Changes its circumstances. */
  public setCircumstances(circumstances: Circumstances): Promise<void> {
    return this.lab.setCircumstances(this.planned.address, circumstances);
  }

  /** Runs a bash script on it. */
  public bash(script: string, ...args: string[]): Promise<LabCommandResult> {
    return bash(this.machine, script, ...args);
  }

  /**
   * Waits until a script succeeds on it.
   *
   * @throws Error with the script's last output, when the time is up
   */
  public until(script: string, seconds: number): Promise<unknown> {
    return within(seconds, this.planned.name, () => runScript(this.machine, script));
  }

  /**
   * Waits until cloud-init has finished.
   *
   * @throws Error with the end of cloud-init's log, when the time is up
   */
  public async booted(seconds: number): Promise<BootResult> {
    const deadline = Date.now() + seconds * 1000;
    for (;;) {
      const verdict = await bootResult(this.machine);
      if (verdict !== undefined) return verdict;
      if (Date.now() > deadline) {
        const { stdout } = await this.bash("tail -n 30 /var/log/cloud-init-output.log");
        throw this.complaint(`its boot must end within ${seconds} s`, stdout);
      }
      await sleep(LOOK_AGAIN_MS);
    }
  }

  /** Gives it its files and secrets, as `Join` does. */
  public join(secret: string): Promise<LabCommandResult> {
    const script = `${RECEIVE_FILES}
      umask 077; printf '%s\\n' "$1" >/run/join.env; timeout 60 ${BIN}/join-node /run/join.env`;
    return this.bash(
      script,
      secretLines(this.planned.role, secret).join("\n"),
      ...fileArguments(this.planned.role),
    );
  }

  /**
   * Prepares an image on it as Packer does, switches it off, and copies its disk to a new folder.
   *
   * @returns the result of the script
   */
  public async makeImage(disk: string): Promise<LabCommandResult> {
    for (const { source, destination } of IMAGE_UPLOADS)
      await this.bash(`printf %s ${shellWord(readFileSync(source, "utf8"))} >${destination}`);
    const result = await this.bash(PREPARE_IMAGE);
    await this.machine.powerOff();
    await this.machine.copyDisk(disk);
    return result;
  }

  /** Runs `node-status`. With a number of seconds, it waits up to that long for the node to become healthy. */
  public status(seconds = 0): Promise<LabCommandResult> {
    return this.bash(`timeout ${seconds + 60} ${BIN}/node-status${seconds > 0 ? ` --wait ${seconds}` : ""}`);
  }

  /** Runs `cluster-status` on a master, which waits up to the given number of seconds for the cluster to be complete. */
  public clusterStatus(agents: number, masters: number, seconds: number): Promise<LabCommandResult> {
    return this.bash(`timeout ${seconds + 60} ${BIN}/cluster-status --wait ${seconds} ${agents} ${masters}`);
  }

  /** The running services of its role. */
  public async services(): Promise<string[]> {
    const { stdout } = await this.bash(
      `source /opt/cdktf-mesos/lib/node.sh; source /opt/cdktf-mesos/lib/role.sh
      for unit in "\${ROLE_UNITS[@]}"; do if systemctl --quiet is-active "$unit"; then echo "$unit"; fi; done`,
    );
    return stdout.split("\n").filter((unit) => unit !== "");
  }

  /** An error about it. */
  public complaint(what: string, seen: string): Error {
    return new Error(`${this.planned.name}: ${what}, got:\n${seen}`);
  }

  /** Removes it, and resets its circumstances. */
  public async remove(): Promise<void> {
    await this.lab.hooks.deleted?.("aws_instance", { id: this.machine.id });
    await this.setCircumstances({});
  }
}
