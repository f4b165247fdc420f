import { Fn } from "cdktf";
import { HostCluster, type RouterOptions } from "../../lib";
import { testStack, warningsOf } from "../support/stacks";

const TOKEN = Fn.file("token");

it.each<[Partial<RouterOptions>, string[]]>([
  [{ dnsProvider: "cloudflare" }, ["must have CF_DNS_API_TOKEN for Cloudflare, got nothing"]],
  [{ dnsProvider: "cloudflare", dnsEnvironment: { CF_API_TOKEN: TOKEN } }, ["got CF_API_TOKEN;"]],
  [{ dnsProvider: "cloudflare", dnsEnvironment: { CF_DNS_API_TOKEN: TOKEN } }, []],
  [{ behindCloudflare: true }, [`must let Cloudflare's proxy in, got ["192.0.2.1/32"]`]],
  [{ behindCloudflare: true, cidrs: ["0.0.0.0/0"] }, []],
  [{ behindCloudflare: true, cidrs: [Fn.file("network")] }, []],
])("a router with %j gets the warnings %j about Cloudflare", (options, warnings) => {
  const [stack, server] = [testStack(), { host: "192.168.1.11" }];
  new HostCluster(stack, "Cluster", {
    clusterName: "home",
    masters: [server],
    agents: [server],
    ssh: { privateKeyFile: "~/.ssh/home" },
    router: { cidrs: ["192.0.2.1/32"], ...options },
  });

  expect(warningsOf(stack).filter((text) => text.includes("Cloudflare"))).toEqual(
    warnings.map((text): unknown => expect.stringContaining(text)),
  );
});
