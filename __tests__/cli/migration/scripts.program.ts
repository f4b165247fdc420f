// The migration's scripts run on the files of the recorded machines, and on real processes.
import { IMAGE_VARIABLE } from "../../../lib/contracts/image-settings";
import { imageOf } from "../../../machines/agent/start/image";
import { FORMAT } from "../../../lib/contracts/format";
import { MIGRATION_FOLDER } from "../../../cli/migration/facts";
import { parseFiles } from "../../../cli/migration/read-facts";
import { launcherRoot, readTasks } from "../../../cli/migration/read-tasks";
import { shellWord } from "../../../lib/contracts/shell-word";
import { outdatedIds, recordedCluster } from "../../fixtures/releases";
import { OldMachine } from "./old-machine";

const FINE = { status: 0, stderr: "" };

let machine: OldMachine;
afterEach(() => machine.remove());

const MACHINES = outdatedIds()
  .map(recordedCluster)
  .flatMap(({ id, machines }) =>
    machines.map((one) => [`${one.roles.join(" and ")} of ${id}`, one] as const),
  );

describe.each(MACHINES)("the %s", (_, recorded) => {
  const { files, links, omitted, roles } = recorded;
  const root = launcherRoot(files);
  const paths = [...Object.keys(files), ...Object.keys(links), ...omitted];
  const isMaster = roles.includes("master");
  beforeEach(() => (machine = new OldMachine(recorded)));

  if (isMaster)
    it("prints all that the plan reads of its tasks", () => {
      const all = { ...files, ...Object.fromEntries(Object.keys(links).map((path) => [path, ""])) };
      const tasks = readTasks([parseFiles(machine.run("read-machine").stdout)], new Set());

      expect(tasks).not.toEqual([]);
      expect(tasks).toEqual(readTasks([all], new Set()));
    });

  if (isMaster)
    it("loses the archives of its tasks' files, which the next launcher would call damaged", () => {
      const archive = `${root}/files/web/${"0".repeat(64)}`;
      const lines = [
        `mkdir -p ${root}/files/web`,
        `: >${archive}`,
        `retire-launcher ${root} remove ${FORMAT}`,
      ];

      expect(machine.run(lines.join("\n"))).toMatchObject(FINE);
      expect(machine.has(archive)).toBe(false);
    });

  it("loses its definitions and units, and keeps its data and records, also if each step is repeated", () => {
    const ofLauncher = ["halt-master", "stop", `remove ${FORMAT}`].map(
      (step) => `retire-launcher ${root} ${step}`,
    );
    const steps = [...(isMaster ? ofLauncher : []), "retire-node", "remove-docker"];
    const lines = steps.flatMap((step) => [step, step]);
    const matching = (...patterns: RegExp[]) =>
      paths.filter((path) => patterns.some((one) => one.test(path)));
    const kept = matching(
      /^\/var\/lib\/cdktf-mesos(?:-volumes|\/(?:backups|router|states))\//,
      /^\/etc\/cdktf-mesos\/(?:node\.env|held-volumes|volume-owners|secrets\/(?!joined|mesos-dns))/,
      /\/launcher\/(?:addresses|events|images|owners|pins)\b|\.(?:runs|scale)$/,
    );
    const definitions = matching(/\/launcher\/(?:tasks|jobs)\/.*\.(?:json|wanted|job)$/);
    const started = matching(/\.wants\/mesos-|\/secrets\/joined$|\/launcher\/bin\//);

    expect(machine.run(lines.join("\n"))).toMatchObject(FINE);
    expect(kept.filter((path) => !machine.has(path))).toEqual([]);
    expect([...definitions, ...started].filter((path) => machine.has(path))).toEqual([]);
    expect(
      definitions.filter((path) => !machine.has(path.replace(root, `${MIGRATION_FOLDER}/launcher`))),
    ).toEqual([]);
  });
});

it("takes the network of an old container off Weave's bridge, also if it has outlived the task", () => {
  machine = new OldMachine();
  const lines = `
    mkdir /sys && mount -t sysfs sysfs /sys
    touch /tmp/kept && unshare --net=/tmp/kept true
    ip link add weave type bridge
    ip link add vethwe-bridge master weave type veth peer name vethwe-pcap
    ip link add vethwepl1 master weave type veth peer name eth0 netns /tmp/kept
    ip link add other type veth peer name eth1 netns /tmp/kept
    retire-node
    ls /sys/class/net`;

  const { stdout, ...run } = machine.run(lines);

  expect(run).toEqual(FINE);
  expect(stdout.match(/^(?:other|veth|weave).*/gm)).toEqual([
    "other",
    "vethwe-bridge",
    "vethwe-pcap",
    "weave",
  ]);
});

it("keeps the pulled images of formats 5 and 6, with their settings where agents now read them", () => {
  machine = new OldMachine();
  const Env = ["A=b", "CDKTF_MESOS_IMAGE_USER=app", "CDKTF_MESOS_IMAGE_DIGEST=sha256:1"];
  const file = "/var/lib/mesos/store/docker/layers/sha256:2.1.configuration";
  const lines = `
    mkdir -p /var/lib/cdktf-mesos "$(dirname ${file})"
    echo volumes >/var/lib/cdktf-mesos/images-have-settings
    echo '${JSON.stringify({ config: { User: "app", Volumes: { "/db": {} }, Env } })}' >${file}
    retire-node >/dev/null; retire-node >/dev/null
    cat ${file}`;

  const { stdout, ...run } = machine.run(lines);

  const [own, settings, ...others] = JSON.parse(stdout).config.Env as string[];
  expect([run, own, others]).toEqual([FINE, "A=b", []]);
  expect(imageOf(settings?.replace(`${IMAGE_VARIABLE}=`, ""))).toMatchObject({
    user: "app",
    digest: "sha256:1",
    volumes: ["/db"],
  });
});

describe("the data in a container", () => {
  const [TASK, FOLDER] = ["db-1-20260101000000", `/my "db's" $files`];
  const ARCHIVE = `${MIGRATION_FOLDER}/copy.tar`;

  /** The folder is an absolute link. The image is mounted only for the task, which writes a last row when it is asked to stop. */
  const START = `
    folder=${shellWord(FOLDER)}
    mkdir /image /real
    echo 'of the agent' >/real/rows
    export folder task='trap "sleep 0.2; echo last >>/real/rows; exit" TERM; echo ready; while :; do sleep 0.05; done'
    mkfifo /tmp/ready
    MESOS_EXECUTOR_ID=${TASK} unshare --mount bash -ec '
      mount -t tmpfs image /image && cd /image && with_programs .
      mkdir -m 0750 real && ln -s /real ".$folder"
      echo first >real/rows && head -c 2M /dev/urandom >real/large && chmod 0600 real/*
      chroot . bash -c "$task"; true' >/tmp/ready 2>/dev/null &
    read -r </tmp/ready
    save() { containers save 20 <<<"${TASK} copy.tar $folder"; }
    show() { tar -tvf ${ARCHIVE} | cut -c 1-10 | sort; tar -xOf ${ARCHIVE} ./rows; }
  `;
  const WHOLE = "-rw-------\n-rw-------\ndrwxr-x---\nfirst\nlast\n";

  beforeEach(() => (machine = new OldMachine()));

  it("is measured", () => {
    const { stdout } = machine.run(`${START} containers measure <<<"${TASK} $folder\n${TASK} /missing"`);

    expect(stdout).toMatch(/^20\d\d\n-\n *\d+\n$/);
  });

  it("is copied with its modes and the last writes of its task, and a second run keeps that copy", () => {
    expect(machine.run(`${START} save; wait; save; show`)).toMatchObject({ ...FINE, stdout: WHOLE });
  });

  it("outlasts its task while the disk is full, and is copied once there is room", () => {
    const { stdout, stderr } = machine.run(`${START}
      mount -t tmpfs -o size=1M disk /var/lib/cdktf-mesos
      save || ls ${MIGRATION_FOLDER}
      wait
      mount -o remount,size=8M /var/lib/cdktf-mesos
      save; show`);

    expect(stderr).toContain(`${FOLDER} of ${TASK} could not be copied`);
    expect(stdout).toBe(WHOLE);
  });

  it("is reported as missing if its task has ended before", () => {
    const { status, stderr } = machine.run(`containers save 1 <<<"${TASK} copy.tar /data"`);

    expect([status, machine.has(ARCHIVE)]).toEqual([1, false]);
    expect(stderr).toContain(`${TASK} has ended before its folder /data was copied`);
  });
});
