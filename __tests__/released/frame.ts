import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { type IVolume, MesosCluster, MesosTask } from "../../lib";

/** The values that a snippet of the manual declares, by the names that it uses. Only those that it reads are created. */
export class Frame {
  public readonly app = new App();
  public readonly stack = new TerraformStack(this.app, "payments");
  private ownCluster?: MesosCluster;

  constructor() {
    new AwsProvider(this.stack, "Aws", { region: "eu-west-1" });
  }

  public get cluster(): MesosCluster {
    return (this.ownCluster ??= new MesosCluster(this.stack, "Mesos", {
      clusterName: "payments",
      keyName: "my-key-pair",
      ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
      adminCidrs: ["203.0.113.7/32"],
      router: { cidrs: ["0.0.0.0/0"] },
    }));
  }

  public get data(): IVolume {
    return this.cluster.addVolume("notes-data", { sizeGiB: 10 });
  }

  public get database(): MesosTask {
    return new MesosTask(this.stack, "Database", {
      cluster: this.cluster,
      taskName: "database",
      image: "postgres:17",
      ports: [5432],
      volumes: [{ volume: this.data, path: "/var/lib/postgresql/data" }],
    });
  }
}
