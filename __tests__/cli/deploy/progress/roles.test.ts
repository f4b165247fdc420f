import { TerraformVariable } from "cdktf";
import { HostCluster } from "../../../../lib";
import { Roles } from "../../../../cli/deploy/progress/roles";
import { allResourcesOf, type Template } from "../../../../client/stacks/template";
import { testStack } from "../../../support/stacks";
import { sampleStack, synthesized } from "./sample-stack";

/** The steps of each name. They depend on the ids of the library's constructs, so this fails if one is renamed. */
function stepsIn(template: Template): Record<string, string[]> {
  const roles = new Roles(template);
  const steps: Record<string, string[]> = {};
  for (const { address, args } of allResourcesOf(template)) {
    const keys = typeof args.for_each === "object" ? Object.keys(args.for_each as object) : undefined;
    for (const one of keys?.map((key) => `${address}["${key}"]`) ?? [address]) {
      const role = roles.of(one);
      // The records of the release and of the artifact lock have no line of progress.
      if (role === undefined || /_Release_|_Exposure_|_Lock_Record_/.test(one)) continue;
      steps[role.name] = [
        ...new Set([...(steps[role.name] ?? []), String(role.create ?? role.delete)]),
      ].sort();
    }
  }
  return steps;
}

const ROUTER = ["installing the router", "removing the router"];

describe("the roles of resources", () => {
  it("name the machines on AWS, services, jobs and images", () => {
    const machine = ["starting the machine", "joining the cluster", ...ROUTER];
    const agent = [...machine, "moving its tasks away"].sort();

    expect(stepsIn(sampleStack())).toEqual({
      "master-1": [...machine, "installing the launcher", "setting up Mesos and Weave"].sort(),
      "agent-1": agent,
      "agent-2": agent,
      "agent-big-1": [...agent, "setting up volumes"].sort(),
      cluster: [
        "checking the agents",
        "installing Node",
        "looking up the downloads",
        "waiting for all machines",
      ],
      web: ["preparing the image", "starting", "stopping"],
      migrate: ["installing the job", "running the job", "stopping"],
    });
  });

  it("name hosts of your own as ssh does", () => {
    const stack = testStack();
    const cluster = new HostCluster(stack, "Hosts", {
      clusterName: "hosts",
      ssh: { privateKeyFile: "/keys/demo", user: "admin" },
      router: { cidrs: [] },
      masters: [{ host: "192.0.2.1" }],
      agents: [{ host: "192.0.2.2" }, { host: "192.0.2.3", name: "attic" }],
    });
    cluster.addVolume("data", { host: "attic" });

    const steps = stepsIn(synthesized(stack));

    expect(Object.keys(steps).sort()).toEqual(["agent-1", "attic", "cluster", "master-1"]);
    const host = [
      "setting up the host",
      "setting up the firewall",
      "joining the cluster",
      "cleaning the host",
      ...ROUTER,
    ];
    expect(steps["master-1"]).toEqual(expect.arrayContaining(host));
    expect(steps.attic).toEqual(
      [
        ...host,
        "checking its address",
        "checking the router's ports",
        "connecting to the masters",
        "moving its tasks away",
        "setting up volumes",
      ].sort(),
    );
  });

  it("give a master its own name, and number only the agents that are no masters", () => {
    const stack = testStack();
    const server = { host: "192.0.2.1", name: "attic" };
    new HostCluster(stack, "Hosts", {
      clusterName: "hosts",
      ssh: { privateKeyFile: "/keys/demo" },
      router: { cidrs: [] },
      masters: [server],
      agents: [server, { host: new TerraformVariable(stack, "host", {}).stringValue }],
    });
    const template = synthesized(stack);

    expect(Object.keys(stepsIn(template)).sort()).toEqual(["agent-1", "attic", "cluster"]);
    expect(new Roles(template).withNames("no capacity on 10.47.255.240")).toBe("no capacity on attic");
  });

  it("name a machine that is no longer declared by its tags", () => {
    const of = (Name: string) =>
      new Roles({}).of("aws_instance.Gone", { tags: { Name, "cdktf-mesos:cluster": "my-app" } });

    expect(of("my-app-agent-big-3")).toMatchObject({ kind: "agent", name: "agent-big-3", removes: true });
    expect(of("my-app-bastion")).toBeUndefined();
  });
});
