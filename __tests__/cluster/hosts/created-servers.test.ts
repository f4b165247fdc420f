/** Hosts whose logins and ids come from the resources of another provider. */
// cdktf runs outside the sandbox of a test, so it does not use the global console.
import console from "node:console";
import { TerraformResource, type TerraformStack, TerraformVariable, Testing } from "cdktf";
import { type ClusterHost, HostCluster, type HostClusterProps, MesosTask } from "../../../lib";
import { machinesIn } from "../../../lib/contracts/provisioner-format";
import { ownOutputs } from "../../../client/cluster/outputs/cluster-outputs";
import { withValues } from "../../../client/cluster/state-copy/declared-clusters";
import { allLocalProvisionersOf, allResourcesOf, type Template } from "../../../client/stacks/template";
import { testStack } from "../../support/stacks";

type Attribute = (name: string) => string;
type Declaration = (attribute: Attribute) => {
  own?: Partial<ClusterHost>;
  props?: Partial<HostClusterProps>;
};

function declare(stack: TerraformStack, declaration: Declaration): void {
  const server = new TerraformResource(stack, "Server", { terraformResourceType: "terraform_data" });
  const attribute: Attribute = (name) => server.getStringAttribute(name);
  const { own, props } = declaration(attribute);
  const host = { host: attribute("ip"), ...own };
  const cluster = new HostCluster(stack, "Mesos", {
    clusterName: "home",
    masters: [host],
    agents: [host, { host: attribute("second_ip"), instanceId: attribute("second_id") }],
    ssh: { privateKeyFile: "~/.ssh/key" },
    router: { cidrs: ["0.0.0.0/0"] },
    ...props,
  });
  const volumes = [{ volume: cluster.addVolume("data"), path: "/data" }];
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "app:1", volumes, routes: [{ port: 80 }] });
}

const CASES: Record<string, Declaration> = {
  "an id": (of) => ({ own: { instanceId: of("id") } }),
  "an id and a name": (of) => ({ own: { name: "web", instanceId: of("id") } }),
  "values within longer texts": (of) => ({
    own: {
      host: `${of("name")}.example.com`,
      address: `${of("name")}.internal`,
      instanceId: `v2-${of("id")}`,
      user: `u${of("user")}`,
      privateKeyFile: `${of("folder")}/own`,
    },
    props: {
      ssh: {
        privateKeyFile: `${of("folder")}/key`,
        bastionHost: `gate.${of("zone")}`,
        bastionUser: `u${of("user")}`,
        bastionPrivateKeyFile: `${of("folder")}/gate`,
      },
      router: { cidrs: [`${of("office")}/32`] },
    },
  }),
};

afterEach(() => jest.restoreAllMocks());

it.each(Object.entries(CASES))(
  "a host with %s from a resource makes cdktf print no warning",
  (_, declaration) => {
    const warn = jest.spyOn(console, "warn").mockImplementation(() => undefined);
    const stack = testStack();
    declare(stack, declaration);
    Testing.synth(stack, true);

    expect(warn.mock.calls).toEqual([]);
  },
);

it("an id such as fr-par-1/1234 loses its slashes, because it names the file with the host keys", () => {
  const stack = testStack();
  declare(stack, (of) => ({ own: { name: "web", instanceId: of("id") } }));
  const template = JSON.parse(Testing.synth(stack)) as Template;
  const machines = allLocalProvisionersOf(template).flatMap(machinesIn);

  expect(machines.map(({ record }) => record)).toContain(
    'web_${replace(terraform_data.Server.id, "/", "_")}',
  );
});

it("a command can still fill in an id from a variable, which a fresh clone needs to find its masters", () => {
  const stack = testStack();
  declare(stack, () => ({
    own: { name: "web", instanceId: new TerraformVariable(stack, "id", {}).stringValue },
  }));
  const template = JSON.parse(Testing.synth(stack)) as Template;
  const [output] = withValues(ownOutputs(template.output ?? {}), template, () => "7");

  expect(output?.masters[0]?.instance_id).toBe("web_7");
});

it("no address of a resource has the number of a token, which any edit may change", () => {
  const stack = testStack();
  declare(stack, (of) => ({ own: { instanceId: of("id") } }));
  const addresses = allResourcesOf(JSON.parse(Testing.synth(stack)) as Template).map(
    ({ address }) => address,
  );

  expect(addresses).toContainEqual(expect.stringContaining("Volumes_Host-Agent1_Offer"));
  expect(addresses.filter((address) => /TfToken/i.test(address))).toEqual([]);
});

it("a destroy promises no data on a server that Terraform may delete", () => {
  const synthWith = (host: (stack: TerraformStack) => Partial<ClusterHost>) => {
    const stack = testStack();
    declare(stack, () => ({ own: { name: "web", ...host(stack) } }));
    return Testing.synth(stack);
  };
  const created = synthWith(() => ({}));

  expect(created).toContain("If Terraform deletes the server web, the data of the volume data is lost");
  expect(created).not.toContain("is kept on");
  expect(synthWith((stack) => ({ host: new TerraformVariable(stack, "ip", {}).stringValue }))).toContain(
    "The data of the volume data is kept on web.",
  );
});
