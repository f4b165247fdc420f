import { DbInstance } from "@cdktf/provider-aws/lib/db-instance";
import { DbSubnetGroup } from "@cdktf/provider-aws/lib/db-subnet-group";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { SecurityGroup } from "@cdktf/provider-aws/lib/security-group";
import { SqsQueue } from "@cdktf/provider-aws/lib/sqs-queue";
import { SqsQueueRedrivePolicy } from "@cdktf/provider-aws/lib/sqs-queue-redrive-policy";
import { VpcEndpoint } from "@cdktf/provider-aws/lib/vpc-endpoint";
import { TerraformStack } from "cdktf";
import { LoadBalancer, MesosCluster, MesosTask, Network, TaskRole, TaskSecret } from "cdktf-mesos";
import type { Construct } from "constructs";

const REGION = "eu-west-1";

const VPC = {
  vpcId: "vpc-0123456789abcdef0",
  vpcCidr: "172.31.0.0/16",
  reservedCidr: "172.31.255.0/26",
  availabilityZones: ["eu-west-1a", "eu-west-1b"],
  publicSubnetIds: ["subnet-0aaaaaaaaaaaaaaaa", "subnet-0bbbbbbbbbbbbbbbb"],
  publicRouteTableIds: ["rtb-0123456789abcdef0", "rtb-0123456789abcdef0"],
};

/** A service with a database and a queue, which only clients in the VPC can reach. */
export class PaymentsStack extends TerraformStack {
  constructor(scope: Construct, id: string) {
    super(scope, id);
    const provider = new AwsProvider(this, "Aws", {
      alias: "payments",
      region: REGION,
      defaultTags: [{ tags: { team: "payments" } }],
    });
    const { database, queue, redrive, endpoint } = ownResources(this, provider);

    const cluster = new MesosCluster(this, "Mesos", {
      clusterName: "payments",
      // The cluster, the role and the load balancer inherit this provider.
      network: Network.fromAttributes(this, "Network", { ...VPC, provider }),
      keyName: "my-key-pair",
      ssh: { privateKeyFile: "~/.ssh/id_ed25519" },
      adminCidrs: ["203.0.113.7/32"],
      router: { cidrs: [] },
      // A new endpoint cuts connections to S3, so it comes before the machines download anything.
      dependsOn: [endpoint],
    });
    cluster.addScalingGroup("Burst", { agentType: "m7i.large", minCount: 1, maxCount: 3, rootDiskGiB: 60 });

    const role = new TaskRole(this, "ApiRole", { cluster });
    role.grantSendMessages(queue);
    role.grantConsumeMessages(queue);
    const { secretArn } = database.masterUserSecret.get(0);
    const api = new MesosTask(this, "Api", {
      cluster,
      taskName: "api",
      image: "registry.example.com/payments/api:1.0",
      routes: [{ port: 3000, healthPath: "/health" }],
      role,
      environment: { QUEUE_URL: queue.url, PGHOST: database.address, PGUSER: "payments" },
      secrets: { PGPASSWORD: TaskSecret.fromSecretsManager(secretArn, { field: "password" }) },
      // The task uses no value of this policy, so Terraform would not wait for it.
      dependsOn: [redrive],
    });
    api.allowTo(database);

    new LoadBalancer(this, "Balancer", { cluster, internetFacing: false, port: 80, cidrs: [VPC.vpcCidr] });
  }
}

/** The part of the stack that has nothing to do with Mesos. */
function ownResources(scope: Construct, provider: AwsProvider) {
  const { vpcId, publicSubnetIds: subnetIds, publicRouteTableIds: routeTableIds } = VPC;
  const database = new DbInstance(scope, "Database", {
    provider,
    engine: "postgres",
    instanceClass: "db.t4g.micro",
    allocatedStorage: 20,
    storageEncrypted: true,
    dbName: "payments",
    username: "payments",
    manageMasterUserPassword: true,
    dbSubnetGroupName: new DbSubnetGroup(scope, "DatabaseSubnets", { provider, subnetIds }).name,
    vpcSecurityGroupIds: [new SecurityGroup(scope, "DatabaseGroup", { provider, vpcId }).id],
    finalSnapshotIdentifier: "payments-final",
  });
  const queue = new SqsQueue(scope, "Queue", { provider });
  const deadLetters = new SqsQueue(scope, "DeadLetters", { provider });
  const redrive = new SqsQueueRedrivePolicy(scope, "Redrive", {
    provider,
    queueUrl: queue.url,
    redrivePolicy: JSON.stringify({ deadLetterTargetArn: deadLetters.arn, maxReceiveCount: 5 }),
  });
  const serviceName = `com.amazonaws.${REGION}.s3`;
  const endpoint = new VpcEndpoint(scope, "S3", { provider, vpcId, serviceName, routeTableIds });
  return { database, queue, redrive, endpoint };
}
