import type { TestMachine } from "./test-machine";

/** A plugin that makes a bridge of its own with the CNI project's, and gives every container the same address. */
const PLUGIN = `#!/bin/bash
export CNI_PATH=/usr/lib/weave/router PATH=/usr/bin:/bin
echo "$CNI_COMMAND $CNI_IFNAME" >>/run/plugin.log
jq '. + {type: "bridge", bridge: "test0", isGateway: true, ipam: {type: "static", dns, routes: [{dst: "0.0.0.0/0"}],
  addresses: [{address: "10.33.0.9/24", gateway: "10.33.0.1"}]}}' | $CNI_PATH/bridge
`;

const NETWORK = {
  cniVersion: "0.2.0",
  name: "weave",
  type: "test-net",
  dns: { nameservers: ["10.77.0.12"], search: ["mesos-executeinstance.weave.local"] },
};

/** Installs the plugin of a network named `weave` on an agent's machine. */
export async function installNetwork(agent: TestMachine): Promise<void> {
  await agent.write("/opt/cni/bin/test-net", PLUGIN);
  await agent.shell("chmod +x /opt/cni/bin/test-net");
}

/** Writes the network's file. */
export async function writeNetwork(agent: TestMachine): Promise<void> {
  await agent.write("/etc/test/cni/weave.conf", JSON.stringify(NETWORK));
}
