import type { Aliases } from "./stage";
import { drillsIn } from "./stages";

const CYCLE = ["terraform", "life-cycle", "earlier-releases", "guide", "commands", "simulated-clusters"];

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
  "lab-kernel": ["kernel", "power-cut"],
  "lab-one-server": drillsIn("one-server"),
  "lab-rented": drillsIn("rented", "saved-artifacts"),
  "lab-soak": drillsIn("soak"),
  "lab-takeover": ["drills/upgrades/takeover.cluster.ts", "drills/upgrades/hosts-of-77708a9c.cluster.ts"],
  "lab-takeover-tls": ["drills/upgrades/takeover-tls.cluster.ts"],
  machines: ["programs", "thorough"],
  rehearsal: ["start"],
  sequences: ["seeds"],
  slow: ["programs", "thorough"],
  versions: ["guide", "other-packages"],

  "test:cycle": [...CYCLE, "takeover"],
  "test:faults": ["faults"],
  "test:lab": [
    "booted-machines",
    "hosts",
    "kernel",
    "workloads",
    "setup",
    "cloud",
    "upgrades",
    "applications",
    "everyday",
    "servers",
    "disasters",
    "roles",
    "docker",
  ],
  "test:machines": ["programs", "thorough", "simulated-machines"],
  "test:real-provider": ["real-provider", "real-provider-defaults"],
  "test:slow": ["programs", "thorough"],
  "test:stand-ins": ["stand-ins"],
  "test:starts": ["starts"],
  "test:stay-up": ["stay-up"],
  "test:thorough": ["thorough", "tools/simulation/aws/account/key-pair.program.ts"],
};

/** The earlier names of parts and drills, for `npm run drills`. */
export const FORMER_DRILLS: Readonly<Record<string, string | readonly string[]>> = {
  messages: ["database", "agent", "master", "prometheus", "update", "renewal"].map(
    (one) => `messages-${one}`,
  ),
  drills: "recovery",
  artifacts: "saved-artifacts",
  "group-added": "groups-added",
  "spot-interrupted": "machines-ended",
  "aws-scales": "machines-ended",
  "group-removed": "groups-removed",
};

/** Parts of earlier paths, for the arguments of those scripts. */
export const MOVED_TESTS: readonly (readonly [earlier: RegExp, now: string])[] = [
  [/__tests__\/stay-up/, "drills/stay-up"],
  [/\bnode-files/, "(node-|files/)files"],
  [/\blive-hosts/, "hosts-of-77708a9c"],
  [/^(?:.*\/)?hostile-inputs/, "hostile/[a-z]+-inputs"],
];
