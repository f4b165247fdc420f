/** Synthesizes shapes of the library that the app does not have, for checkov: a stack for each. */
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";

import {
  FlowLogs,
  type INetwork,
  MesosCluster,
  MesosTask,
  NatGateways,
  Network,
  NetworkLoadBalancer,
  type NetworkProps,
  type RouterOptions,
  TaskSecret,
} from "../../lib";

const KEY = "arn:aws:kms:eu-west-1:123456789012:key/00000000-0000-4000-8000-000000000000";
const SSH = { privateKeyFile: "~/.ssh/id_ed25519" };

const SHAPES: Readonly<Record<string, (stack: TerraformStack) => void>> = {
  private: (stack) => {
    const props: NetworkProps = {
      networkName: "demo",
      natGateways: NatGateways.ONE,
      flowLogs: FlowLogs.cloudWatch(365, KEY),
    };
    const secrets = {
      PASSWORD: TaskSecret.fromParameter("/web/password", { keyArn: KEY }),
      TOKEN: TaskSecret.fromSecretsManager("web/token"),
    };
    const mesos = cluster(stack, new Network(stack, "Network", props), { cidrs: ["0.0.0.0/0"] });
    const routes = [{ host: "web.example.com", port: 80 }];
    new MesosTask(stack, "Web", { cluster: mesos, taskName: "web", image: "nginx:1.29.3", secrets, routes });
    const names = { domainNames: ["web.example.com"], hostedZoneId: "Z0123456789ABC" };
    new NetworkLoadBalancer(stack, "Balancer", { cluster: mesos, ...names });
  },
  "imported-network": (stack) => {
    const network = Network.fromAttributes(stack, "Network", {
      vpcId: "vpc-0123456789abcdef0",
      vpcCidr: "10.0.0.0/16",
      reservedCidr: "10.0.0.0/24",
      availabilityZones: ["eu-west-1a", "eu-west-1b"],
      privateSubnetIds: ["subnet-0123456789abcdef0", "subnet-0123456789abcdef1"],
      privateRouteTableIds: ["rtb-0123456789abcdef0", "rtb-0123456789abcdef1"],
    });
    cluster(stack, network);
  },
  "own-hosts": (stack) => {
    const cluster = MesosCluster.fromAttributes(stack, "Mesos", {
      clusterName: "demo",
      masters: [{ host: "10.1.0.4" }],
      masterUrl: "zk://10.1.0.4:2181/mesos",
      ssh: SSH,
    });
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.29.3" });
  },
};

function cluster(stack: TerraformStack, network: INetwork, router?: RouterOptions): MesosCluster {
  new AwsProvider(stack, "Aws", { region: "eu-west-1" });
  return new MesosCluster(stack, "Mesos", {
    clusterName: "demo",
    network,
    keyName: "demo",
    ssh: SSH,
    adminCidrs: ["203.0.113.7/32"],
    masterCount: 3,
    volumeKeyArn: KEY,
    router,
  });
}

const app = new App();
for (const [name, build] of Object.entries(SHAPES)) {
  const stack = new TerraformStack(app, name);
  new NullProvider(stack, "Null");
  build(stack);
}
app.synth();
