/** The table of stages. They start in this order. */
import { randomInt } from "node:crypto";
import type { Stage, Step } from "./stage";

const NEWEST_JQ = "bash .ci/with-newest-jq";
const OFFLINE = "development/real-provider/bin/offline";

/** The oldest Node and Terraform that are supported. */
const OLDEST_VERSIONS =
  "node=$(bash .ci/cached nodejs 26.0.0) && terraform=$(bash client/terraform/bin/private-terraform 1.10.5) && GUIDE_PROGRAMS=$terraform:$node";
const DEBIAN_13 = `PATH=$(bash .ci/cached debian trixie):$PATH && haproxy -v | grep '^HAProxy version 3' && restic version &&`;

/** Their fixed seeds cover each kind of operation, which a single new one would not. */
const KILLS = ["cli/commands/backups/kills.search.ts", "cli/commands/backups/copy-kills.search.ts"];

/** Tests without a cluster that take too long for the gate, or whose subject rarely changes. */
const THOROUGH = [
  "rootfs/back-up-volume.program.ts",
  "agent/feed/histories.program.ts",
  "hostile/many-inputs.program.ts",
  "hostile/tokens.program.ts",
  "launcher/jobs/calendar.program.ts",
  "launcher/simulation/application-update.program.ts",
  "launcher/simulation/canary.program.ts",
  "launcher/simulation/crashing-update.program.ts",
  "launcher/simulation/outages.program.ts",
  "launcher/simulation/planted-faults.program.ts",
  "monitoring/page.program.ts",
  "monitoring/rules.program.ts",
  "rootfs/install-node.program.ts",
  "rootfs/node-status.program.ts",
  "rootfs/router/certificates.program.ts",
  "client/cluster/provisioners/logins.program.ts",
  "rootfs/signatures.program.ts",
  "terraform/other-zlib.program.ts",
  "client/cluster/state-copy/copies.program.ts",
  "cli/commands/backups/whole-backups.program.ts",
  "cli/commands/backups/copies.program.ts",
  "bad-deploys/copies.program.ts",
  "cli/commands/several-services.program.ts",
  "cli/deploy/edits/edits.program.ts",
  "cli/deploy/move-states.program.ts",
  "cli/deploy/removed-stacks.program.ts",
  "cli/deploy/same-folder.program.ts",
  "cli/deploy/signals.program.ts",
  "cli/inspect/draw/many-agents.program.ts",
  "cli/inspect/reach/contract.program.ts",
  "agent/copy/copy.program.ts",
  "agent/uploads/upload.program.ts",
  "app/network-settings.program.ts",
  "cli/commands/compose.program.ts",
  "cli/commands/restore.program.ts",
  "cli/deploy/applications.program.ts",
  "cli/deploy/no-start.program.ts",
  "cli/deploy/records.program.ts",
  "cli/deploy/remote-backend.program.ts",
  "cli/migration/plan.program.ts",
  "cli/new-project/in-repository.program.ts",
  "client/cluster/provisioners/check-downloads.program.ts",
  "client/cluster/provisioners/check-private-key.program.ts",
  "compose/database-versions.program.ts",
  "environments/recipes.program.ts",
  "docs/upgrade-postgis.program.ts",
  "exposure/real-router.program.ts",
  "launcher/install/old-checkout.program.ts",
  "rootfs/check-firewall.program.ts",
  "rootfs/cluster-status.program.ts",
  "rootfs/folder-images.program.ts",
  "rootfs/follow-lock.program.ts",
  "rootfs/pull-image.program.ts",
  "terraform/exposure.program.ts",
  "terraform/host-roles.program.ts",
  "terraform/renamed-cluster.program.ts",
  "terraform/renamed-id.program.ts",
];

/** One cluster on AWS and one of hosts keep Debian's jq, which is slow to start. */
const WITH_DEBIAN_JQ = ["drills/upgrades/oldest-aws.cluster.ts", "drills/upgrades/new-project.cluster.ts"];

/** Shell for a share of the budget of `search`, in seconds. */
const budget = (percent: number): string => `$((CI_SEARCH_SECONDS * ${percent} / 100))`;

const npm = (script: string): string => `npm run --silent ${script}`;

/** The patterns for folders of `__tests__/drills`. */
const drillsIn = (...folders: string[]): string[] =>
  folders.map((folder) => `drills/${folder}/**/*.cluster.ts`);

/** Tests of clusters. These poll for as long as they exist, so more of them at once use more processor time. */
function clusters(name: string, atOnce: number, files: readonly string[]): Step {
  return { name, weight: Math.min(atOnce, 2), atOnce, files, prefix: NEWEST_JQ };
}

/** A stage for the folder of drills that has its name. */
function drillStage(name: string, proves: string, { atOnce = 1, weight = 1 } = {}): Stage {
  return { name, tier: "clusters", proves, steps: [{ ...clusters(name, atOnce, drillsIn(name)), weight }] };
}

export const STAGES: readonly Stage[] = [
  {
    name: "test",
    tier: "gate",
    proves: "the README's test command: rules and constructs",
    steps: [
      {
        name: "test",
        weight: 2,
        files: ["**/*.test.ts"],
        commands: ['npm test -- --json --outputFile="$RESULTS"'],
      },
    ],
  },
  {
    name: "static",
    tier: "gate",
    proves: "types, lint and format are right, and no file names a private path or registry",
    steps: [
      { name: "lint", weight: 1, commands: [npm("lint -- --max-warnings=0"), "bash .ci/checks/library"] },
      { name: "types", weight: 1, commands: [npm("types")] },
      { name: "format", weight: 1, commands: ["npx --no-install prettier --check ."] },
      { name: "shell", weight: 1, commands: ["bash .ci/checks/shell"] },
      { name: "committed", weight: 1, commands: ["bash .ci/checks/committed"] },
    ],
  },
  {
    name: "smoke",
    tier: "gate",
    proves: "booted hosts become a cluster, and the package installs and keeps its API",
    steps: [
      clusters("hosts", 1, drillsIn("hosts")),
      {
        name: "package",
        weight: 1,
        commands: [npm("build"), npm("api"), npm("reference"), `${NEWEST_JQ} ${npm("test:package packed")}`],
      },
    ],
  },
  // last in the gate, because its many short files keep all cores busy to the end
  {
    name: "programs",
    tier: "gate",
    proves: "our commands work as processes, and the scripts of machines in a sandbox",
    steps: [
      {
        name: "programs",
        weight: 1,
        atOnce: 4,
        files: ["**/*.program.ts", "!simulation/**/*", ...THOROUGH.map((file) => `!${file}`)],
      },
    ],
  },
  {
    name: "thorough",
    tier: "clusters",
    proves: "the tests of programs and rules that take too long for the gate",
    steps: [{ name: "thorough", weight: 2, atOnce: 3, files: [...THOROUGH, ...KILLS] }],
  },
  {
    name: "kernel",
    tier: "clusters",
    proves: "on emulated machines: the firewall, Open vSwitch and limits hold, and data survives a power cut",
    steps: [{ ...clusters("kernel", 1, drillsIn("kernel")), weight: Infinity }],
  },
  {
    name: "aws",
    tier: "clusters",
    proves: "Terraform, the real AWS provider and checkov accept our stacks, and no secret leaks",
    steps: [
      clusters("terraform", 3, ["terraform/**/*.cluster.ts"]),
      {
        ...clusters("real-provider", 3, ["real-provider/*.cluster.ts", "!real-provider/default-stacks.*"]),
        prefix: `${NEWEST_JQ} ${OFFLINE}`,
      },
      {
        ...clusters("real-provider-defaults", 1, ["real-provider/default-stacks.cluster.ts"]),
        prefix: `${NEWEST_JQ} ${OFFLINE}`,
      },
      { name: "checkov", weight: 1, commands: ["bash .ci/checks/checkov"] },
    ],
  },
  {
    name: "rehearsals",
    tier: "clusters",
    proves: "deploys, changes and interrupts, on simulated machines",
    steps: [
      clusters("life-cycle", 3, [
        "cycle/cycle.cluster.ts",
        "cycle/interrupts.cluster.ts",
        "cycle/own-hosts.cluster.ts",
        "cycle/**/*.cluster.ts",
        "!cycle/guide.*",
      ]),
    ],
  },
  {
    name: "faults",
    tier: "clusters",
    proves: "deploys with injected faults, on simulated machines",
    steps: [{ ...clusters("faults", 1, ["faults/*.cluster.ts"]), weight: 2 }],
  },
  {
    name: "launcher",
    tier: "clusters",
    proves: "services stay up through failures and updates",
    steps: [
      // These mostly wait.
      {
        ...clusters("stay-up", 3, [
          "drills/stay-up/events.cluster.ts",
          "drills/stay-up/three-masters.cluster.ts",
          ...drillsIn("stay-up"),
        ]),
        weight: 1,
      },
      clusters("starts", 1, ["starts/*.cluster.ts"]),
    ],
  },
  {
    name: "packages",
    tier: "clusters",
    proves: "all packages install, and run the examples; the guide and npm start work",
    steps: [
      {
        name: "other-packages",
        weight: 1,
        commands: [
          npm("build -- --python --source-code"),
          `${NEWEST_JQ} ${npm("test:package new examples compose cdktn")}`,
          `${NEWEST_JQ} ${npm("test:package template git")}`,
          `${NEWEST_JQ} ${npm("test:package readme pnpm yarn")}`,
          `${NEWEST_JQ} ${npm("test:package python")}`,
        ],
      },
      { ...clusters("guide", 1, ["cycle/guide.cluster.ts"]), prefix: `${OLDEST_VERSIONS} ${NEWEST_JQ}` },
      clusters("commands", 1, ["cli/**/*.cluster.ts"]),
      { name: "start", weight: 1, commands: [`${NEWEST_JQ} npm start`] },
    ],
  },
  {
    name: "simulators",
    tier: "clusters",
    proves: "the simulators and the lab behave as recorded, and Debian 13's HAProxy, restic and apt work",
    steps: [
      clusters("simulated-clusters", 3, ["simulation/**/*.cluster.ts", "!simulation/lab/**/*"]),
      { name: "stand-ins", weight: 1, files: ["simulation/lab/programs/**/*.cluster.ts"] },
      { name: "booted-machines", weight: 1, files: ["simulation/lab/*.cluster.ts"] },
      { name: "simulated-machines", weight: 1, atOnce: 3, files: ["simulation/**/*.program.ts"] },
      {
        name: "debian-13",
        weight: 1,
        atOnce: 3,
        files: [
          "rootfs/router/*.program.ts",
          "rootfs/back-up-volume.program.ts",
          "rootfs/signatures.program.ts",
          "cli/commands/backups/*.program.ts",
        ],
        prefix: DEBIAN_13,
        repeats: true,
      },
    ],
  },
  drillStage("alerts", "each incident sends one message, and a deploy sends none", {
    atOnce: 2,
    weight: 0.5,
  }),
  drillStage("routes", "no request fails in updates, drains and renewals", { weight: 1.5 }),
  drillStage("volumes", "disks and backups keep every row through faults", { weight: 0.5 }),
  drillStage("jobs", "no run is missed or repeated while masters and agents fail"),
  drillStage("soak", "a cluster runs for long without leaks"),
  {
    name: "setup",
    tier: "clusters",
    proves: "machines join behind firewalls and proxies, or report why not; damage is noticed",
    steps: [clusters("setup", 2, drillsIn("refusals", "firewalls", "access", "files"))],
  },
  {
    name: "cloud",
    tier: "clusters",
    proves: "a cluster as on AWS recovers, changes its machines, and keeps tasks apart",
    steps: [clusters("cloud", 2, drillsIn("changes", "recovery", "isolation"))],
  },
  {
    name: "upgrades",
    tier: "clusters",
    proves: "booted clusters of earlier releases migrate with all their data",
    steps: [
      { name: "debian-jq", weight: 0.5, files: WITH_DEBIAN_JQ },
      {
        ...clusters("newest-jq", 2, [...drillsIn("upgrades"), ...WITH_DEBIAN_JQ.map((file) => `!${file}`)]),
        weight: 1.5,
      },
    ],
  },
  {
    name: "applications",
    tier: "clusters",
    proves: "real programs from images and Compose files work, and keep their data",
    steps: [
      clusters("applications", 3, drillsIn("applications", "containers", "compose", "addresses", "images")),
    ],
  },
  {
    name: "everyday",
    tier: "clusters",
    proves: "the everyday commands work on real programs, in a project that has installed the package",
    steps: [
      clusters("everyday", 1, drillsIn("everyday")),
      clusters("environments", 1, ["environments/*.cluster.ts"]),
    ],
  },
  {
    name: "servers",
    tier: "clusters",
    proves: "single and rented servers are set up, and grow",
    steps: [clusters("servers", 3, drillsIn("one-server", "rented", "saved-artifacts"))],
  },
  drillStage(
    "disasters",
    "one command recovers from a lost server, a lost laptop, or both, with backups in a real S3 server",
  ),
  drillStage(
    "roles",
    "the real AWS SDKs and restic keep the IAM role of their task, and no other task gets it",
  ),
  {
    name: "docker",
    tier: "clusters",
    proves: "Compose files behave as under a real Docker engine, apart from the deliberate differences",
    steps: [clusters("docker", 2, ["drills/docker/docker.cluster.ts", ...drillsIn("docker")])],
  },
  {
    name: "real-mesos",
    tier: "clusters",
    proves: "the drills that no simulated Mesos can play",
    blocker: process.env.LAB_PROGRAMS
      ? undefined
      : "set LAB_PROGRAMS to a folder with the real programs; docs/contributing/lab.md#with-the-real-programs says how to get them",
    steps: [
      {
        name: "real-mesos",
        weight: 2,
        hasRealMesos: true,
        commands: [
          npm(
            'drills -- --real-mesos --programs "$LAB_PROGRAMS" ${LAB_SYSTEM:+--system "$LAB_SYSTEM"} --results "$RESULTS"',
          ),
        ],
      },
    ],
  },
  {
    name: "search",
    tier: "searches",
    proves: "new seeds, mutants, random values and bad deploys find no fault",
    steps: [
      clusters("bad-deploys", 1, ["bad-deploys/*.cluster.ts"]),
      {
        ...clusters("random-deploys", 1, ["bad-deploys/*.cluster.ts"]),
        prefix: `SEEDS=${randomInt(2 ** 30)} SEARCH_SECONDS=${budget(20)} ${NEWEST_JQ}`,
        repeats: true,
      },
      { name: "mutants", weight: 1, commands: [npm(`mutants -- --seconds ${budget(80)}`)] },
      {
        name: "random-values",
        weight: 1,
        files: ["**/*.search.ts", ...KILLS.map((file) => `!${file}`)],
        prefix: `SEEDS=${randomInt(2 ** 30)} SEARCH_SECONDS=${budget(10)}`,
      },
      { name: "seeds", weight: 1, commands: [npm(`seeds -- --seconds ${budget(80)}`)] },
    ],
  },
];
