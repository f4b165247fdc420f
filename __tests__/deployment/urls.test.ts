import { join } from "node:path";
import { TerraformLocal, TerraformOutput, TerraformStack, TerraformVariable } from "cdktf";

import {
  ComposeApplication,
  HostCluster,
  type HostClusterProps,
  type IMesosCluster,
  LoadBalancer,
  MesosCluster,
  MesosTask,
  type MesosTaskProps,
  NetworkLoadBalancer,
  RouteCertificate,
  type TaskRoute,
} from "../../lib";
import { writeProject } from "../compose/projects";
import { otherProject } from "../support/other-project";
import { importedCluster, testCluster, testStack } from "../support/stacks";
import type { Block } from "../support/template";

const router = { cidrs: ["0.0.0.0/0"] };

function hosts(stack = testStack(), props: Partial<HostClusterProps> = {}): HostCluster {
  const [masters, agents] = [[{ host: "192.0.2.1" }], [{ host: "192.0.2.2" }, { host: "192.0.2.3" }]];
  const ssh = { privateKeyFile: "/keys/demo" };
  return new HostCluster(stack, "Hosts", { clusterName: "hosts", masters, agents, ssh, router, ...props });
}

function web(cluster: IMesosCluster, routes: TaskRoute[], props: Partial<MesosTaskProps> = {}): MesosTask {
  const common = { cluster, taskName: "web", image: "nginx", ports: [80] };
  return new MesosTask(TerraformStack.of(cluster), "Web", { ...common, routes, ...props });
}

/** `Testing.synth` would leave out references between stacks, and the list of outputs for cdktf. */
function synth(stack: TerraformStack): Block {
  stack.prepareStack();
  return JSON.parse(JSON.stringify(stack.toTerraform()));
}

const beside = (cluster: IMesosCluster) => new TerraformStack(cluster.node.root, "services");

/** The value of `url`, and the URLs in the output of its stack. */
function urlsOf(owner: MesosTask | ComposeApplication): { url: string; listed: string[] } {
  const stack = TerraformStack.of(owner);
  new TerraformLocal(stack, "mine", owner.url);
  const { locals, output, "//": comment } = synth(stack);
  const { value, sensitive } = output.mesos_urls;
  expect([sensitive, comment.outputs[stack.node.id].mesos_urls]).toEqual([undefined, "mesos_urls"]);
  const [url, listed] = [locals.mine, value].map(
    (one) => locals[/local\.([\w-]+)/.exec(one)?.[1] ?? ""] ?? one,
  );
  return { url, listed };
}

test.each<[TaskRoute, string]>([
  [{ host: "Notes.example.com" }, "https://notes.example.com"],
  [{ host: "notes.example.com", certificate: RouteCertificate.none() }, "http://notes.example.com"],
  [{ host: "notes.lan" }, "http://notes.lan"],
  [{}, "http://192.0.2.2"],
])("the route %j has the URL %s", (route, url) => {
  expect(urlsOf(web(hosts(), [route]))).toEqual({ url, listed: [url] });
});

test("the options of the routers count", () => {
  const own = { ...router, acmeServer: "https://ca.lan/directory", sharedAddress: "192.0.2.9" };

  expect(urlsOf(web(hosts(testStack(), { router: own }), [{ host: "notes.lan" }, {}])).listed).toEqual([
    "https://notes.lan",
    "http://192.0.2.9",
  ]);
});

test("`url` is the first page with its path, and the output has each host once, without paths", () => {
  const routes = [
    { host: "www.example.com", redirectTo: "https://example.com" },
    { host: "example.com", path: "/sesame/" },
    { host: "example.com", path: "/simsim" },
  ];

  expect(urlsOf(web(hosts(), routes))).toEqual({
    url: "https://example.com/sesame",
    listed: ["https://www.example.com", "https://example.com"],
  });
});

test("a task without routes has no URL, and its stack no output", () => {
  const task = web(hosts(), []);

  expect(() => task.url).toThrow(/test\/Web: 'url' must come from a route.*add one to 'routes'/);
  expect(synth(TerraformStack.of(task)).output).not.toHaveProperty("mesos_urls");
});

test("Terraform leaves out a URL with a sensitive address, instead of refusing the output", () => {
  const stack = testStack();
  const host = new TerraformVariable(stack, "host", { sensitive: true }).stringValue;
  web(hosts(stack, { agents: [{ host, name: "one" }] }), [{}]);

  expect(synth(stack).output.mesos_urls.value).toContain("if !issensitive(url)");
});

describe("on AWS", () => {
  const routes = [{}, { host: "example.com" }];

  it("takes an agent's address", () => {
    expect(urlsOf(web(testCluster(testStack(), { router }), routes)).url).toMatch(/^http:..\$\{aws_.*_ip\}$/);
  });

  it.each<[string, (cluster: MesosCluster) => unknown, RegExp, string]>([
    ["for the network", (cluster) => new NetworkLoadBalancer(cluster, "B", { cluster }), /aws_lb/, "https"],
    [
      "without HTTPS",
      (cluster) => new LoadBalancer(cluster, "B", { cluster, port: 80, ...router }),
      /aws_lb/,
      "http",
    ],
    [
      "for another port",
      (cluster) => new LoadBalancer(cluster, "B", { cluster, port: 81, ...router }),
      /_ip/,
      "https",
    ],
  ])("follows a load balancer %s that is declared later", (_, declare, front, scheme) => {
    const cluster = testCluster(testStack(), { router });
    const task = web(cluster, routes);
    new TerraformOutput(task, "Early", { value: task.url });
    declare(cluster);

    const { url, listed } = urlsOf(task);

    expect(url).toMatch(front);
    expect(listed).toEqual([url, `${scheme}://example.com`]);
  });
});

describe("with the cluster in another stack", () => {
  it("has a literal address as it is", () => {
    const home = hosts();

    expect(urlsOf(web(MesosCluster.fromCluster(beside(home), "Cluster", home), [{}])).url).toBe(
      "http://192.0.2.2",
    );
  });

  it("reads any other from the cluster's output, and lists no output for other stacks", () => {
    const home = testCluster(testStack(), { router });

    const { url } = urlsOf(web(MesosCluster.fromCluster(beside(home), "Cluster", home), [{}]));

    const { output, "//": comment } = synth(TerraformStack.of(home));
    const [, name = ""] = /outputs\.(\w+)\.shared\.entrance\.url/.exec(url) ?? [];
    expect(output[name].value.shared.entrance.url).toMatch(/^http:..\$\{aws_/);
    expect(Object.keys(output).join()).toContain("cross-stack-output");
    expect(Object.values(comment.outputs.test).filter((one) => typeof one === "string")).toEqual([]);
  });

  it("reads that of another project from its state", () => {
    const project = otherProject((stack) => testCluster(stack, { router }));
    const stack = testStack();

    const { url } = urlsOf(web(MesosCluster.fromProject(stack, "Cluster", project), [{}]));

    expect(synth(stack).locals[url.slice("${local.".length, -1)]).toContain(".shared.entrance.url");
  });

  it("needs a host name if only the masters are known", () => {
    const named = web(importedCluster(testStack()), [{ host: "example.com" }, {}]);

    expect(urlsOf(named).listed).toEqual(["https://example.com"]);
    expect(() => urlsOf(web(importedCluster(testStack()), [{}]))).toThrow(/give the route a 'host'/);
  });
});

test("an application has the URL of its home page", () => {
  const folder = writeProject({
    "compose.yaml": "services: { api: { image: nginx }, admin: { image: nginx }, web: { image: nginx } }",
  });
  const cluster = hosts();
  const at = (host: string, path?: string) => ({
    keepImageVolumes: false,
    routes: [{ host, path, port: 80 }],
  });
  const services = { api: at("example.com", "/api"), admin: at("admin.example.com"), web: at("example.com") };

  const application = new ComposeApplication(cluster, "Blog", {
    cluster,
    files: [join(folder, "compose.yaml")],
    services,
  });

  expect(urlsOf(application).url).toBe("https://example.com");
});

test("an application whose proxy has port 80 has the cluster's address", () => {
  const folder = writeProject({ "compose.yaml": 'services: { proxy: { image: nginx, ports: ["80:80"] } }' });
  const cluster = hosts();
  const services = { proxy: { keepImageVolumes: false } };
  const props = { cluster, files: [join(folder, "compose.yaml")], portCidrs: router.cidrs, services };

  expect(urlsOf(new ComposeApplication(cluster, "Blog", props)).url).toBe("http://192.0.2.2");
});

test("cdktf lists none of the outputs for our commands, and Terraform prints one line for each", () => {
  const cluster = hosts();
  cluster.addVolume("data");

  const { output, "//": comment } = synth(TerraformStack.of(cluster));

  expect(comment.outputs).toEqual({});
  expect(Object.values<Block>(output).map(({ sensitive }) => sensitive)).toEqual([true, true]);
});
