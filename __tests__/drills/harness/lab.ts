import type { Lab } from "../../../simulation/lab";
import { howToReach } from "../../../simulation/lab/keep-instructions";
import { storeAllLogs } from "../../../simulation/lab/machine-logs";
import { openRoutes } from "../../../simulation/lab/open-routes";
import { inLab, type LabOptions, type LabPlace } from "../../../simulation/lab/run-lab";
import { stretched } from "../../../simulation/lab/within";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import type { Machines, OpenMachines, RunOptions } from "./drill";

/** Options of a cluster's lab. `--system` overrides `system`. */
export interface LabNeeds extends Pick<LabOptions, "system" | "virtual" | "mesosDisk"> {
  /** Whether it needs EBS disks, or reads the files of machines from the host. */
  readonly onlyContainers?: boolean;
  /** Builds images or installs packages before the lab starts. Its result overrides all other options. */
  readonly prepare?: (options: RunOptions) => Promise<Partial<LabOptions>>;
  /** The variables with which the stacks are deployed, for the instructions of `--keep`. */
  readonly settings?: (options: RunOptions) => Readonly<Record<string, string>>;
}

/** Machines that boot: in containers, or in qemu. */
export function lab({ onlyContainers, prepare, settings, ...needs }: LabNeeds = {}): Machines<LabPlace> {
  const open = async (options: RunOptions): Promise<OpenMachines<LabPlace>> => {
    const { place, close } = await openLab({ ...needs, ...options, ...(await prepare?.(options)) });
    let project: SimulatedProject<Lab> | undefined;
    let routes: Awaited<ReturnType<typeof openRoutes>> | undefined;
    return {
      place: { ...place, startProject: async (wanted) => (project = await place.startProject(wanted)) },
      slowdown: stretched(1),
      switchOn: async () =>
        void (await Promise.all(
          place.lab.machines().map(async ({ id }) => place.lab.machine(id)?.switchOn()),
        )),
      saveLogs: (folder) => storeAllLogs(place.lab, folder),
      howToReach: async () => {
        if (project === undefined) return [];
        routes ??= await openRoutes(place.lab);
        const stacks = project.stacks().length > 0 ? project.stacks() : ["mesos", "sock-shop"];
        return howToReach({
          project,
          stacks,
          directory: place.directory,
          settings: settings?.(options) ?? {},
          url: routes.url,
        });
      },
      close: () => {
        routes?.close();
        return close();
      },
    };
  };
  return { onlyContainers, open };
}

/** Keeps `inLab` waiting until the lab is closed. */
function openLab(options: LabOptions): Promise<Pick<OpenMachines<LabPlace>, "place" | "close">> {
  return new Promise((opened, failed) => {
    const ended = inLab(
      options,
      (place) =>
        new Promise((end) => {
          const close = async (): Promise<void> => {
            end(true);
            if (!(await ended)) throw new Error("the lab has left something behind: see the lines above");
          };
          opened({ place, close });
        }),
    );
    ended.catch(failed);
  });
}
