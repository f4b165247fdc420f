import * as packet from "dns-packet";
import { LABELS } from "../../../../lib/contracts/definition-format";
import { MesosDns } from "../../../../simulation/rehearsal/task-network/mesos-dns";
import { ModelCluster, taskOf } from "../mesos/model";

it("gives an application on an existing cluster its own aliases, and the short names of all tasks", async () => {
  const [cluster, dns] = [new ModelCluster(), new MesosDns()];
  for (const [index, application] of ["blog", "wiki"].entries()) {
    const labels = { labels: [{ key: LABELS.names, value: `${application} db` }] };
    const container = { type: "MESOS" as const, network_infos: [{ name: "weave-aliases", labels }] };
    const process = cluster.execute({ ...taskOf(`${application}-db`), container });
    const { framework = "", task } = cluster.execution(process).state;
    const status = { address: `10.32.0.${index + 1}`, network: "weave-aliases", pid: 1 };
    const update = { state: "TASK_RUNNING", source: "SOURCE_EXECUTOR", container: status } as const;
    cluster.happen({ kind: "status", framework, task: task.task_id.value, update });
  }
  dns.update(cluster.state);
  const ask = async (name: string, application: string) => {
    const query = packet.encode({ type: "query", questions: [{ name, type: "A" }] });
    const answer = (await dns.answer(query, "10.32.0.9", [application])) as Buffer;
    return packet.decode(answer).answers?.map((one) => "data" in one && one.data);
  };

  expect(await Promise.all([ask("db", "blog"), ask("db", "wiki"), ask("wiki-db", "blog")])).toEqual([
    ["10.32.0.1"],
    ["10.32.0.2"],
    ["10.32.0.2"],
  ]);
});
