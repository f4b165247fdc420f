import { dirname } from "node:path";

import { MesosStack, SockShopStack, StateLocation } from "../../lib/app";
import { HostsStack } from "../../lib/app/hosts-stack";
import { readContext } from "../../lib/app/settings/read-context";
import { testApp } from "../support/stacks";
import { type Block, configurationOf } from "../support/template";

const HOSTS = { user: "me", masters: ["192.168.1.11"], agents: ["192.168.1.12", "192.168.1.13"] };

/** The configurations of the stacks `mesos` and `sock-shop`. */
function configurations(context: Record<string, unknown>): Block[] {
  const app = testApp();
  const { settings, hosts } = readContext({}, context);
  const state = StateLocation.from(dirname(app.outdir), undefined);
  const mesos =
    hosts === undefined
      ? new MesosStack(app, "mesos", settings, state)
      : new HostsStack(app, "mesos", settings, state, hosts);
  return [mesos, new SockShopStack(app, "sock-shop", settings, state)].map((stack) => configurationOf(stack));
}

describe.each([
  ["on AWS", {}],
  ["on hosts of your own", { hosts: HOSTS }],
])("logins for registries in the demo shop %s", (_, context) => {
  it("come from a secret variable of both stacks, and reach the agents with their version", () => {
    const stacks = configurations({ ...context, registryAuthVersion: "second-login" });

    for (const { variable } of stacks)
      expect(variable).toMatchObject({ registry_auth: { sensitive: true, ephemeral: true } });
    const resources = JSON.stringify(stacks[0]?.resource);
    expect(resources).toContain("base64encode(var.registry_auth)");
    expect(resources).toContain("second-login");
    expect(stacks.map((stack) => JSON.stringify(stack).includes("registry_auth is empty"))).toEqual([
      true,
      false,
    ]);
  });

  it("change nothing without registryAuthVersion", () => {
    expect(JSON.stringify(configurations(context))).not.toContain("registry_auth");
  });
});
