import { Testing } from "cdktf";
import { LoadBalancer, MesosTask, type RouterOptions } from "../../lib";
import { testCluster, testStack } from "../support/stacks";

it.each<[Partial<RouterOptions>, number | undefined, string | undefined]>([
  [{}, undefined, undefined],
  [{}, 80, undefined],
  [{}, 8000, "[8000]"],
  [{ trustedProxies: ["192.0.2.0/24"] }, undefined, "[5432,8000]"],
])(
  "with the router %j and a load balancer at %s, the masters know that %s hide their clients",
  (router, port, ports) => {
    const stack = testStack();
    const cidrs = ["10.0.0.0/16"];
    const cluster = testCluster(stack, { router: { cidrs, ...router } });
    const publishedPorts = [8000, 5432].map((one) => ({ port: one, cidrs }));
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "app:1", publishedPorts });
    if (port !== undefined) new LoadBalancer(stack, "Balancer", { cluster, port, cidrs });

    expect(/"proxiedPorts":(\[.*?])/.exec(Testing.synth(stack).replaceAll("\\", ""))?.[1]).toBe(ports);
  },
);
