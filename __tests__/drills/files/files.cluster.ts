// Every file that we put on a machine must be listed, and a check must notice when it is damaged. There are always a master and two agents.
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { describeCluster, lab, type RunOptions } from "../harness";
import { mustSucceed, runScript } from "../lab-cluster";
import { bash, bootCluster, type ClusterNode, join } from "./booted-cluster";
import { breakEachFile } from "./break-files";
import { FACTS_OF_AGENTS, FILE_CASES, KEY_CASES, NOT_TAKEN } from "./file-cases";
import { nodeFiles } from "./file-list";
import { prepareProbes, type ProbedNodes } from "./probes";

const COUNT = new Set([...Object.values(FILE_CASES), ...Object.values(KEY_CASES)].flat()).size;

const BIN = "/opt/cdktf-mesos/bin";

/** The installed programs, which are all that an image keeps of a node. */
const INSTALLED =
  /^(?:\/usr\/local\/bin\/weave|\/var\/lib\/cdktf-mesos\/artifacts\/[\w.]+|\/opt\/cdktf-mesos-node\/.*)$/;

type Nodes = ProbedNodes & Pick<RunOptions, "source" | "print">;

describeCluster(
  { name: "files", masters: 1, agents: 2, machines: lab(), start, recover: untilHealthy },
  (drill) => {
    drill("files-listed", "a master and an agent have exactly the listed files", listFiles);
    drill("files-settings", "a master and an agent have exactly the listed settings", listSettings);
    drill(
      "files",
      `each of ${COUNT} files and settings of a master and an agent is deleted or changed, one after another: a check reports exactly that`,
      breakAll,
      { lasting: true },
    );
    drill(
      "files-boot-again",
      "the boot command runs again: no file changes, and the cluster is healthy",
      bootAgain,
    );
    drill(
      "files-forgotten",
      "a reset of a machine's identity removes all but the installed programs",
      forget,
      { lasting: true },
    );
    drill("files-recreated", "that machine boots as a new node, like one from its image", bootAsNew, {
      after: ["files-forgotten"],
      lasting: true,
    });
  },
);

async function start(place: LabPlace, { source, print }: RunOptions): Promise<Nodes> {
  return { ...(await prepareProbes(await bootCluster(place, source))), source, print };
}

function untilHealthy({ master }: Nodes): Promise<string> {
  return runScript(master.machine, `${BIN}/cluster-status --wait 60 2 1`);
}

/** The files of a node, which must include those of its user-data. */
async function filesOf(node: ClusterNode): Promise<readonly string[]> {
  const found = await nodeFiles(node);
  expect(found).toEqual(expect.arrayContaining(node.files.map(({ path }) => path)));
  return found;
}

async function listFiles({ master, free }: Nodes): Promise<void> {
  for (const node of [master, free]) {
    const known = [...FILE_CASES[node.role].map(({ file }) => file), ...Object.keys(NOT_TAKEN[node.role])];
    expect(await filesOf(node)).toEqual([...new Set(known)].sort());
  }
}

async function listSettings({ master, free }: Nodes): Promise<void> {
  for (const node of [master, free]) {
    const keys = await sortedLines(node, "sed -n 's/=.*//p' /etc/cdktf-mesos/{node,facts}.env");
    const unread = node.role === "master" ? FACTS_OF_AGENTS : [];
    expect(keys).toEqual([...new Set([...KEY_CASES[node.role].map(({ key }) => key), ...unread])].sort());
    expect(keys).toHaveLength(14);
  }
}

async function breakAll(nodes: Nodes): Promise<void> {
  const outcomes = await breakEachFile(nodes, ({ file, missed, seconds }) =>
    nodes.print(`${seconds.toFixed(0).padStart(5)} s  ${missed ? "reported" : "NOT REPORTED"}: ${file}`),
  );
  expect(outcomes.filter(({ missed }) => !missed)).toEqual([]);
  expect(outcomes).toHaveLength(COUNT);
}

async function bootAgain(nodes: Nodes): Promise<void> {
  const checksums = "find /etc/cdktf-mesos /opt/cdktf-mesos /etc/systemd -type f -exec sha256sum {} +";
  for (const node of [nodes.master, nodes.free, nodes.full]) {
    const before = await sortedLines(node, checksums);
    await mustSucceed(node.machine, `${BIN}/boot-node`);
    expect(await sortedLines(node, checksums)).toEqual(before);
  }
  await untilHealthy(nodes);
}

async function forget({ free }: Nodes): Promise<void> {
  expect(await runScript(free.machine, `${BIN}/forget-identity 2>&1 >/dev/null`)).toContain("nobody now");
  // Only files that are newer than this one are listed.
  await bash(free, "touch --date=@0 /etc/machine-id");
  const left = (await nodeFiles(free)).filter((file) => /weave|mesos/.test(file));
  expect(left.filter((file) => !INSTALLED.test(file))).toEqual([]);
  expect(left).not.toEqual([]);
}

const ACTIVE_AGENTS = `source /etc/cdktf-mesos/facts.env
curl -sf --config /etc/cdktf-mesos/secrets/curl "http://$NODE_ADDRESS:5050/slaves" | jq -r '.slaves[] | select(.active) | .id'`;

async function bootAsNew({ master, free, full, source }: Nodes): Promise<void> {
  const before = await sortedLines(master, ACTIVE_AGENTS);
  const secrets = await mustSucceed(full.machine, "cat", "/run/handed.env");
  await free.machine.pullPlug();
  await free.machine.switchOn();
  await join(free, secrets.trim(), source);
  await filesOf(free);
  const after = await sortedLines(master, ACTIVE_AGENTS);
  expect(after).toHaveLength(2);
  expect(before).not.toEqual(expect.arrayContaining(after));
}

async function sortedLines({ machine }: ClusterNode, script: string): Promise<string[]> {
  return (await runScript(machine, script)).trim().split("\n").sort();
}
