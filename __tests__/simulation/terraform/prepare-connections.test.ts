import { DefaultTokenResolver, StringConcat, Tokenization } from "cdktf";
import { privateKey } from "../../../lib/ssh/private-key";
import type { Template } from "../../../client/stacks/template";
import { prepareConnections } from "../../../simulation/terraform/prepare-connections";
import { testStack } from "../../support/stacks";

const KEY = "/rehearsal/key";

/** Evaluates texts as Terraform would: literals are themselves, expressions are looked up. */
function prepare(resource: Template["resource"], values: Readonly<Record<string, string>> = {}) {
  const configuration = { resource };
  const needs = prepareConnections(configuration, {
    stack: "shop",
    privateKeyFile: KEY,
    isMachine: (host) => host === "127.1.2.3",
    evaluate: async (texts) =>
      texts.map((text) => (String(text).includes("${") ? values[String(text)] : String(text))),
  });
  return needs.then((found) => ({ ...found, configuration }));
}

const connectTo = (connection: Record<string, unknown>) => ({ null_resource: { Setup: { connection } } });

describe("prepareConnections", () => {
  it.each([
    ["an address", { host: "198.51.100.7" }, "198.51.100.7"],
    ["a name", { host: "db.example.com" }, "db.example.com"],
    ["a variable", { host: "${var.host}" }, "10.9.9.9"],
  ])("refuses %s that leads to no machine of the stack", async (_what, connection, host) => {
    const { problems } = await prepare(connectTo(connection), { "${var.host}": host });

    expect(problems).toEqual([
      "shop: null_resource.Setup: connection 'host' must be a machine of the stack, " +
        `got ${JSON.stringify(host)}; a rehearsal simulates only machines that the stack creates; ` +
        "use an attribute of the instance, such as its public_ip",
    ]);
  });

  it("refuses Windows machines", async () => {
    const { problems } = await prepare(connectTo({ type: "winrm", host: "${aws_instance.M.public_ip}" }));

    expect(problems).toEqual([
      `shop: null_resource.Setup: connection 'type' must be "ssh", got "winrm"; a rehearsal has no Windows machines`,
    ]);
  });

  it("refuses a connection of a provisioner, which is in a list", async () => {
    const provisioner = [{ "remote-exec": { connection: [{ host: "198.51.100.7" }] } }];

    const { problems } = await prepare({ terraform_data: { Join: { provisioner } } });

    expect(problems).toEqual([expect.stringMatching(/^shop: terraform_data\.Join: connection 'host' /)]);
  });

  it.each([
    ["an attribute of an instance", "${aws_instance.M.public_ip}"],
    ["the private address that an instance is given", "10.0.1.10"],
    ["the name of a DNS record", "m.example.com"],
    ["the address of a machine that runs", "127.1.2.3"],
  ])("accepts %s", async (_what, host) => {
    const { problems } = await prepare({
      ...connectTo({ host }),
      aws_instance: { M: { private_ip: "10.0.1.10" } },
      aws_route53_record: { M: { name: "m.example.com" } },
    });

    expect(problems).toEqual([]);
  });

  it("finds the file of a key that the library reads, which its scripts use too", async () => {
    const key = Tokenization.resolve(privateKey("/keys/mine.pem"), {
      scope: testStack(),
      resolver: new DefaultTokenResolver(new StringConcat()),
    }) as string;
    const values = { '${pathexpand("/keys/mine.pem")}': "/keys/mine.pem" };

    const { keyFiles } = await prepare(connectTo({ host: "127.1.2.3", private_key: key }), values);

    expect(keyFiles).toEqual(["/keys/mine.pem"]);
  });

  it("has connections log in with the rehearsal's key, whatever they name", async () => {
    const own = {
      host: "127.1.2.3",
      port: 2222,
      password: "secret",
      private_key: '${file("~/mine.pem")}',
      bastion_host: "bastion.example.com",
    };

    const needs = await prepare(connectTo(own), { '${"~/mine.pem"}': "~/mine.pem" });

    expect(needs).toEqual({
      problems: [],
      ports: [2222],
      bastions: ["bastion.example.com"],
      keyFiles: ["~/mine.pem"],
      configuration: {
        resource: connectTo({
          host: "127.1.2.3",
          port: 2222,
          private_key: `\${file("${KEY}")}`,
          agent: false,
          bastion_host: "bastion.example.com",
        }),
      },
    });
  });
});
