import type { DockerEngine } from "../../../../development/docker/docker-engine";
import { shellWord } from "../../../../lib/contracts/shell-word";
import { type Side, succeeded } from "./side";

type HostConfig = Record<
  "Memory" | "MemoryReservation" | "CpuShares" | "NanoCpus" | "CpuQuota" | "CpuPeriod",
  number
> & {
  PidsLimit: number | null;
};

/** Loads the images into an engine, which then runs the project in this folder. */
export async function dockerSide(
  engine: DockerEngine,
  folder: string,
  archives: readonly string[],
): Promise<Side> {
  const type = (line: string): Promise<string> => succeeded(engine.run(line, folder));
  for (const archive of archives) await type(`docker load --input ${shellWord(archive)}`);
  return {
    folder,
    notes: new Map(),
    network: engine.network,
    addName: (name, address) => engine.names.register(address, name),
    compose: (line) => engine.run(`docker compose ${line}`, folder),
    replicas: async () => {
      const lines = await type("docker compose ps --status running --format '{{.Service}} {{.Health}}'");
      return [...lines.matchAll(/^(\S+) (\S*)$/gm)].map(([, service = "", health]) => ({
        service,
        isHealthy: health === "healthy",
      }));
    },
    sizes: async (service) => {
      const json = await type(
        `docker inspect --format '{{json .HostConfig}}' "$(docker compose ps --quiet ${service} | head -n 1)"`,
      );
      const sizes = JSON.parse(json) as HostConfig;
      return {
        limitBytes: sizes.Memory,
        reservedBytes: sizes.MemoryReservation,
        reservedCpus: sizes.CpuShares / 1024,
        limitCpus: sizes.NanoCpus / 1e9 || sizes.CpuQuota / sizes.CpuPeriod || 0,
        limitProcesses: sizes.PidsLimit ?? 0,
      };
    },
  };
}
