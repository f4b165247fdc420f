import * as fs from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { LabMachine } from "../../../simulation/lab";
import { build, keyOf, prepareCache } from "../../../simulation/lab/cache";
import { RESOLVER } from "../../../simulation/lab/cloud-init-seed";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { publishHello } from "../everyday/hello";
import { changedLines } from "../changed-lines";
import { useProgram } from "../edit-project";
import { describeStory, type RunOptions, type Steps } from "../harness";
import type { PlainHost } from "../hosts/boot-hosts";
import { changedSince, footprints } from "../hosts/footprint";
import { mustSucceed, runScript } from "../lab-cluster";
import { bootHost } from "../one-server/server-stack";
import { requireText } from "../require-text";
import { IMAGE } from "./declared";
import { KEPT_DATA, writeNote } from "./notes";
import { rentedLab } from "./rented-lab";
import { DEPLOY, DESTROY, type Shell, shellOf } from "./shell";

/** The folder `packages`, from that of the lab. */
const PACKAGES = "../../__tests__/drills/rented/packages";
const REPOSITORIES = "artifacts.lab.internal/owner";

/** Lines of a footprint that the upgrade changes. `checkUpgraded` looks at them more closely. */
const UPGRADED = /uuid|package openssh-server |runsvdir\/default\/ssh |\d \/etc\/(passwd|group|g?shadow)$/;

/** Terraform leaves the scripts of its provisioners, beside the empty folder for uploads. */
const PROVISIONERS = /\/home\/admin\/\.cdktf-mesos(-\d+\.sh)? ?$/;

const SSHD = "dpkg-query --show --showformat '${Version} ${db:Status-Status}' openssh-server";

/** How long the upgrade goes on after the deploy has reached the host, in milliseconds. */
const HOLD_MS = 45_000;

describeStory({
  name: "rented-programs",
  title:
    "a host with uutils, sudo-rs, resolvconf and an upgrade under way runs a volume, and is left as it was",
  machines: rentedLab(),
  start: otherPrograms,
});

/** A host with uutils, sudo-rs and resolvconf, which is upgrading its sshd when the deploy begins. */
async function otherPrograms(place: LabPlace, { print }: RunOptions): Promise<Steps> {
  const server = await bootHost(place.lab, 1, "master-agent");
  const { host, machine } = server;
  await replacePrograms(machine, place, print);
  await publishHello(place.standIns.artifacts, "hello", IMAGE);
  const project = await place.startProject({ context: { labRented: { host } } });
  useProgram(project, "rented");
  const env = { RESTIC_REPOSITORY: path.join(place.directory, "backups"), RESTIC_PASSWORD: "canary-backups" };
  const type = shellOf(project, print, env);
  const [before, accounts] = [await footprints([server]), await accountsOf(machine)];
  return {
    "a host with a taken port and an overlapping network is refused for both, and stays unchanged": () =>
      refuse(server, type),
    "a deploy begins during an upgrade of sshd, and succeeds": () => deployDuringUpgrade(machine, type),
    "exec finds a volume, a single file, a tmpfs and an extra host": () => writeNote(type, machine, "saved"),
    "a restore brings back the data of the backup": async () => {
      await type("cdktf-mesos backup");
      await writeNote(type, machine, "later");
      await type("cdktf-mesos restore data --auto-approve");
      requireText("the note", await type("cdktf-mesos exec notes -- cat /data/note"), /^saved$/m);
    },
    "a destroy leaves the host as it was, apart from the upgrade and the volume's data": async () => {
      await type(DESTROY);
      await changedSince([server], before, new RegExp(`${KEPT_DATA.source}|${UPGRADED.source}`));
      await checkUpgraded(machine, accounts);
      await checkPrograms(machine);
    },
  };
}

async function replacePrograms(
  machine: LabMachine,
  { standIns }: LabPlace,
  print: RunOptions["print"],
): Promise<void> {
  const { tree, system } = await prepareCache(print, "debian-13");
  const folder = `${tree}-owner-${keyOf([PACKAGES])}`;
  await build(folder, `${PACKAGES}/build-repositories`, [tree], print, system);
  fs.symlinkSync(folder, path.join(standIns.artifacts, REPOSITORIES));
  const script = fs.readFileSync(path.join(__dirname, "replace-programs.sh"), "utf8");
  await runScript(machine, script, `http://${REPOSITORIES}`, RESOLVER);
  await checkPrograms(machine);
}

/** @throws Error unless the host uses uutils and sudo-rs, finds names, and has a resolv.conf that follows resolvconf */
async function checkPrograms(machine: LabMachine): Promise<void> {
  const versions = await runScript(
    machine,
    "su --login admin --command 'sudo ls --version && sudo --version' 2>&1",
  );
  requireText("the versions", versions, /uutils.*sudo-rs/s);
  await mustSucceed(machine, "getent", "hosts", "packages.lab.internal");
  await runScript(
    machine,
    "resolvconf -a tun0 <<<'search vpn.example.com' && grep vpn.example.com /etc/resolv.conf && resolvconf -d tun0",
  );
}

async function refuse(server: PlainHost, type: Shell): Promise<void> {
  const { machine } = server;
  await runScript(
    machine,
    "systemd-run --unit=owner --socket-property=ListenStream=5050 true && ip route add 10.32.5.0/24 dev eth0",
  );
  const before = await footprints([server]);
  const output = await type(DEPLOY, 1);
  for (const problem of [/tcp\/5050/, /10\.32\.5\.0\/24/]) requireText("the refusal", output, problem);
  await changedSince([server], before, PROVISIONERS);
  await runScript(machine, "systemctl stop owner.socket && ip route delete 10.32.5.0/24");
}

async function deployDuringUpgrade(machine: LabMachine, type: Shell): Promise<void> {
  await runScript(
    machine,
    "touch /run/hold-upgrade && systemd-run --setenv=DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends openssh-server",
  );
  await within(120, "the upgrade", async () =>
    requireText("sshd", await runScript(machine, SSHD), /half-installed/),
  );
  const finishUpgrade = async () => {
    await within(600, "the setup of the host", () =>
      mustSucceed(machine, "pgrep", "--full", "bin/adopt-host"),
    );
    await sleep(HOLD_MS);
    await mustSucceed(machine, "rm", "/run/hold-upgrade");
  };
  await Promise.all([type(DEPLOY), finishUpgrade()]);
}

/** @throws Error unless the new sshd runs, and the user and the group of its dependency are the only new accounts */
async function checkUpgraded(machine: LabMachine, accounts: readonly string[]): Promise<void> {
  requireText("sshd", await runScript(machine, SSHD), /\+lab1 installed$/);
  await runScript(machine, "systemctl is-active ssh && uuidgen");
  const changed = changedLines(accounts, await accountsOf(machine)).map((line) => line.split(":")[0]);
  requireText("the changed accounts", changed.join(), "+ uuidd,+ uuidd");
}

async function accountsOf(machine: LabMachine): Promise<string[]> {
  return (await mustSucceed(machine, "cat", "/etc/passwd", "/etc/group")).split("\n");
}
