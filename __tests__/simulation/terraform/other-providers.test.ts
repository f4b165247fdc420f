import {
  TerraformDataSource,
  TerraformLocal,
  TerraformOutput,
  TerraformProvider,
  TerraformResource,
  TerraformStack,
  TerraformVariable,
  Testing,
} from "cdktf";
import { HostCluster } from "../../../lib";
import type { Template } from "../../../client/stacks/template";
import { hostTexts } from "../../../simulation/terraform/declared-hosts";
import { replaceOtherProviders, withStandInsCreated } from "../../../simulation/terraform/other-providers";
import { testStack } from "../../support/stacks";

class Provider extends TerraformProvider {}

/** Rehearses a stack whose host has this address. It has a server `acme_server.Server`, with a provider and a data source. */
function replaced(hostOf: (server: TerraformResource, stack: TerraformStack) => string) {
  const stack = testStack();
  const token = new TerraformVariable(stack, "token", { sensitive: true });
  new Provider(stack, "Acme", { terraformResourceType: "acme" }).addOverride("token", token.value);
  const image = new TerraformDataSource(stack, "Image", { terraformResourceType: "acme_image" });
  const server = new TerraformResource(stack, "Server", { terraformResourceType: "acme_server" });
  server.addOverride("name", "web");
  server.importFrom("7");
  new TerraformOutput(stack, "image", { value: image.getStringAttribute("id"), dependsOn: [server] });
  const hosts = [{ name: "web", host: hostOf(server, stack) }];
  const ssh = { privateKeyFile: "~/.ssh/key" };
  new HostCluster(stack, "Mesos", {
    clusterName: "home",
    masters: hosts,
    agents: hosts,
    ssh,
    dependsOn: [server],
  });
  const text = Testing.synth(stack);
  const template = JSON.parse(text) as Template;
  const servers = new Set<string>();
  const addressOf = (one: string) => `198.18.0.${[...servers.add(one)].indexOf(one) + 1}`;
  const problems = replaceOtherProviders(template, addressOf);
  return {
    template,
    problems,
    servers,
    host: hostTexts(template)[0],
    original: JSON.parse(text) as Template,
  };
}

describe("the provider of a host's server", () => {
  it("leaves the stack with all its resources, and needs no token", () => {
    const { template, problems } = replaced((server) => server.getStringAttribute("ip"));

    expect(problems).toEqual([]);
    expect(JSON.stringify(template)).not.toMatch(/"acme|\bacme_\w+\./);
    expect(template.variable?.token?.default).toBeNull();
    expect(template.output?.image).toMatchObject({
      depends_on: ["${terraform_data.simulated_acme_server_Server}"],
    });
  });

  it("gives an address that Terraform learns in the apply, and the rehearsal before it", () => {
    const { host } = replaced((server) => server.getStringAttribute("interface[0].ip"));

    expect(host).toMatch(
      /^\$\{\(terraform_data\.simulated_acme_server_Server\.id == "" \? null : "198\.18\.0\.\d"\)\}$/,
    );
    expect(withStandInsCreated(host)).toMatch(/^\$\{\(false \? null : "198\.18\.0\.\d"\)\}$/);
  });

  it("keeps the values that the program sets", () => {
    const { host } = replaced((server) => `${server.getStringAttribute("name")}.example.com`);

    expect(withStandInsCreated(host)).toBe('${(false ? null : "web")}.example.com');
  });

  it("is found through a local value, and each index is another server", () => {
    const both = "${coalesce(acme_server.Server[0].ip, acme_server.Server[1].ip)}";
    const { servers } = replaced((_, stack) => new TerraformLocal(stack, "ip", both).asString);

    expect([...servers]).toEqual(expect.arrayContaining(["acme_server.Server[0]", "acme_server.Server[1]"]));
  });

  it.each(["one(acme_server.Server[*].ip)", "element(acme_server.Server, 0).ip"])(
    "refuses %s",
    (expression) => {
      const { problems } = replaced(
        (_, stack) => new TerraformLocal(stack, "ip", `\${${expression}}`).asString,
      );

      expect(problems).toEqual([expect.stringMatching(/^acme_server\.Server: .*; refer to one attribute/)]);
    },
  );

  it("stays if no host depends on it", () => {
    const { template, original } = replaced(() => "192.0.2.11");

    expect(template).toEqual(original);
  });
});
