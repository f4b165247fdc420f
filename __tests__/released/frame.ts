import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import {
  ComposeApplication,
  Environment,
  HostCluster,
  type IVolume,
  MesosCluster,
  MesosJob,
  MesosTask,
} from "../../lib";

/** The values that a snippet of the manual declares, by the names that it uses. Only those that it reads are created. */
export class Frame {
  public readonly app = new App();
  public readonly stack = new TerraformStack(this.app, "payments");
  public readonly region = "eu-west-1";
  private ownCluster?: MesosCluster;

  constructor() {
    new AwsProvider(this.stack, "Aws", { region: this.region });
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

  public get hosts(): HostCluster {
    const [server, ssh] = [{ host: "203.0.113.7" }, { user: "admin", privateKeyFile: "~/.ssh/id_ed25519" }];
    return new HostCluster(this.stack, "Hosts", {
      clusterName: "blog",
      masters: [server],
      agents: [server],
      ssh,
    });
  }

  public get environment(): Environment {
    return new Environment(this.stack, "Environment", { names: ["staging"] });
  }

  public get web(): MesosTask {
    return new MesosTask(this.stack, "Web", {
      cluster: this.cluster,
      taskName: "web",
      image: "nginx:1.27",
      routes: [{ port: 80 }],
    });
  }

  public get job(): MesosJob {
    return new MesosJob(this.stack, "Job", { cluster: this.cluster, jobName: "job", image: "nginx:1.27" });
  }

  public get blog(): ComposeApplication {
    return new ComposeApplication(this.stack, "Blog", { cluster: this.cluster, files: ["compose.yaml"] });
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
