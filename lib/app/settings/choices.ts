import { MachineImage } from "../../machine/machine-image";
import { oneOf } from "./kinds";
import { Protection } from "../../task/properties/protection-options";

/** The image of each value of the setting `machineSystem`. */
const IMAGES = {
  "ubuntu-24.04": () => MachineImage.ubuntu2404(),
  "ubuntu-26.04": () => MachineImage.ubuntu2604(),
  "debian-12": () => MachineImage.debian12(),
  "debian-13": () => MachineImage.debian13(),
};

/** The system of clusters that do not set one. */
export const DEFAULT_SYSTEM = "ubuntu-24.04";

/** Names of operating systems. */
export const MACHINE_SYSTEM = oneOf(Object.keys(IMAGES));

/**
 * The image of new machines.
 *
 * @param system a value of the kind `MACHINE_SYSTEM`
 * @param imageId an image of the user's own, based on that system; empty for the newest from its publisher
 */
export function machineImageOf(system: string, imageId = ""): MachineImage {
  const published = IMAGES[system as keyof typeof IMAGES]();
  return imageId === "" ? published : MachineImage.fromId(imageId, published.sshUser);
}

/** The property for each value of the setting `protection`. */
const VALUES: Readonly<Record<string, Protection | undefined>> = {
  default: undefined,
  off: Protection.OFF,
  report: Protection.REPORT,
  enforce: Protection.ENFORCE,
};

/** The kind of that setting. */
export const PROTECTION = oneOf(Object.keys(VALUES));

/** The cluster's property; undefined for its default. */
export function protectionOf({ protection }: { readonly protection: string }): Protection | undefined {
  return VALUES[protection];
}
