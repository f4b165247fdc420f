import * as cdktf from "cdktf";
import { HostCluster } from "../../lib";

/** A second copy of cdktf, as an alias or CDK Terrain would give. Our Jest shares only the copy that is imported by its name. */
const other = jest.requireActual<typeof cdktf>(require.resolve("cdktf"));

function cluster(stack: cdktf.TerraformStack): HostCluster {
  const hosts = [{ host: "192.0.2.1" }];
  return new HostCluster(stack, "Hosts", {
    clusterName: "test",
    masters: hosts,
    agents: hosts,
    ssh: { privateKeyFile: "~/key" },
  });
}

it("refuses an App of another copy of the core, and names the fix", () => {
  const stack = new other.TerraformStack(other.Testing.app(), "test");

  expect(() => cluster(stack)).toThrow(
    /^test\/Hosts: this program's App comes from another copy of cdktf or CDK Terrain .*npm install cdktn/,
  );
});

it("refuses a resource of another copy that is added later", () => {
  const stack = new cdktf.TerraformStack(cdktf.Testing.app(), "test");
  cluster(stack);
  new other.TerraformResource(stack, "Name", { terraformResourceType: "random_pet" });

  expect(() => cdktf.Testing.synth(stack)).toThrow(/^test\/Name: this construct comes from another copy/);
});

it("refuses that resource before CDK Terrain would crash on it, also in a stack without our constructs", () => {
  const app = cdktf.Testing.app();
  const own = new cdktf.TerraformStack(app, "own");
  cluster(new cdktf.TerraformStack(app, "test"));
  new other.TerraformResource(own, "Name", { terraformResourceType: "random_pet" });
  own.prepareStack = () => {
    throw new TypeError("e._resetResolveDiscoveredProviderFeatureUsage is not a function");
  };

  expect(() => app.synth()).toThrow(/^own\/Name: this construct comes from another copy/);
});
