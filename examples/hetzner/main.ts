import { App, Fn, TerraformOutput, TerraformProvider, TerraformResource, TerraformStack } from "cdktf";
import { HostCluster, MesosTask } from "cdktf-mesos";

const KEY = "~/.ssh/id_ed25519";

/** It reads its token from HCLOUD_TOKEN, so neither cdk.tf.json, a saved plan nor the state has it. */
class HetznerProvider extends TerraformProvider {
  constructor(stack: TerraformStack) {
    super(stack, "Hetzner", {
      terraformResourceType: "hcloud",
      terraformProviderSource: "hetznercloud/hcloud",
      terraformGeneratorMetadata: { providerName: "hcloud", providerVersionConstraint: "~> 1.72" },
    });
  }
}

const app = new App();
const stack = new TerraformStack(app, "hetzner");
new HetznerProvider(stack);

const key = new TerraformResource(stack, "Key", { terraformResourceType: "hcloud_ssh_key" });
key.addOverride("name", "notes");
key.addOverride("public_key", Fn.file(Fn.pathexpand(`${KEY}.pub`)));

const server = new TerraformResource(stack, "Server", {
  terraformResourceType: "hcloud_server",
  // The volumes are on the server's disk, so no plan may replace or delete it.
  lifecycle: { preventDestroy: true, ignoreChanges: ["image", "ssh_keys", "user_data"] },
});
// Under another address, Terraform would delete the server in spite of preventDestroy.
server.overrideLogicalId("notes");
server.addOverride("name", "notes");
server.addOverride("server_type", "cpx22");
server.addOverride("image", "debian-13");
server.addOverride("location", "nbg1");
server.addOverride("ssh_keys", [key.getStringAttribute("id")]);
// These two stop Hetzner's console and API. The provider lifts them by itself.
server.addOverride("delete_protection", true);
server.addOverride("rebuild_protection", true);

const host = {
  name: "notes",
  host: server.getStringAttribute("ipv4_address"),
  instanceId: server.getStringAttribute("id"),
};
const cluster = new HostCluster(stack, "Mesos", {
  clusterName: "notes",
  masters: [host],
  agents: [host],
  ssh: { user: "root", privateKeyFile: KEY },
  router: { cidrs: ["0.0.0.0/0"] },
});
new MesosTask(stack, "Web", {
  cluster,
  taskName: "web",
  image: "nginx:1.29.3-alpine",
  routes: [{ port: 80 }],
  volumes: [{ volume: cluster.addVolume("pages"), path: "/usr/share/nginx/html" }],
});
new TerraformOutput(stack, "address", { value: host.host });
app.synth();
