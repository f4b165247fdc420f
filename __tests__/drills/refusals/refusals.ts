import * as fs from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { ArtifactSource } from "../../../lib/machine/artifact-source";
import type { Route } from "../../../simulation/lab/programs/package/stand-ins";
import { aptSource, expiredRepository, foreignProgram, lacksLibrary, mesosOf } from "./bad-artifacts";
import type { Refusal } from "./refusal";
import { delayedBoot, refusedBoot } from "./refused-boot";

const HOURS = 3600;

/** Hosts on the lab's web server. */
const [MIRROR, ARTIFACTS] = ["packages.lab.internal", "artifacts.lab.internal"];

/** How long something is unavailable before it comes back, in seconds. */
const AWAY_SEC = 60;

const INSTALLED = "[[ -e /var/lib/cdktf-mesos/steps/install-node ]]";

/** Faults that must keep a single machine from becoming a node, and temporary ones that must not. */
export const REFUSED_MACHINES: readonly Refusal[] = [
  refusedBoot({
    name: "other-architecture",
    title: "an image for another processor (32-bit x86 in place of arm64)",
    circumstances: { image: { personality: "x86" } },
    check: "check-image",
    says: [/^'image' must be for amd64, got i[36]86;/],
  }),
  refusedBoot({
    name: "unknown-distribution",
    title: "an image of an unknown distribution",
    circumstances: { image: { files: { "usr/lib/os-release": 'ID=fedora\nVERSION_ID="41"\n' } } },
    check: "check-image",
    says: [/^'image' must be Ubuntu 22\.04, 24\.04 or 26\.04, or Debian 12 or 13, got fedora 41/],
  }),
  refusedBoot({
    name: "old-debian",
    title: "an image of Debian 11",
    circumstances: { image: { files: { "usr/lib/os-release": 'ID=debian\nVERSION_ID="11"\n' } } },
    check: "check-image",
    says: [/^'image' must be Ubuntu 22\.04, 24\.04 or 26\.04, or Debian 12 or 13, got debian 11/],
  }),
  refusedBoot({
    name: "cgroup-v1",
    title: "a host with control groups of version 1",
    circumstances: { image: { controlGroups: "v1" } },
    check: "check-image",
    says: [/got v1;/, /boot it with systemd\.unified_cgroup_hierarchy=1/],
  }),
  ...(fs.existsSync("/sys/fs/cgroup/unified") ? [hybrid()] : []),
  refusedBoot({
    name: "small-disk",
    title: "a disk that is full before anything is installed",
    circumstances: { image: { varMiB: 1024 } },
    check: "check-image",
    says: [/^\/var must have 4096 MiB free, got \d+ MiB; take a larger volume/],
  }),
  refusedBoot({
    name: "clock-behind",
    title: "a clock that is hours behind (simulated: the metadata service's is ahead)",
    circumstances: { metadataOffSec: 5 * HOURS },
    check: "check-image",
    says: [
      /^the clock must be right, got -1(?:799\d|800\d) s off the metadata service's; is a time service running/,
    ],
  }),
  refusedBoot({
    name: "clock-ahead",
    title: "a clock that is hours ahead (simulated: the metadata service's is behind)",
    circumstances: { metadataOffSec: -5 * HOURS },
    check: "check-image",
    says: [
      /^the clock must be right, got 1(?:799\d|800\d) s off the metadata service's; is a time service running/,
    ],
  }),
  refusedBoot({
    name: "settings-incomplete",
    title: "missing settings (in the user-data)",
    file: ["/etc/cdktf-mesos/node.env", (env) => env.replace(/^(?:MASTERS|WEAVE_MTU)=.*\n/gm, "")],
    check: "check-image",
    says: [/node\.env lacks: MASTERS WEAVE_MTU/],
  }),
  refusedBoot({
    name: "wrong-checksum",
    title: "a file that differs from its checksum",
    sources: () => ({
      mesos: [ArtifactSource.download(`https://${ARTIFACTS}/weave`, { sha256: "0".repeat(64) })],
    }),
    check: "install-node",
    says: [
      /^'artifacts\.mesos' must be what its sha256 says, got another file from https:\/\/artifacts\.lab\.internal\/weave;/,
      /wanted 0{64}, got [0-9a-f]{64}$/,
    ],
  }),
  refusedBoot({
    name: "artifacts-gone",
    title: "an unreachable artifact server",
    circumstances: { hostsGone: [ARTIFACTS] },
    check: "install-node",
    says: [/^'artifacts\.node' must name a way that works, got download https:.* \(curl: \(\d+\) .+\)$/],
  }),
  refusedBoot({
    name: "artifacts-silent",
    title: "an artifact server that accepts requests but never answers",
    circumstances: { hostsSilent: [ARTIFACTS] },
    check: "install-node",
    says: [
      /^'artifacts\.node' must name a way that works, got download https:.* \(curl: \(28\) Operation too slow/,
    ],
  }),
  refusedBoot({
    name: "mirror-gone",
    title: "an unreachable mirror of the distribution",
    circumstances: { hostsGone: [MIRROR] },
    check: "install-node",
    says: [
      /^cannot install .*jq.*: E: .*packages\.lab\.internal/,
      /a machine needs a way to its distribution's repositories/,
    ],
  }),
  delayedBoot({
    name: "hosts-return",
    title: "a mirror and then an artifact server that are unreachable for a minute each",
    circumstances: { hostsGone: [MIRROR, ARTIFACTS] },
    meanwhile: async (machine) => {
      await machine.until("systemctl --quiet is-active sshd || systemctl --quiet is-active ssh", 120);
      await sleep(AWAY_SEC * 1000);
      await machine.setCircumstances({ hostsGone: [ARTIFACTS] });
      await machine.until("command -v jq", 300);
      await sleep(AWAY_SEC * 1000);
      await machine.setCircumstances({});
    },
  }),
  delayedBoot({
    name: "key-expired",
    title: "a repository whose key has expired",
    sources: expiredRepository,
  }),
  refusedBoot({
    name: "key-unknown",
    title: "a repository signed by another key",
    sources: ({ standIns }) => ({
      mesos: [aptSource({ ...(standIns.routes.mesos[0] as Route), keyFingerprint: "A".repeat(40) })],
    }),
    check: "install-node",
    says: [
      /^'artifacts\.mesos' must name a way that works, .* \(its key must have the fingerprint A{40}, got [0-9A-F]{40}/,
    ],
  }),
  refusedBoot({
    name: "resolver-silent",
    title: "a resolver that does not answer",
    circumstances: { resolverSilent: true },
    check: "install-node",
    says: [/^cannot install .*jq.*: E: .*resolv/, /DNS/],
  }),
  delayedBoot({
    name: "resolver-returns",
    title: "a resolver that does not answer for a minute",
    circumstances: { resolverSilent: true },
    meanwhile: async (machine) => {
      await machine.until("systemctl --quiet is-active systemd-resolved", 120);
      await sleep(AWAY_SEC * 1000);
      await machine.setCircumstances({});
    },
  }),
  refusedBoot({
    name: "metadata-silent",
    title: "a metadata service that does not answer",
    role: "agent",
    circumstances: { metadataSilent: true },
    check: "configure-node",
    says: [/^the metadata service at 169\.254\.169\.254 does not answer; is it turned off\?/],
  }),
  delayedBoot({
    name: "metadata-late",
    title: "a metadata service that answers only after half a minute",
    circumstances: { metadataSilent: true },
    meanwhile: async (machine) => {
      await machine.until(INSTALLED, 400);
      await sleep((AWAY_SEC / 2) * 1000);
      await machine.setCircumstances({});
    },
  }),
  refusedBoot({
    name: "routes-damaged",
    title: "a truncated table of artifacts (in the user-data)",
    file: ["/etc/cdktf-mesos/artifacts.json", (json) => json.slice(0, json.length / 2)],
    check: "install-node",
    says: [/artifacts\.json must be JSON.*got: /, /terraform apply -replace/],
  }),
  refusedBoot({
    name: "disk-fills",
    title: "a disk that becomes full while packages are installed",
    circumstances: { image: { varMiB: 6144 } },
    meanwhile: async (machine) => {
      // the brackets keep pgrep from finding itself; while apt writes, the requested size may already be too small
      const shrink = "mount -o remount,size=$(df --output=used --block-size=1K /var | tail -n 1)k /var";
      await machine.until(`pgrep -f '[a]pt-get .*zookeeper' && ${shrink}`, 300);
    },
    check: "install-node",
    says: [/^\/var has only \d+ MiB left; take a larger volume/],
  }),
  refusedBoot({
    name: "library-missing",
    title: "a program that lacks a library",
    sources: (world) => mesosOf(world, "lacks-library", lacksLibrary()),
    check: "install-node",
    says: [
      /^mesos-master lacks libraries: libq\.so\.6;/,
      /'artifacts\.mesos' must be built for this distribution/,
    ],
  }),
  refusedBoot({
    name: "program-foreign",
    title: "a program that does not run (one for another processor)",
    sources: (world) => mesosOf(world, "foreign", foreignProgram()),
    check: "install-node",
    says: [/^mesos-master does not run: .*[Ee]xec format error/, /'artifacts\.mesos' must be built for this/],
  }),
];

/** Control groups of both versions. Machines have them only on a host that has them too. */
function hybrid(): Refusal {
  return refusedBoot({
    name: "cgroup-hybrid",
    title: "a host with control groups of both versions (where the lab's own host is one)",
    circumstances: { image: { controlGroups: "hybrid" } },
    check: "check-image",
    says: [/got v1 and v2 \(hybrid\);/, /boot it with systemd\.unified_cgroup_hierarchy=1/],
  });
}
