import { existingClusters } from "../../../simulation/terraform/existing-clusters";

const evaluate = async (texts: readonly unknown[]) =>
  texts.map((text) => (String(text).includes("${") ? undefined : String(text)));

/** A stack whose launcher is on these hosts. */
function stackOn(hosts: readonly string[], masterUrl: string) {
  const launchers = hosts.map((host, index) => [
    `Launcher${index}`,
    { triggers: { master_url: masterUrl, launchers: "3" }, connection: { host } },
  ]);
  return { resource: { null_resource: Object.fromEntries(launchers) } };
}

describe("existingClusters", () => {
  it.each([
    ["zk://10.1.0.1:2181,10.1.0.2:2181/mesos", ["10.1.0.1", "10.1.0.2"]],
    ["zk://name:secret@10.1.0.1:2181/mesos", ["10.1.0.1"]],
    ["10.1.0.1:5050", ["10.1.0.1"]],
  ])("reads the masters of %s", async (url, masters) => {
    const hosts = ["198.51.100.1", "198.51.100.2"];

    expect(await existingClusters(stackOn(hosts, url), evaluate)).toEqual([{ hosts, masters }]);
  });

  it("finds none if the hosts are known only after a deployment", async () => {
    const stack = stackOn(["${aws_instance.Master.public_ip}"], "10.1.0.1:5050");

    expect(await existingClusters(stack, evaluate)).toEqual([]);
  });

  it("leaves out connections that install no launcher", async () => {
    const stack = { resource: { null_resource: { Setup: { connection: { host: "10.1.0.1" } } } } };

    expect(await existingClusters(stack, evaluate)).toEqual([]);
  });
});
