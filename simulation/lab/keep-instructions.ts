import { howToDeploy, sshCommand } from "../project/keep-instructions";
import type { SimulatedProject } from "../project/simulated-project";
import type { Lab } from "./index";

/** A lab that stays up, and how it was deployed. */
export interface KeptLab {
  readonly project: SimulatedProject<Lab>;
  /** The lab's folder, where `environment.sh` is written for your shell. */
  readonly directory: string;
  readonly stacks: readonly string[];
  /** Settings the stacks were synthesized with. */
  readonly settings: Readonly<Record<string, string>>;
  /**
   * URL that forwards to port 80 of the agents.
   *
   * @default - none
   */
  readonly url?: string;
}

/** Instructions for working on a lab that stays up and for looking into its machines, with commands to copy. */
export function howToReach({ project, directory, stacks, settings, url }: KeptLab): readonly string[] {
  const lab = project.account;
  const [title = "", ...lines] = howToDeploy(project, stacks, { directory, url });
  return [
    title,
    "",
    ...(Object.keys(settings).length === 0
      ? []
      : [
          `  export ${Object.entries(settings)
            .map(([name, value]) => `${name}=${value}`)
            .join(" ")}`,
        ]),
    ...lines.slice(1),
    "",
    "The machines, by SSH, and as root without SSH:",
    ...lab
      .machines()
      .flatMap(({ id, name, addresses: [address] }) => [
        "",
        `  ${name}`,
        ...(address === undefined ? [] : [`    ${sshCommand(lab, address)}`]),
        ...rootShell(lab.machine(id)?.enter()),
      ]),
    ...(url === undefined
      ? []
      : ["", `Your routes, over HTTP: ${url}`, `With a host name: curl --header 'Host: NAME' ${url}`]),
  ];
}

function rootShell(enter: readonly string[] | undefined): string[] {
  return enter === undefined ? [] : [`    ${[...enter, "bash", "--login"].join(" ")}`];
}
