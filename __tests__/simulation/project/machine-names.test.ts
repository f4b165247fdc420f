import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { nameInCluster } from "../../../simulation/project/machine-names";
import { temporaryDirectory } from "../rehearsal/support";

const { directory, remove } = temporaryDirectory();
afterAll(remove);

const cluster = {
  masters: [{ host: "10.0.0.4", instance_id: "i-1" }],
  agents: [{ host: "192.0.2.12" }, { host: "192.0.2.13", name: "nas" }, { host: "192.0.2.14" }],
};

it.each([
  ["one on AWS behind a bastion", "master-1", { id: "i-1", name: "blog-master-1", addresses: [] }],
  ["a host without a name", "agent-1", { id: "host-1", name: "192.0.2.12", addresses: ["127.20.0.2"] }],
  ["a host with a name", "nas", { id: "host-2", name: "nas", addresses: ["127.20.0.3"] }],
  ["one of an existing cluster", "agent-3", { id: "other", name: "other", addresses: ["192.0.2.14"] }],
  ["one that no output lists", "blog-bastion", { id: "i-2", name: "blog-bastion", addresses: [] }],
])("a simulated machine, %s, is called %s", (_, name, machine) => {
  const state = { outputs: { mesos_cluster_blog_0123abcd: { value: cluster } } };
  writeFileSync(join(directory, "terraform.blog.tfstate"), JSON.stringify(state));

  expect(nameInCluster(directory, machine).name).toBe(name);
});
