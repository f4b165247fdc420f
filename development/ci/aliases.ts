import type { Aliases } from "./stage";
import { drillsIn } from "./stages";

const CYCLE = ["terraform", "life-cycle", "guide", "commands", "simulated-clusters"];

/** The earlier names of stages, except those that are now names of steps, and the scripts `npm run test:…` that select files. */
export const ALIASES: Aliases = {
  build: ["package"],
  // every run ends with this check
  clean: [],
  cycle: CYCLE,
  "every-file": ["development/ci/stages.test.ts"],
  examples: ["other-packages"],
  "install-cdktn": ["other-packages"],
  "install-git": ["other-packages"],
  "install-packed": ["package"],
  "install-python": ["other-packages"],
  lab: ["booted-machines", ...drillsIn("refusals")],
  "lab-addresses": drillsIn("addresses"),
  "lab-applications": drillsIn("applications"),
  "lab-changes": drillsIn("changes", "recovery"),
  "lab-compose": drillsIn("compose"),
  "lab-containers": drillsIn("containers"),
  "lab-everyday": drillsIn("everyday"),
  "lab-files": drillsIn("files"),
  "lab-hosts": ["hosts"],
  "lab-isolation": drillsIn("isolation"),
  "lab-kernel": ["kernel"],
  "lab-one-server": drillsIn("one-server"),
  "lab-rented": drillsIn("rented", "saved-artifacts"),
  "lab-soak": drillsIn("soak"),
  "lab-takeover": ["upgrades"],
  "lab-takeover-tls": ["upgrades"],
  machines: ["programs"],
  rehearsal: ["start"],
  sequences: ["seeds"],
  slow: ["programs"],
  versions: ["guide", "other-packages"],

  "test:cycle": [...CYCLE, "takeover"],
  "test:faults": ["faults"],
  "test:lab": ["booted-machines", "drills/**/*.cluster.ts"],
  "test:machines": ["programs", "simulated-machines"],
  "test:real-provider": ["real-provider", "real-provider-defaults"],
  "test:slow": ["programs"],
  "test:stand-ins": ["stand-ins"],
  "test:starts": ["starts"],
  "test:stay-up": ["stay-up"],
  "test:thorough": ["thorough", "tools/simulation/aws/account/key-pair.program.ts"],
};
