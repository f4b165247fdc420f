import * as fs from "node:fs";
import * as path from "node:path";
import { eventually } from "../../../simulation/aws/account/eventually";
import { namespaceMode } from "../../../simulation/aws/account/namespace";
import { Instance } from "../../../simulation/rehearsal/instance";
import { CommandResult } from "../../../simulation/rehearsal/machine";
import { hostPath } from "../../../simulation/rehearsal/machine-path";
import type { ClusterOptions } from "../../../simulation/rehearsal/mesos/cluster";
import { Clusters } from "../../../simulation/rehearsal/mesos/clusters";
import type { Faults } from "../../../simulation/rehearsal/mesos/faults";
import { temporaryDirectory } from "./support";

/** An instance under test. */
export interface TestInstance {
  readonly instance: Instance;
  /** Runs a bash script in it. */
  bash(script: string): Promise<CommandResult>;
  /** Writes a file of it. */
  write(file: string, text: string, mode?: number): void;
  /** Reads a file of it; empty when there is none. */
  read(file: string): string;
  /** Fails unless the script prints what is expected within ten seconds. */
  expectEventually(script: string, stdout: string): Promise<void>;
  terminate(): Promise<void>;
}

/**
 * Launches an instance named `i-test` in a folder of its own.
 *
 * @param faults what goes wrong with tasks
 * @param options how its cluster is
 */
export async function launchTestInstance(
  faults: Faults = {},
  options: ClusterOptions = {},
): Promise<TestInstance> {
  const { directory, remove } = temporaryDirectory();
  const clusters = new Clusters(options);
  const mode = await namespaceMode();
  const instance = await Instance.launch({ directory, id: "i-test", mode, publicKey: "", faults, clusters });
  const bash = (script: string) => instance.machine.run(["bash", "-c", script]);
  const onHost = (file: string) => hostPath(instance.machine.root, file);
  return {
    instance,
    bash,
    write: (file, text, mode = 0o644) => {
      fs.mkdirSync(path.dirname(onHost(file)), { recursive: true });
      fs.writeFileSync(onHost(file), text);
      fs.chmodSync(onHost(file), mode);
    },
    read: (file) => (fs.existsSync(onHost(file)) ? fs.readFileSync(onHost(file), "utf8") : ""),
    expectEventually: async (script, stdout) => {
      let seen = "";
      const deadline = Date.now() + 10_000;
      do {
        seen = (await bash(script)).stdout;
        await eventually(() => seen === stdout, 20);
      } while (seen !== stdout && Date.now() < deadline);
      expect(seen).toBe(stdout);
    },
    terminate: async () => {
      await instance.terminate();
      await clusters.close();
      remove();
    },
  };
}
