import * as fs from "node:fs";

/** How qemu runs a machine: on the host's processor, or on an emulated one. */
export type Accelerator = "kvm" | "tcg";

/** Factor by which the lab's time limits grow. An emulated processor is about 20 times slower, but machines also wait. */
export const SLOWDOWN: Readonly<Record<Accelerator, number>> = { kvm: 1, tcg: 8 };

/** The fastest accelerator that works on this host. */
export function hostAccelerator(): Accelerator {
  return acceleratorOf(fs.existsSync("/dev/kvm"), fs.readFileSync("/proc/cpuinfo", "utf8"));
}

/** Some virtual machines have `/dev/kvm` without the processor's support (PVM). Debian's kernel hangs there. */
export function acceleratorOf(hasDevice: boolean, cpuinfo: string): Accelerator {
  return hasDevice && /^flags\s*:.*\b(?:vmx|svm)\b/m.test(cpuinfo) ? "kvm" : "tcg";
}
