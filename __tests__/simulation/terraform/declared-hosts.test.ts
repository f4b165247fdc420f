import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack, TerraformVariable, Testing } from "cdktf";
import { HostCluster, type HostClusterProps } from "../../../lib";
import { adoptHostsWith, declaredHosts } from "../../../simulation/terraform/declared-hosts";
import type { Evaluate } from "../../../simulation/terraform/expressions";
import type { Template } from "../../../client/stacks/template";

const literals: Evaluate = async (texts) =>
  texts.map((text) => (String(text).includes("${") ? undefined : String(text)));

function stackWith(props: (stack: TerraformStack) => Partial<HostClusterProps>): Template {
  const stack = new TerraformStack(Testing.app(), "test");
  new NullProvider(stack, "Null");
  new HostCluster(stack, "Mesos", {
    clusterName: "home",
    masters: [{ host: "192.0.2.11" }],
    agents: [{ host: "192.0.2.12" }],
    ssh: { privateKeyFile: "~/.ssh/key", user: "me" },
    ...props(stack),
  });
  return JSON.parse(Testing.synth(stack)) as Template;
}

describe("the hosts that a stack declares", () => {
  it("have their logins, also that of a jump host which is one of them", async () => {
    const stack = stackWith(() => ({
      masters: [{ host: "Gate.example.com", address: "192.168.1.11" }],
      agents: [{ name: "attic", host: "gate.example.com", port: 2202, user: "you" }],
      ssh: { privateKeyFile: "~/.ssh/key", user: "me", bastionHost: "gate.example.com", bastionUser: "jump" },
    }));

    expect(await declaredHosts(stack, literals)).toMatchObject({
      hosts: [
        { host: "gate.example.com", port: 22, users: ["me", "jump"], masterAddress: "192.168.1.11" },
        { name: "attic", port: 2202, users: ["you"], isBastion: false, masterAddress: undefined },
      ],
      bastions: [],
      unknown: [],
    });
  });

  it("are listed once with both roles, at their addresses for each other", async () => {
    const all = [1, 2, 3].map((last) => ({ host: `192.0.2.${last}`, address: `10.8.0.${last}` }));

    const { hosts } = await declaredHosts(
      stackWith(() => ({ masters: all, agents: all })),
      literals,
    );

    expect(hosts.map(({ masterAddress }) => masterAddress)).toEqual(all.map(({ address }) => address));
  });

  it("are unknown if their address has no value yet", async () => {
    const stack = stackWith((scope) => ({
      agents: [{ host: new TerraformVariable(scope, "agent", {}).stringValue }],
    }));

    expect(await declaredHosts(stack, literals)).toMatchObject({
      hosts: [{ name: "192.0.2.11" }],
      unknown: [expect.stringMatching(/^null_resource\.Mesos_Agent1_Node/)],
    });
  });

  it("are still found once they run another script", async () => {
    const stack = stackWith(() => ({}));
    adoptHostsWith("/other/bin/adopt-host", stack);

    expect(JSON.stringify(stack).match(/bash \S+adopt-host /g)).toEqual(
      Array(2).fill("bash /other/bin/adopt-host "),
    );
    expect((await declaredHosts(stack, literals)).hosts).toHaveLength(2);
  });
});
