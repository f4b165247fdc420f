import { join } from "node:path";
import { Aspects, type TerraformStack, TerraformVariable } from "cdktf";

import {
  type AgentGroupProps,
  type ScalingGroupProps,
  type AptPackage,
  ArtifactSource,
  BuildSecret,
  ConstructPaths,
  CostReport,
  FlowLogs,
  type FolderImageOptions,
  HealthCheck,
  type HealthCheckOptions,
  HostCluster,
  type HostClusterProps,
  LoadBalancer,
  type LoadBalancerProps,
  MachineImage,
  Monitoring,
  type MailOptions,
  type MonitoringProps,
  type MesosClusterProps,
  type MesosHost,
  MesosJob,
  type MesosJobProps,
  MesosTask,
  type MesosTaskProps,
  Network,
  type NetworkAttributes,
  NetworkLoadBalancer,
  type NetworkLoadBalancerProps,
  type OutboundRule,
  type PublishedPort,
  RouteCertificate,
  type RouterOptions,
  SecurityCheck,
  SecurityGuard,
  ServiceCheck,
  SockShop,
  type SockShopProps,
  type SshAccess,
  TaskFile,
  TaskImage,
  type TaskRoute,
  TaskSecret,
  Volume,
  VolumeBackup,
  type VolumeBackupProps,
  type VolumeProps,
  WeaveNetwork,
} from "../../lib";
import { SOCK_SHOP_SERVICES } from "../../lib/sock-shop/services";
import { shopOn } from "../support/shop-volumes";
import { importedCluster, testCluster, testNetwork, testStack } from "../support/stacks";
import type { Case } from "./case";
import { COMPOSE_NUMBERS, COMPOSE_TEXTS } from "./compose-cases";
import { REFERENCE_TEXTS } from "./reference-cases";
import { ROLE_TEXTS } from "./role-cases";

export type { Case };

type Places<Value> = Record<string, Case<Value>>;

const volume = (stack: TerraformStack, props: VolumeProps, name = "data") => {
  const cluster = testCluster(stack, { agentCount: 2 });
  if (props.agentGroup !== undefined) cluster.addAgentGroup("Large7", { agentType: "t3.large" });
  cluster.addVolume(name, { sizeGiB: 1, ...props });
};

const task = (stack: TerraformStack, props: Partial<MesosTaskProps>) =>
  void new MesosTask(stack, "Task", {
    cluster: importedCluster(stack, { agentCount: 1 }),
    taskName: "web",
    image: "nginx",
    ...props,
  });
const FOLDER = join(__dirname, "folder");

const built = (stack: TerraformStack, options: FolderImageOptions) =>
  task(stack, { image: TaskImage.fromFolder(FOLDER, options) });

const job = (stack: TerraformStack, props: Partial<MesosJobProps>) =>
  void new MesosJob(stack, "Job", {
    cluster: importedCluster(stack),
    jobName: "job",
    image: "nginx",
    ...props,
  });
const mounted = (stack: TerraformStack, file: TaskFile) => task(stack, { files: { "/file": file } });
const checked = (stack: TerraformStack, healthCheck: HealthCheck) => task(stack, { healthCheck });
const limited = (stack: TerraformStack, options: HealthCheckOptions) =>
  checked(stack, HealthCheck.tcp(80, options));
const linked = (stack: TerraformStack, taskName: string, port: number) => {
  const cluster = importedCluster(stack);
  const links = [{ taskName, port }];
  new MesosTask(stack, "From", { cluster, taskName: "from", image: "nginx", links });
  new MesosTask(stack, "To", { cluster, taskName: "to", image: "nginx", ports: [81] });
};
const stored = (
  stack: TerraformStack,
  secret: TaskSecret,
  masterRoleArn = "arn:aws:iam::123456789012:role/masters",
) =>
  void new MesosTask(stack, "Task", {
    cluster: importedCluster(stack, { masterRoleArn }),
    taskName: "web",
    image: "nginx",
    secrets: { A_SECRET: secret },
  });
/** Two services of the shop are as good as all. */
const FEW = Object.fromEntries(
  SOCK_SHOP_SERVICES.filter(({ name }) => !["carts", "carts-db"].includes(name)).map(({ name }) => [
    name,
    { enabled: false },
  ]),
);
const shop = (stack: TerraformStack, props: Omit<SockShopProps, "cluster">) =>
  void new SockShop(stack, "Shop", {
    ...shopOn(importedCluster(stack, { agentCount: 3 })),
    services: FEW,
    ...props,
  });
const monitoring = (stack: TerraformStack, props: Partial<MonitoringProps>) =>
  void new Monitoring(stack, "Monitoring", {
    cluster: importedCluster(stack, { agentCount: 1 }),
    tasks: [],
    keepHistory: false,
    ...props,
  });
const mail = (stack: TerraformStack, options: Partial<MailOptions>) =>
  monitoring(stack, {
    alerts: {
      mail: {
        to: ["a@example.org"],
        sender: "b@example.org",
        server: "example.org",
        user: "c",
        password: TaskSecret.fromParameter("/mail"),
        ...options,
      },
    },
  });
const cluster = (stack: TerraformStack, props: Partial<MesosClusterProps>) => void testCluster(stack, props);
const masters = (stack: TerraformStack, host: string, instanceId?: string) =>
  void importedCluster(stack, { masters: [{ host, instanceId }] });
const ssh = (stack: TerraformStack, access: Partial<SshAccess>) =>
  void importedCluster(stack, { ssh: { privateKeyFile: "/keys/demo", ...access } });
const login = (stack: TerraformStack, own: Partial<MesosHost>) =>
  void importedCluster(stack, { masters: [{ host: "198.51.100.1", ...own }] });
const mesos = (stack: TerraformStack, source: ArtifactSource) =>
  cluster(stack, { artifacts: { mesos: [source] } });
const apt = (stack: TerraformStack, props: Partial<AptPackage>) =>
  mesos(
    stack,
    ArtifactSource.apt({
      packageName: "mesos",
      url: "https://example.com/apt",
      keyUrl: "https://example.com/key",
      keyFingerprint: "0".repeat(40),
      ...props,
    }),
  );
const network = (stack: TerraformStack, attributes: Partial<NetworkAttributes>) => {
  const imported = Network.fromAttributes(stack, "Network", {
    vpcId: "vpc-1",
    vpcCidr: "10.1.0.0/16",
    reservedCidr: "10.1.9.0/24",
    availabilityZones: ["eu-west-1a"],
    publicSubnetIds: ["subnet-1"],
    publicRouteTableIds: ["rtb-1"],
    privateSubnetIds: ["subnet-2"],
    privateRouteTableIds: ["rtb-2"],
    ...attributes,
  });
  testCluster(stack, { network: imported });
};
const allow = (stack: TerraformStack, id: string, port: number, cidr: string, why: string) =>
  testCluster(stack).allowToAgents(id, port, [cidr], why);

const allowGroup = (stack: TerraformStack, id: string, port: number, group: string, why: string) =>
  testCluster(stack).allowGroupToAgents(id, port, group, why);
const balancer = (stack: TerraformStack, props: Partial<LoadBalancerProps>) =>
  void new LoadBalancer(stack, "Balancer", {
    cluster: testCluster(stack),
    port: 8080,
    cidrs: ["192.0.2.0/24"],
    ...props,
  });
const LISTENER = "arn:aws:elasticloadbalancing:eu-west-1:123456789012:listener/app/shared/1/7";
const joining = (stack: TerraformStack, props: Partial<LoadBalancerProps>) =>
  balancer(stack, { listener: LISTENER, domainName: "shop.example.com", ...props });
const outbound = (stack: TerraformStack, rule: Partial<OutboundRule>) =>
  cluster(stack, { outbound: [{ port: 587, cidrs: ["192.0.2.0/24"], ...rule }] });
const taskOnAws = (stack: TerraformStack) =>
  new MesosTask(stack, "Task", { cluster: testCluster(stack), taskName: "task", image: "nginx" });
const jobOnAws = (stack: TerraformStack) =>
  new MesosJob(stack, "Job", { cluster: testCluster(stack), jobName: "job", image: "nginx" });
const router = (stack: TerraformStack, options: Partial<RouterOptions>) =>
  void hosts(stack, { router: { cidrs: ["192.0.2.0/24"], ...options } });
const route = (stack: TerraformStack, props: TaskRoute) => task(stack, { ports: [80], routes: [props] });
const publish = (stack: TerraformStack, port: Partial<PublishedPort>) =>
  void new MesosTask(stack, "Task", {
    cluster: testCluster(stack, { agentCount: 1, router: { cidrs: [] } }),
    taskName: "db",
    image: "postgres",
    publishedPorts: [{ port: 5432, cidrs: ["192.0.2.0/24"], ...port }],
  });
const networkBalancer = (stack: TerraformStack, props: Partial<NetworkLoadBalancerProps>) =>
  new NetworkLoadBalancer(stack, "Balancer", {
    cluster: testCluster(stack, { agentCount: 1, router: { cidrs: ["192.0.2.0/24"] } }),
    domainNames: ["shop.example.com"],
    hostedZoneId: "Z7",
    ...props,
  });
const recorded = (stack: TerraformStack, flowLogs: FlowLogs) => void testNetwork(stack, { flowLogs });
const accepting = (stack: TerraformStack, path: string, reason: string) => {
  const guard = new SecurityGuard();
  guard.accept(path, SecurityCheck.UNPINNED_ARTIFACT, reason);
  Aspects.of(stack).add(guard);
  task(stack, { image: "org/image:7" });
};

const group = (stack: TerraformStack, name: string, props: Partial<AgentGroupProps> = {}) =>
  testCluster(stack).addAgentGroup(name, { agentType: "t3.large", ...props });

const scalingGroup = (stack: TerraformStack, name: string, props: Partial<ScalingGroupProps> = {}) =>
  void testCluster(stack).addScalingGroup(name, { agentType: "t3.large", maxCount: 9, ...props });

const SOURCE = "artifacts.mesos[0]";
const SHA256 = "0123456789abcdef".repeat(4);

const hosts = (stack: TerraformStack, props: Partial<HostClusterProps> = {}) =>
  new HostCluster(stack, "Hosts", {
    clusterName: "home",
    masters: [{ host: "192.168.1.11" }],
    agents: [{ host: "192.168.1.12" }],
    ssh: { privateKeyFile: "~/.ssh/home" },
    ...props,
  });
const backup = (stack: TerraformStack, props: Partial<VolumeBackupProps>) =>
  void new VolumeBackup(stack, "Backup", {
    volume: hosts(stack).addVolume("data"),
    schedule: "03:00",
    timeZone: "UTC",
    keep: 3,
    repository: "/backups",
    password: TaskSecret.fromParameter("/backups/password"),
    ...props,
  });

/** Every way of a text. */
export const TEXTS: Places<string> = {
  ...COMPOSE_TEXTS,
  ...REFERENCE_TEXTS,
  ...ROLE_TEXTS,
  "AgentGroupProps.agentType": {
    like: ["c5.large"],
    put: (stack, agentType) => group(stack, "Big", { agentType }),
  },
  "AgentGroupProps.subnetIds": {
    like: ["subnet-77"],
    put: (stack, id) => group(stack, "Big", { subnetIds: [id] }),
  },
  "ConstructPaths.keep.deployedPath": {
    like: ["Seven"],
    put: (stack, path) => ConstructPaths.keep(stack, "Later", path),
  },
  "ConstructPaths.keep.path": {
    like: ["Seven"],
    put: (stack, path) => ConstructPaths.keep(stack, path, "Old"),
  },
  "AptPackage.keyFingerprint": {
    like: [SHA256.slice(0, 40).toUpperCase()],
    put: (stack, keyFingerprint) => apt(stack, { keyFingerprint }),
    named: SOURCE,
    told: (text) => text.replace(/ /g, "").toUpperCase(),
  },
  "AptPackage.keyUrl": {
    like: ["https://keys.example.com/a"],
    put: (stack, keyUrl) => apt(stack, { keyUrl }),
    named: SOURCE,
  },
  "AptPackage.packageName": {
    like: ["a-package"],
    put: (stack, packageName) => apt(stack, { packageName }),
    named: SOURCE,
  },
  "AptPackage.url": {
    like: ["https://apt.example.com/a"],
    put: (stack, url) => apt(stack, { url }),
    named: SOURCE,
  },
  "AptPackage.version": {
    like: ["1.2.3-7*"],
    put: (stack, version) => apt(stack, { version }),
    named: SOURCE,
  },
  "ArtifactSource.distribution.packageName": {
    like: ["a-package"],
    put: (stack, name) => mesos(stack, ArtifactSource.distribution(name)),
    named: SOURCE,
  },
  "ArtifactSource.download.url": {
    like: ["https://files.example.com/a"],
    put: (stack, url) => mesos(stack, ArtifactSource.download(url, { sha256: SHA256 })),
    named: SOURCE,
  },
  "ArtifactSource.image.image": {
    like: ["org/image:7"],
    put: (stack, image) => cluster(stack, { artifacts: { weaveImages: [ArtifactSource.image(image)] } }),
    named: "artifacts.weaveImages[0]",
  },
  "DownloadOptions.sha256": {
    like: [SHA256],
    put: (stack, sha256) => mesos(stack, ArtifactSource.download("https://example.com/a", { sha256 })),
    named: SOURCE,
  },
  "CostReportProps.region": {
    like: ["eu-west-7"],
    put: (stack, region) => void new CostReport(stack, "Costs", { region }),
  },
  "FlowLogs.bucket.bucketArn": {
    like: ["arn:aws:s3:::a-bucket"],
    put: (stack, arn) => recorded(stack, FlowLogs.bucket(arn)),
    named: "flowLogs",
  },
  "FlowLogs.cloudWatch.keyArn": {
    like: ["arn:aws:kms:eu-west-1:1:key/7"],
    put: (stack, arn) => recorded(stack, FlowLogs.cloudWatch(7, arn)),
    named: "flowLogs",
  },
  "HealthCheck.command.shellCommand": {
    like: ["echo well"],
    put: (stack, command) => checked(stack, HealthCheck.command(command)),
    named: "healthCheck.command",
  },
  "HealthCheck.exec.words": {
    like: ["a word of a check"],
    put: (stack, word) => checked(stack, HealthCheck.exec(["/check", word])),
    named: "healthCheck.words",
  },
  "HealthCheck.http.path": {
    like: ["/is-it-well"],
    put: (stack, path) => checked(stack, HealthCheck.http(80, path)),
    named: "healthCheck.path",
  },
  "LauncherOptions.directory": {
    like: ["/srv/there"],
    put: (stack, directory) => void importedCluster(stack, { directory }),
  },
  "LauncherOptions.repair": { like: ["once more"], put: (stack, repair) => repaired(stack, repair) },
  "LoadBalancerProps.accessLogBucket": {
    like: ["a-bucket"],
    put: (stack, accessLogBucket) => balancer(stack, { accessLogBucket }),
  },
  "LoadBalancerProps.certificateArn": {
    like: ["arn:aws:acm:eu-west-1:123456789012:certificate/7"],
    put: (stack, certificateArn) => balancer(stack, { certificateArn, domainName: "shop.example.com" }),
  },
  "LoadBalancerProps.cidrs": {
    like: ["198.18.7.0/24"],
    put: (stack, cidr) => balancer(stack, { cidrs: [cidr] }),
  },
  "LoadBalancerProps.domainName": {
    like: ["sock.example.com"],
    put: (stack, domainName) => balancer(stack, { domainName, hostedZoneId: "Z7" }),
  },
  "LoadBalancerProps.healthCheckPath": {
    like: ["/is-it-well"],
    put: (stack, healthCheckPath) => balancer(stack, { healthCheckPath }),
  },
  "LoadBalancerProps.hostedZoneId": {
    like: ["ZONE77"],
    put: (stack, hostedZoneId) => balancer(stack, { hostedZoneId, domainName: "shop.example.com" }),
  },
  "LoadBalancerProps.listener": { like: [LISTENER], put: (stack, listener) => joining(stack, { listener }) },
  "LoadBalancerProps.otherDomainNames": {
    like: ["api7.example.com"],
    put: (stack, name) => joining(stack, { otherDomainNames: [name] }),
  },
  "LoadBalancerProps.securityGroupId": {
    like: ["sg-077"],
    put: (stack, securityGroupId) => joining(stack, { securityGroupId }),
  },
  "MachineImage.fromId.imageId": {
    like: ["ami-77"],
    put: (stack, id) => cluster(stack, { image: MachineImage.fromId(id, "admin") }),
    named: "image",
  },
  "MachineImage.fromId.sshUser": {
    like: ["someone"],
    put: (stack, user) => cluster(stack, { image: MachineImage.fromId("ami-1", user) }),
    named: "ssh.user",
  },
  "MesosCluster.addAgentGroup.groupName": { like: ["Large7"], put: (stack, name) => group(stack, name) },
  "MesosCluster.addScalingGroup.groupName": {
    like: ["Large7"],
    put: (stack, name) => scalingGroup(stack, name),
  },
  "MesosCluster.allowGroupToAgents.id": {
    like: ["Peer"],
    put: (stack, id) => allowGroup(stack, id, 80, "sg-1", "why"),
  },
  "MesosCluster.allowGroupToAgents.securityGroupId": {
    like: ["sg-77"],
    put: (stack, group) => allowGroup(stack, "Peer", 80, group, "why"),
  },
  "MesosCluster.allowGroupToAgents.why": {
    like: ["for our peers"],
    put: (stack, why) => allowGroup(stack, "Peer", 80, "sg-1", why),
  },
  "MesosCluster.allowToAgents.cidrs": {
    like: ["198.18.7.0/24"],
    put: (stack, cidr) => allow(stack, "Peer", 80, cidr, "why"),
  },
  "MesosCluster.allowToAgents.id": {
    like: ["Peer"],
    put: (stack, id) => allow(stack, id, 80, "10.0.0.0/8", "why"),
  },
  "MesosCluster.allowToAgents.why": {
    like: ["for our peers"],
    put: (stack, why) => allow(stack, "Peer", 80, "10.0.0.0/8", why),
  },
  "ClusterHost.address": {
    like: ["198.18.7.7"],
    put: (stack, address) => void hosts(stack, { masters: [{ host: "192.168.1.11", address }] }),
    named: "masters.address",
  },
  "HostCluster.addVolume.volumeName": {
    like: ["a-volume"],
    put: (stack, name) => void hosts(stack).addVolume(name, { host: "192.168.1.12" }),
  },
  "HostCluster.allowToAgents.cidrs": {
    like: ["198.18.7.0/24"],
    put: (stack, cidr) => hosts(stack).allowToAgents("Peer", 80, [cidr], "why"),
  },
  "HostCluster.allowToAgents.id": {
    like: ["Peer7"],
    put: (stack, id) => hosts(stack).allowToAgents(id, 80, ["10.0.0.0/8"], "why"),
  },
  "HostCluster.allowToAgents.why": {
    like: ["for our peers"],
    put: (stack, why) => hosts(stack).allowToAgents("Peer", 80, ["10.0.0.0/8"], why),
  },
  "HostClusterProps.clusterName": {
    like: ["a-cluster"],
    put: (stack, clusterName) => void hosts(stack, { clusterName }),
  },
  "HostClusterProps.gone": {
    like: ["192.168.7.77"],
    put: (stack, host) => void hosts(stack, { gone: [host] }),
  },
  "HostVolumeProps.host": {
    like: ["192.168.1.12"],
    put: (stack, host) => void hosts(stack).addVolume("data", { host }),
  },
  "MesosCluster.addVolume.volumeName": { like: ["a-volume"], put: (stack, name) => volume(stack, {}, name) },
  "VolumeBackupProps.environment": {
    like: ["a value"],
    put: (stack, value) => backup(stack, { environment: { NAME: value } }),
  },
  "VolumeBackupProps.jobName": { like: ["a-job"], put: (stack, jobName) => backup(stack, { jobName }) },
  "VolumeBackupProps.repository": {
    like: ["sftp:me@nas:/seven"],
    put: (stack, repository) => backup(stack, { repository }),
  },
  "VolumeBackupProps.schedule": { like: ["07:17"], put: (stack, schedule) => backup(stack, { schedule }) },
  "VolumeBackupProps.secrets": {
    like: ["A_SECRET"],
    put: (stack, name) => backup(stack, { secrets: { [name]: someSecret(stack) } }),
  },
  "VolumeBackupProps.secretsVersion": {
    like: ["a version"],
    put: (stack, secretsVersion) => backup(stack, { secretsVersion }),
  },
  "VolumeBackupProps.timeZone": {
    like: ["Europe/Berlin"],
    put: (stack, timeZone) => backup(stack, { timeZone }),
  },
  "VolumeProps.agentGroup": { like: ["Large7"], put: (stack, agentGroup) => volume(stack, { agentGroup }) },
  "VolumeProps.deviceName": {
    like: ["/dev/xvdcq"],
    put: (stack, deviceName) => volume(stack, { deviceName }),
  },
  "ClusterVolumeProps.volumeName": {
    like: ["a-volume"],
    put: (stack, volumeName) => void new Volume(stack, "Data", { cluster: hosts(stack), volumeName }),
  },
  "Volume.fromId.volumeId": {
    like: ["seven@agent-7"],
    put: (stack, id) => {
      const cluster = importedCluster(stack);
      const volumes = [{ volume: Volume.fromId(cluster, id), path: "/data" }];
      new MesosTask(stack, "Task", { cluster, taskName: "task", image: "nginx", volumes });
    },
  },
  "SockShopProps.volumes": {
    like: ["carts-db"],
    put: (stack, name) => {
      const cluster = importedCluster(stack);
      new SockShop(stack, "Shop", {
        cluster,
        services: FEW,
        volumes: { [name]: Volume.fromId(cluster, "a@b") },
      });
    },
  },
  "MountOptions.files": {
    like: ["/etc/seven"],
    put: (stack, path) => task(stack, { files: { [path]: TaskFile.fromText("a") } }),
  },
  "TaskFile.fromText.text": {
    like: ["seven"],
    put: (stack, text) => mounted(stack, TaskFile.fromText(text)),
    named: "files",
    secret: true,
  },
  "TaskFile.fromPath.source": {
    like: [FOLDER],
    put: (stack, source) => mounted(stack, TaskFile.fromPath(source)),
    named: "files",
  },
  "TaskFileOptions.mode": {
    like: ["0440"],
    put: (stack, mode) => mounted(stack, TaskFile.fromText("a", { mode })),
    named: "files",
  },
  "TaskFileOptions.owner": {
    like: ["777:778"],
    put: (stack, owner) => mounted(stack, TaskFile.fromText("a", { owner })),
    named: "files",
  },
  "TaskTmpfs.path": {
    like: ["/var/seven"],
    put: (stack, path) => task(stack, { tmpfs: [{ path }] }),
    named: "tmpfs.path",
  },
  "TaskTmpfs.mode": {
    like: ["0707"],
    put: (stack, mode) => task(stack, { tmpfs: [{ path: "/tmp", mode }] }),
    named: "tmpfs.mode",
  },
  "TaskTmpfs.owner": {
    like: ["777"],
    put: (stack, owner) => task(stack, { tmpfs: [{ path: "/tmp", owner }] }),
    named: "tmpfs.owner",
  },
  "TaskVolume.path": {
    like: ["/var/lib/seven"],
    put: (stack, path) => {
      const cluster = hosts(stack);
      const volumes = [{ volume: cluster.addVolume("data", { host: "192.168.1.12" }), path }];
      new MesosTask(stack, "Task", { cluster, taskName: "task", image: "nginx", volumes });
    },
    named: "volumes.path",
  },
  "TaskVolume.subPath": {
    like: ["uploads/seven"],
    put: (stack, subPath) => {
      const cluster = hosts(stack);
      const volumes = [
        { volume: cluster.addVolume("data", { host: "192.168.1.12" }), path: "/data", subPath },
      ];
      new MesosTask(stack, "Task", { cluster, taskName: "task", image: "nginx", volumes });
    },
    named: "volumes.subPath",
  },
  "MesosClusterAttributes.agentRoleArns": {
    like: ["arn:aws:iam::123456789012:role/seven"],
    put: (stack, roleArn) => {
      const cluster = importedCluster(stack, { agentRoleArns: [roleArn] });
      new MesosTask(stack, "Web", {
        cluster,
        taskName: "web",
        image: "123456789012.dkr.ecr.eu-west-1.amazonaws.com/web:1",
      });
    },
  },
  "MesosClusterAttributes.clusterName": {
    like: ["a-cluster"],
    put: (stack, clusterName) => void importedCluster(stack, { clusterName }),
  },
  "MesosClusterAttributes.masterRoleArn": {
    like: ["arn:aws:iam::123456789012:role/seven"],
    put: (stack, masterRoleArn) => stored(stack, TaskSecret.fromParameter("a"), masterRoleArn),
  },
  "MesosClusterAttributes.masterType": {
    like: ["c5.large"],
    put: (stack, masterType) => void importedCluster(stack, { masterType }),
  },
  "MesosClusterAttributes.masterUrl": {
    like: ["zk://there:2181/x"],
    put: (stack, masterUrl) => void importedCluster(stack, { masterUrl }),
  },
  "MesosClusterOptions.adminCidrs": {
    like: ["198.18.7.0/24"],
    put: (stack, cidr) => cluster(stack, { adminCidrs: [cidr] }),
  },
  "MesosClusterOptions.agentType": {
    like: ["c5.large"],
    put: (stack, agentType) => cluster(stack, { agentType }),
  },
  "MesosClusterOptions.bastionSecurityGroupId": {
    like: ["sg-77"],
    put: (stack, bastionSecurityGroupId) => cluster(stack, { bastionSecurityGroupId }),
  },
  "MesosClusterOptions.clusterName": {
    like: ["a-cluster"],
    put: (stack, clusterName) => cluster(stack, { clusterName }),
  },
  "MesosClusterOptions.keyName": {
    like: ["a key's name"],
    put: (stack, keyName) => cluster(stack, { keyName }),
  },
  "MesosClusterOptions.masterType": {
    like: ["c5.large"],
    put: (stack, masterType) => cluster(stack, { masterType }),
  },
  "MesosClusterOptions.volumeKeyArn": {
    like: ["arn:aws:kms:eu-west-1:1:key/7"],
    put: (stack, volumeKeyArn) => cluster(stack, { volumeKeyArn }),
  },
  "MesosHost.host": {
    like: ["198.18.7.7"],
    put: (stack, host) => masters(stack, host),
    named: "masters.host",
  },
  "MesosHost.instanceId": {
    like: ["i-77"],
    put: (stack, id) => masters(stack, "198.51.100.1", id),
    named: "masters.instanceId",
  },
  "MesosHost.name": { like: ["a-name"], put: (stack, name) => login(stack, { name }), named: "masters.name" },
  "MesosHost.privateKeyFile": {
    like: ["/the/key's"],
    put: (stack, privateKeyFile) => login(stack, { privateKeyFile }),
    named: "masters.privateKeyFile",
  },
  "MesosHost.user": {
    like: ["someone"],
    put: (stack, user) => login(stack, { user }),
    named: "masters.user",
  },
  "ContainerOptions.agentGroup": {
    like: ["Large7"],
    put: (stack, agentGroup) => task(stack, { agentGroup }),
  },
  "ContainerOptions.args": { like: ["an argument"], put: (stack, arg) => task(stack, { args: ["-x", arg] }) },
  "ContainerOptions.command": {
    like: ["a word"],
    put: (stack, word) => task(stack, { command: ["/run", word] }),
  },
  "ContainerOptions.environment": {
    like: ["a value"],
    put: (stack, value) => task(stack, { environment: { NAME: value } }),
  },
  "ContainerOptions.environment name": {
    like: ["A_NAME"],
    put: (stack, name) => task(stack, { environment: { [name]: "1" } }),
    named: "environment",
  },
  "ContainerOptions.image": { like: ["org/image:7"], put: (stack, image) => task(stack, { image }) },
  "NameOptions.application": { like: ["blog7"], put: (stack, application) => task(stack, { application }) },
  "NameOptions.aliases": {
    like: ["my_db.seven"],
    put: (stack, alias) => task(stack, { application: "blog", aliases: [alias] }),
  },
  "ProtectionOptions.networks": {
    like: ["back_7"],
    put: (stack, name) => task(stack, { application: "blog", networks: [name] }),
  },
  "NameOptions.localHostName": {
    like: ["mail.seven"],
    put: (stack, localHostName) => task(stack, { localHostName }),
  },
  "NameOptions.extraHosts": {
    like: ["192.0.2.77"],
    put: (stack, address) => task(stack, { extraHosts: { nas: address } }),
  },
  "NameOptions.extraHosts name": {
    like: ["nas.seven"],
    put: (stack, name) => task(stack, { extraHosts: { [name]: "192.0.2.1" } }),
    named: "extraHosts",
  },
  "ContainerOptions.labels": {
    like: ["a value"],
    put: (stack, value) => task(stack, { labels: { name: value } }),
  },
  "ContainerOptions.labels name": {
    like: ["a name"],
    put: (stack, name) => task(stack, { labels: { [name]: "1" } }),
    named: "labels",
  },
  "ContainerOptions.secrets": {
    like: ["A_SECRET"],
    put: (stack, name) => task(stack, { secrets: { [name]: someSecret(stack) } }),
  },
  "ContainerOptions.startAfterJobs": {
    like: ["migrate7"],
    put: (stack, name) => {
      const cluster = importedCluster(stack);
      new MesosJob(stack, "Job", { cluster, jobName: "migrate7", image: "nginx" });
      new MesosTask(stack, "Task", { cluster, taskName: "web", image: "nginx", startAfterJobs: [name] });
    },
  },
  "ContainerOptions.restartWith": {
    like: ["first7"],
    put: (stack, name) => {
      const cluster = importedCluster(stack);
      new MesosTask(stack, "First", { cluster, taskName: "first7", image: "nginx" });
      new MesosTask(stack, "Task", {
        cluster,
        taskName: "web",
        image: "nginx",
        startAfterTasks: ["first7"],
        restartWith: [name],
      });
    },
  },
  "ContainerOptions.startAfterTasks": {
    like: ["first7"],
    put: (stack, name) => {
      const cluster = importedCluster(stack);
      new MesosTask(stack, "First", { cluster, taskName: "first7", image: "nginx" });
      new MesosTask(stack, "Task", { cluster, taskName: "web", image: "nginx", startAfterTasks: [name] });
    },
  },
  "FolderImageOptions.dockerfileText": {
    like: ["FROM base7"],
    named: "image",
    put: (stack, dockerfileText) => built(stack, { dockerfileText }),
  },
  "FolderImageOptions.exclude": {
    like: ["other7"],
    named: "image",
    put: (stack, pattern) => built(stack, { exclude: [pattern] }),
  },
  "TaskImage.fromFolder.folder": {
    like: [FOLDER],
    named: "image",
    put: (stack, folder) => task(stack, { image: TaskImage.fromFolder(folder, { name: "web" }) }),
  },
  "FolderImageOptions.name": { like: ["web7"], named: "image", put: (stack, name) => built(stack, { name }) },
  "FolderImageOptions.dockerfile": {
    like: ["Dockerfile"],
    named: "image",
    put: (stack, dockerfile) => built(stack, { dockerfile }),
  },
  "FolderImageOptions.target": {
    like: ["stage7"],
    named: "image",
    put: (stack, target) => built(stack, { name: "web", target }),
  },
  "FolderImageOptions.version": {
    like: ["v7"],
    named: "image",
    put: (stack, version) => built(stack, { version }),
  },
  "FolderImageOptions.buildArgs": {
    like: ["value7"],
    named: "image",
    put: (stack, A) => built(stack, { buildArgs: { A } }),
  },
  "MesosJobProps.jobName": { like: ["job7"], put: (stack, jobName) => job(stack, { jobName }) },
  "MesosJobProps.schedule": {
    like: ["Mon..Fri 07:17"],
    put: (stack, schedule) => job(stack, { schedule, timeZone: "UTC" }),
  },
  "MesosJobProps.timeZone": {
    like: ["Europe/Berlin"],
    put: (stack, timeZone) => job(stack, { schedule: "03:00", timeZone }),
  },
  "ContainerOptions.secretsVersion": {
    like: ["a version"],
    put: (stack, secretsVersion) => task(stack, { secretsVersion }),
  },
  "ContainerOptions.shellCommand": {
    like: ["sleep 7"],
    put: (stack, shellCommand) => task(stack, { shellCommand }),
  },
  "LimitOptions.capabilities": {
    like: ["KILL"],
    put: (stack, name) => task(stack, { capabilities: [name] }),
  },
  "LimitOptions.ulimits": {
    like: ["memlock"],
    put: (stack, name) => task(stack, { ulimits: { [name]: { soft: 7 } } }),
  },
  "ContainerOptions.user": { like: ["app:web"], put: (stack, user) => task(stack, { user }) },
  "ProcessOptions.stopSignal": {
    like: ["SIGWINCH"],
    put: (stack, stopSignal) => task(stack, { stopSignal }),
  },
  "ProcessOptions.workingDirectory": {
    like: ["/srv/app7"],
    put: (stack, workingDirectory) => task(stack, { workingDirectory }),
  },
  "ContainerOptions.dataFolders": {
    like: ["services/old7"],
    put: (stack, folder) => task(stack, { dataFolders: { "services/web": folder } }),
  },
  "ContainerOptions.abandonedData": {
    like: ["image-volumes/services/old7"],
    put: (stack, name) => task(stack, { abandonedData: [name] }),
  },
  ...addedVariables(
    "MesosTask",
    (stack) => new MesosTask(stack, "Task", { ...container(stack), taskName: "web" }),
  ),
  ...addedVariables(
    "MesosJob",
    (stack) => new MesosJob(stack, "Job", { ...container(stack), jobName: "job" }),
  ),
  "MesosTaskProps.taskName": { like: ["a-task"], put: (stack, taskName) => task(stack, { taskName }) },
  "MailOptions.sender": {
    like: ["shop@example.com"],
    put: (stack, sender) => mail(stack, { sender }),
    named: "alerts.mail.sender",
  },
  "MailOptions.server": {
    like: ["smtp.example.com"],
    put: (stack, server) => mail(stack, { server }),
    named: "alerts.mail.server",
  },
  "MailOptions.to": {
    like: ["me@example.com"],
    put: (stack, address) => mail(stack, { to: [address] }),
    named: "alerts.mail.to",
  },
  "MailOptions.user": {
    like: ["a-login"],
    put: (stack, user) => mail(stack, { user }),
    named: "alerts.mail.user",
  },
  "MonitoringOptions.abandonedData": {
    like: ["monitoring-history7"],
    put: (stack, name) => monitoring(stack, { abandonedData: [name] }),
  },
  "MonitoringOptions.secretsVersion": {
    like: ["a version"],
    put: (stack, secretsVersion) =>
      monitoring(stack, { secretsVersion, alerts: { slack: TaskSecret.fromParameter("/slack") } }),
  },
  "MonitoredTask.taskName": {
    like: ["a-task"],
    put: (stack, taskName) => monitoring(stack, { tasks: [{ taskName }] }),
  },
  "MonitoringChart.query": {
    like: ["sum(sales_total)"],
    put: (stack, query) => monitoring(stack, { charts: [{ title: "Sales", query }] }),
    named: "charts.query",
  },
  "MonitoringChart.title": {
    like: ["All the sales"],
    put: (stack, title) => monitoring(stack, { charts: [{ title, query: "up" }] }),
    named: "charts.title",
  },
  "MonitoringProps.registry": {
    like: ["mirror.example.com"],
    put: (stack, registry) => monitoring(stack, { registry }),
  },
  "NetworkAttributes.availabilityZones": {
    like: ["zone-77"],
    put: (stack, zone) => network(stack, { availabilityZones: [zone] }),
  },
  "NetworkAttributes.masterAddresses": {
    like: ["10.1.7.10"],
    put: (stack, address) => network(stack, { reservedCidr: undefined, masterAddresses: [address] }),
  },
  "NetworkAttributes.privateRouteTableIds": {
    like: ["rtb-77"],
    put: (stack, id) => network(stack, { privateRouteTableIds: [id] }),
  },
  "NetworkAttributes.privateSubnetIds": {
    like: ["subnet-77"],
    put: (stack, id) => network(stack, { privateSubnetIds: [id] }),
  },
  "NetworkAttributes.publicRouteTableIds": {
    like: ["rtb-77"],
    put: (stack, id) => network(stack, { publicRouteTableIds: [id] }),
  },
  "NetworkAttributes.publicSubnetIds": {
    like: ["subnet-77"],
    put: (stack, id) => network(stack, { publicSubnetIds: [id] }),
  },
  "NetworkAttributes.reservedCidr": {
    like: ["10.1.7.0/24"],
    put: (stack, reservedCidr) => network(stack, { reservedCidr }),
  },
  "NetworkAttributes.secondaryCidrs": {
    like: ["100.64.0.0/16"],
    put: (stack, cidr) => network(stack, { secondaryCidrs: [cidr] }),
  },
  "NetworkAttributes.vpcCidr": {
    like: ["10.0.0.0/15"],
    put: (stack, vpcCidr) => network(stack, { vpcCidr }),
  },
  "NetworkAttributes.vpcId": { like: ["vpc-77"], put: (stack, vpcId) => network(stack, { vpcId }) },
  "NetworkLoadBalancerProps.domainNames": {
    like: ["sock.example.com"],
    put: (stack, name) => networkBalancer(stack, { domainNames: [name] }),
  },
  "NetworkLoadBalancerProps.hostedZoneId": {
    like: ["ZONE77"],
    put: (stack, hostedZoneId) => networkBalancer(stack, { hostedZoneId }),
  },
  "NetworkProps.availabilityZones": {
    like: ["zone-77"],
    put: (stack, zone) => void testNetwork(stack, { availabilityZones: [zone] }),
  },
  "NetworkProps.cidr": { like: ["10.7.0.0/16"], put: (stack, cidr) => void testNetwork(stack, { cidr }) },
  "NetworkProps.networkName": {
    like: ["a-network"],
    put: (stack, networkName) => void testNetwork(stack, { networkName }),
  },
  "MesosTask.allowTo.target": { like: ["sg-77"], put: (stack, id) => taskOnAws(stack).allowTo(id, 5432) },
  "MesosJob.allowTo.target": { like: ["sg-77"], put: (stack, id) => jobOnAws(stack).allowTo(id, 5432) },
  "OutboundRule.cidrs": {
    like: ["198.18.7.0/24"],
    named: "outbound[0].cidrs",
    put: (stack, cidr) => outbound(stack, { cidrs: [cidr] }),
  },
  "OutboundRule.description": {
    like: ["our mail server"],
    named: "outbound[0].description",
    put: (stack, description) => outbound(stack, { description }),
  },
  "OutboundRule.securityGroupId": {
    like: ["sg-77"],
    named: "outbound[0].securityGroupId",
    put: (stack, securityGroupId) => outbound(stack, { securityGroupId }),
  },
  "NodeOptions.artifactFolder": {
    like: ["no-such-folder"],
    put: (stack, artifactFolder) => cluster(stack, { artifactFolder }),
  },
  "NodeOptions.artifactMirror": {
    like: ["https://mirror.example.com/a"],
    put: (stack, artifactMirror) => cluster(stack, { artifactMirror }),
  },
  "NodeOptions.clusterSecret": {
    like: [],
    put: (stack, clusterSecret) => cluster(stack, { clusterSecret }),
    secret: true,
  },
  "NodeOptions.registryAuth": {
    like: [],
    put: (stack, registryAuth) => cluster(stack, { registryAuth }),
    secret: true,
  },
  "NodeOptions.rebootHours": {
    like: ["01:17-04:17", "22:00-04:00 Europe/Berlin"],
    put: (stack, rebootHours) => cluster(stack, { rebootHours }),
  },
  "NodeOptions.registryAuthVersion": {
    like: ["a version"],
    put: (stack, registryAuthVersion) => cluster(stack, { registryAuthVersion }),
  },
  "PublishedPort.cidrs": {
    like: ["198.18.7.0/24"],
    put: (stack, cidr) => publish(stack, { cidrs: [cidr] }),
    named: "publishedPorts.cidrs",
  },
  "RouteCertificate.own.chain": {
    like: ["-----BEGIN CERTIFICATE-----\nseven"],
    put: (stack, chain) =>
      route(stack, { host: "example.com", certificate: RouteCertificate.own(chain, someVariable(stack)) }),
    named: "routes.certificate.chain",
    secret: true,
  },
  "RouteCertificate.own.privateKey": {
    like: [],
    put: (stack, key) =>
      route(stack, { host: "example.com", certificate: RouteCertificate.own(someVariable(stack), key) }),
    named: "routes.certificate.privateKey",
    secret: true,
  },
  "RouterOptions.acmeEmail": {
    like: ["seven@example.org"],
    put: (stack, acmeEmail) => router(stack, { acmeEmail }),
    named: "router.acmeEmail",
  },
  "RouterOptions.acmeServer": {
    like: ["https://acme.example.org/seven"],
    put: (stack, acmeServer) => router(stack, { acmeServer }),
    named: "router.acmeServer",
  },
  "RouterOptions.cidrs": {
    like: ["198.18.7.0/24"],
    put: (stack, cidr) => router(stack, { cidrs: [cidr] }),
    named: "router.cidrs",
  },
  "RouterOptions.dnsEnvironment": {
    like: [],
    put: (stack, token) => router(stack, { dnsProvider: "route53", dnsEnvironment: { A_TOKEN: token } }),
    named: "router.dnsEnvironment.A_TOKEN",
    secret: true,
  },
  "RouterOptions.dnsEnvironment name": {
    like: ["A_NAME"],
    put: (stack, name) =>
      router(stack, { dnsProvider: "route53", dnsEnvironment: { [name]: someVariable(stack) } }),
    named: "router.dnsEnvironment",
  },
  "RouterOptions.dnsProvider": {
    like: ["a-provider"],
    put: (stack, dnsProvider) => router(stack, { dnsProvider }),
    named: "router.dnsProvider",
  },
  "RouterOptions.dnsVersion": {
    like: ["a-version"],
    put: (stack, dnsVersion) => router(stack, { dnsVersion }),
    named: "router.dnsVersion",
  },
  "RouterOptions.keyVersion": {
    like: ["a-version"],
    put: (stack, keyVersion) => router(stack, { keyVersion }),
    named: "router.keyVersion",
  },
  "RouterOptions.routeCidrs": {
    like: ["198.18.7.0/24"],
    put: (stack, cidr) => router(stack, { routeCidrs: [cidr] }),
    named: "router.routeCidrs",
  },
  "RouterOptions.sharedAddress": {
    like: ["198.18.7.7"],
    put: (stack, sharedAddress) => router(stack, { sharedAddress }),
    named: "router.sharedAddress",
  },
  "RouterOptions.trustedProxies": {
    like: ["198.18.7.0/24"],
    put: (stack, cidr) => router(stack, { trustedProxies: [cidr] }),
    named: "router.trustedProxies",
  },
  "SecurityGuard.accept.path": {
    like: ["test/Nowhere"],
    put: (stack, path) => accepting(stack, path, "why"),
  },
  "SecurityGuard.accept.reason": {
    like: ["a reason"],
    put: (stack, reason) => accepting(stack, "test/Nowhere", reason),
    nowhere: true,
  },
  "ScalingGroupProps.agentType": {
    like: ["c5.large"],
    put: (stack, agentType) => scalingGroup(stack, "Big", { agentType }),
  },
  "ScalingGroupProps.subnetIds": {
    like: ["subnet-77"],
    put: (stack, id) => scalingGroup(stack, "Big", { subnetIds: [id] }),
  },
  "ServiceCheckProps.address": {
    like: ["http://127.0.0.7/"],
    put: (stack, address) =>
      void new ServiceCheck(stack, "Check", { cluster: importedCluster(stack), address }),
  },
  "SockShopProps.environment": {
    like: ["a value"],
    put: (stack, value) => shop(stack, { environment: { NAME: value } }),
  },
  "SockShopProps.registry": {
    like: ["mirror.example.com"],
    put: (stack, registry) => shop(stack, { registry }),
  },
  "SockShopProps.services": {
    like: ["carts"],
    put: (stack, name) => shop(stack, { services: { ...FEW, [name]: { image: "org/image:7" } } }),
  },
  "SockShopServiceOptions.environment": {
    like: ["a value"],
    put: (stack, value) => shop(stack, { services: { ...FEW, carts: { environment: { NAME: value } } } }),
  },
  "SockShopServiceOptions.image": {
    like: ["org/image:7"],
    put: (stack, image) => shop(stack, { services: { ...FEW, carts: { image } } }),
  },
  "SockShopServiceOptions.secrets": {
    like: ["A_SECRET"],
    put: (stack, name) =>
      shop(stack, { services: { ...FEW, carts: { secrets: { [name]: someSecret(stack) } } } }),
  },
  "SockShopServiceOptions.abandonedData": {
    like: ["carts-db7"],
    put: (stack, name) => shop(stack, { services: { ...FEW, carts: { abandonedData: [name] } } }),
  },
  "SockShopServiceOptions.user": {
    like: ["app:web"],
    put: (stack, user) => shop(stack, { services: { ...FEW, carts: { user } } }),
  },
  "SockShopServiceOptions.secretsVersion": {
    like: ["a version"],
    put: (stack, secretsVersion) => shop(stack, { services: { ...FEW, carts: { secretsVersion } } }),
  },
  "SshAccess.bastionHost": {
    like: ["198.18.7.7"],
    put: (stack, bastionHost) => ssh(stack, { bastionHost }),
    named: "ssh.bastionHost",
  },
  "SshAccess.bastionPrivateKeyFile": {
    like: ["/the/key's"],
    put: (stack, bastionPrivateKeyFile) => ssh(stack, { bastionHost: "198.18.7.7", bastionPrivateKeyFile }),
    named: "ssh.bastionPrivateKeyFile",
  },
  "SshAccess.bastionUser": {
    like: ["someone"],
    put: (stack, bastionUser) => ssh(stack, { bastionHost: "198.18.7.7", bastionUser }),
    named: "ssh.bastionUser",
  },
  "SshAccess.privateKeyFile": {
    like: ["/the/key's file", "~/key"],
    put: (stack, privateKeyFile) => ssh(stack, { privateKeyFile }),
    named: "ssh.privateKeyFile",
  },
  "SshAccess.user": { like: ["someone"], put: (stack, user) => ssh(stack, { user }), named: "ssh.user" },
  "StoredSecretOptions.field": {
    like: ["a field"],
    put: (stack, field) => stored(stack, TaskSecret.fromSecretsManager("a", { field })),
    named: "secrets.A_SECRET.field",
  },
  "StoredSecretOptions.keyArn": {
    like: ["arn:aws:kms:eu-west-1:1:key/7"],
    put: (stack, keyArn) => stored(stack, TaskSecret.fromParameter("a", { keyArn })),
    named: "secrets.A_SECRET.keyArn",
  },
  "TaskLink.taskName": {
    like: ["to"],
    put: (stack, taskName) => linked(stack, taskName, 81),
    named: "links",
  },
  "TaskRoute.bypasses": {
    like: ["blog.example.com/admin"],
    put: (stack, name) => route(stack, { bypasses: [name] }),
    named: "routes.bypasses",
  },
  "TaskRoute.cidrs": {
    like: ["198.18.7.0/24"],
    put: (stack, cidr) => route(stack, { cidrs: [cidr] }),
    named: "routes.cidrs",
  },
  "TaskRoute.healthPath": {
    like: ["/is-it-well"],
    put: (stack, healthPath) => route(stack, { healthPath }),
    named: "routes.healthPath",
  },
  "TaskRoute.host": {
    like: ["sock.example.com"],
    put: (stack, host) => route(stack, { host }),
    named: "routes.host",
  },
  "TaskRoute.password": {
    like: [],
    put: (stack, password) => route(stack, { password }),
    named: "routes.password",
    secret: true,
  },
  "TaskRoute.path": {
    like: ["/there/is-one"],
    put: (stack, path) => route(stack, { path }),
    named: "routes.path",
  },
  "TaskRoute.redirectTo": {
    like: ["https://sock.example.com/a"],
    put: (stack, redirectTo) => route(stack, { redirectTo }),
    named: "routes.redirectTo",
  },
  "TaskRoute.requestHeaders": {
    like: ["a value"],
    put: (stack, value) => route(stack, { requestHeaders: { "X-Name": value } }),
    named: "routes.requestHeaders",
    secret: true,
  },
  "TaskRoute.responseHeaders": {
    like: ["a value"],
    put: (stack, value) => route(stack, { responseHeaders: { "X-Name": value } }),
    named: "routes.responseHeaders",
    secret: true,
  },
  "TaskRoute.htpasswd": {
    like: [],
    put: (stack, htpasswd) => route(stack, { htpasswd }),
    named: "routes.htpasswd",
    secret: true,
  },
  "TaskRoute.taskPath": {
    like: ["/there/is-one"],
    put: (stack, taskPath) => route(stack, { taskPath }),
    named: "routes.taskPath",
  },
  "RouteRateLimit.path": {
    like: ["/seven"],
    put: (stack, path) => route(stack, { rateLimits: [{ requests: 1, path }] }),
    named: "routes.rateLimits.path",
  },
  "RouteRateLimit.methods": {
    like: ["POST"],
    put: (stack, method) => route(stack, { rateLimits: [{ requests: 1, methods: [method] }] }),
    named: "routes.rateLimits.methods",
  },
  "RouteRedirect.pattern": {
    like: ["/seven/(.*)"],
    put: (stack, pattern) => route(stack, { redirects: [{ pattern, location: "/" }] }),
    named: "routes.redirects.pattern",
  },
  "RouteRedirect.location": {
    like: ["/seven/$1"],
    put: (stack, location) => route(stack, { redirects: [{ pattern: "/old", location }] }),
    named: "routes.redirects.location",
  },
  "TaskRoute.unavailablePage": {
    like: ["<p>Back soon</p>"],
    put: (stack, unavailablePage) => route(stack, { unavailablePage }),
    named: "routes.unavailablePage",
    secret: true,
  },
  "TaskRoute.user": {
    like: ["someone"],
    put: (stack, user) => route(stack, { user, password: someVariable(stack) }),
    named: "routes.user",
  },
  "TaskSecret.fromParameter.name": {
    like: ["/there/is-one", "one"],
    put: (stack, name) => stored(stack, TaskSecret.fromParameter(name)),
    named: "secrets.A_SECRET",
  },
  "TaskSecret.fromSecretsManager.secretId": {
    like: ["there/is@one", "arn:aws:secretsmanager:eu-west-1:123456789012:secret:there/is-one-a1B2c3"],
    put: (stack, id) => stored(stack, TaskSecret.fromSecretsManager(id)),
    named: "secrets.A_SECRET",
  },
  "TaskSecret.fromTerraform.value": {
    like: [],
    put: (stack, value) => task(stack, { secrets: { A_SECRET: TaskSecret.fromTerraform(value) } }),
    named: "secrets.A_SECRET",
    secret: true,
  },
  "TaskSecret.fromVariable.name": {
    like: ["a_variable"],
    put: (stack, name) => task(stack, { secrets: { A_SECRET: TaskSecret.fromVariable(stack, name) } }),
  },
  "WeaveNetworkProps.ipRange": {
    like: ["10.64.0.0/10"],
    put: (stack, ipRange) => cluster(stack, { weave: new WeaveNetwork(stack, "Weave", { ipRange }) }),
  },
  "FolderImageOptions.buildSecrets": {
    like: ["id7"],
    named: "image",
    put: (stack, id) => built(stack, { buildSecrets: { [id]: BuildSecret.fromEnvironmentVariable("PATH") } }),
  },
  "BuildSecret.fromFile.path": {
    like: ["token7"],
    named: "image",
    secret: true,
    put: (stack, path) => built(stack, { buildSecrets: { a: BuildSecret.fromFile(path) } }),
  },
  "BuildSecret.fromEnvironmentVariable.name": {
    like: ["TOKEN7"],
    named: "image",
    secret: true,
    put: (stack, name) => built(stack, { buildSecrets: { a: BuildSecret.fromEnvironmentVariable(name) } }),
  },
};

/** Every way of a number. */
export const NUMBERS: Places<number> = {
  ...COMPOSE_NUMBERS,
  "MountOptions.sharedMemoryMiB": {
    like: [64],
    put: (stack, sharedMemoryMiB) => task(stack, { sharedMemoryMiB }),
  },
  "TaskTmpfs.sizeMiB": {
    like: [64],
    put: (stack, sizeMiB) => task(stack, { tmpfs: [{ path: "/tmp", sizeMiB }] }),
    named: "tmpfs.sizeMiB",
  },
  "CostReportProps.monthlyBudget": {
    like: [777],
    put: (stack, monthlyBudget) =>
      void new CostReport(stack, "Costs", { region: "eu-west-1", monthlyBudget }),
  },
  "FlowLogs.cloudWatch.days": {
    like: [7],
    put: (stack, days) => recorded(stack, FlowLogs.cloudWatch(days)),
    named: "flowLogs",
  },
  "HealthCheck.http.port": {
    like: [81],
    put: (stack, port) => checked(stack, HealthCheck.http(port, "/")),
    named: "healthCheck.port",
  },
  "HealthCheck.tcp.port": {
    like: [81],
    put: (stack, port) => checked(stack, HealthCheck.tcp(port)),
    named: "healthCheck.port",
  },
  "HealthCheckOptions.consecutiveFailures": {
    like: [7],
    put: (stack, consecutiveFailures) => limited(stack, { consecutiveFailures }),
    named: "healthCheck.consecutiveFailures",
  },
  "HealthCheckOptions.graceSec": {
    like: [7],
    put: (stack, graceSec) => limited(stack, { graceSec }),
    named: "healthCheck.graceSec",
  },
  "HealthCheckOptions.intervalSec": {
    like: [7],
    put: (stack, intervalSec) => limited(stack, { intervalSec }),
    named: "healthCheck.intervalSec",
  },
  "HealthCheckOptions.timeoutSec": {
    like: [7],
    put: (stack, timeoutSec) => limited(stack, { timeoutSec }),
    named: "healthCheck.timeoutSec",
  },
  "LoadBalancerProps.port": { like: [81], put: (stack, port) => balancer(stack, { port }) },
  "LoadBalancerProps.priority": { like: [77], put: (stack, priority) => joining(stack, { priority }) },
  "NetworkLoadBalancer.listenerArn.port": {
    like: [443],
    put: (stack, port) => networkBalancer(stack, {}).listenerArn(port),
  },
  "NetworkLoadBalancer.targetGroupArn.port": {
    like: [443],
    put: (stack, port) => networkBalancer(stack, {}).targetGroupArn(port),
  },
  "MachineSize.cpus": {
    like: [7],
    put: (stack, cpus) => cluster(stack, { agentResources: { cpus, memoryMiB: 4096 } }),
    named: "agentResources.cpus",
  },
  "MachineSize.memoryMiB": {
    like: [4096],
    put: (stack, memoryMiB) => cluster(stack, { agentResources: { cpus: 2, memoryMiB } }),
    named: "agentResources.memoryMiB",
  },
  "MesosCluster.allowGroupToAgents.port": {
    like: [81],
    put: (stack, port) => allowGroup(stack, "Peer", port, "sg-1", "why"),
  },
  "MesosCluster.allowToAgents.port": {
    like: [81],
    put: (stack, port) => allow(stack, "Peer", port, "10.0.0.0/8", "why"),
  },
  "HostCluster.allowToAgents.port": {
    like: [8081],
    put: (stack, port) => hosts(stack).allowToAgents("Peer", port, ["10.0.0.0/8"], "why"),
  },
  "MesosClusterAttributes.agentCount": {
    like: [7],
    put: (stack, agentCount) => void importedCluster(stack, { agentCount }),
  },
  "VolumeBackupProps.cpus": { like: [0.7], put: (stack, cpus) => backup(stack, { cpus }) },
  "VolumeBackupProps.keep": { like: [77], put: (stack, keep) => backup(stack, { keep }) },
  "VolumeBackupProps.memoryMiB": { like: [77], put: (stack, memoryMiB) => backup(stack, { memoryMiB }) },
  "VolumeBackupProps.memoryLimitMiB": {
    like: [777],
    put: (stack, memoryLimitMiB) => backup(stack, { memoryLimitMiB }),
  },
  "VolumeBackupProps.timeLimitSec": {
    like: [77],
    put: (stack, timeLimitSec) => backup(stack, { timeLimitSec }),
  },
  "VolumeBackupProps.tries": { like: [7], put: (stack, tries) => backup(stack, { tries }) },
  "VolumeProps.agent": { like: [2], put: (stack, agent) => volume(stack, { agent }) },
  "VolumeProps.master": {
    like: [2],
    put: (stack, master) =>
      void testCluster(stack, { mastersRunTasks: true, masterCount: 3 }).addVolume("data", {
        sizeGiB: 1,
        master,
      }),
  },
  "VolumeProps.sizeGiB": { like: [77], put: (stack, sizeGiB) => volume(stack, { sizeGiB }) },
  "AgentGroupProps.agentCount": {
    like: [2],
    put: (stack, agentCount) => group(stack, "Big", { agentCount }),
  },
  "AgentGroupProps.rootDiskGiB": {
    like: [80],
    put: (stack, rootDiskGiB) => group(stack, "Big", { rootDiskGiB }),
  },
  "ScalingGroupProps.rootDiskGiB": {
    like: [80],
    put: (stack, rootDiskGiB) => scalingGroup(stack, "Big", { rootDiskGiB }),
  },
  "MesosClusterOptions.rootDiskGiB": {
    like: [80],
    put: (stack, rootDiskGiB) => cluster(stack, { rootDiskGiB }),
  },
  "MesosClusterOptions.masterRootDiskGiB": {
    like: [80],
    put: (stack, masterRootDiskGiB) => cluster(stack, { masterRootDiskGiB }),
  },
  "MesosClusterOptions.taskLogDays": {
    like: [7],
    put: (stack, taskLogDays) => cluster(stack, { taskLogDays }),
  },
  "MesosClusterOptions.agentCount": { like: [2], put: (stack, agentCount) => cluster(stack, { agentCount }) },
  "MesosClusterOptions.masterCount": {
    like: [3],
    put: (stack, masterCount) => cluster(stack, { masterCount }),
  },
  "ContainerOptions.cpus": { like: [0.7], put: (stack, cpus) => task(stack, { cpus }) },
  "MesosJobProps.startTimeoutSec": {
    like: [77],
    put: (stack, startTimeoutSec) => job(stack, { startTimeoutSec }),
  },
  "MesosJobProps.timeLimitSec": { like: [77], put: (stack, timeLimitSec) => job(stack, { timeLimitSec }) },
  "MesosJobProps.tries": { like: [7], put: (stack, tries) => job(stack, { tries }) },
  "MesosTaskProps.drainSec": {
    like: [7],
    put: (stack, drainSec) => task(stack, { drainSec, routes: [{ port: 80 }] }),
  },
  "MesosTaskProps.hostPorts": { like: [31007], put: (stack, port) => task(stack, { hostPorts: [port] }) },
  "ContainerOptions.killGraceSec": { like: [7], put: (stack, killGraceSec) => task(stack, { killGraceSec }) },
  "LimitOptions.memoryLimitMiB": {
    like: [777],
    put: (stack, memoryLimitMiB) => task(stack, { memoryLimitMiB }),
  },
  "TaskUlimit.soft": {
    like: [777],
    put: (stack, soft) => task(stack, { ulimits: { nofile: { soft } } }),
    named: "ulimits.nofile.soft",
  },
  "TaskUlimit.hard": {
    like: [777],
    put: (stack, hard) => task(stack, { ulimits: { nofile: { soft: 0, hard } } }),
    named: "ulimits.nofile.hard",
  },
  "ContainerOptions.memoryMiB": { like: [77], put: (stack, memoryMiB) => task(stack, { memoryMiB }) },
  "MesosTaskProps.ports": { like: [81], put: (stack, port) => task(stack, { ports: [port] }) },
  ...Object.fromEntries(
    [
      "minReplicas",
      "maxReplicas",
      "targetCpuPercent",
      "targetRequestsPerSec",
      "scaleUpAfterSec",
      "scaleDownAfterSec",
    ].map((name) => [
      `TaskAutoscaling.${name}`,
      {
        like: [name.endsWith("Replicas") ? 7 : 77],
        put: (stack: Parameters<typeof task>[0], value: number) =>
          task(stack, {
            routes: [{ port: 80 }],
            autoscaling: { maxReplicas: 8, targetCpuPercent: 50, [name]: value },
          }),
        named: `autoscaling.${name}`,
      },
    ]),
  ),
  ...Object.fromEntries(
    Object.entries({ percent: 17, durationSec: 77, timeLimitSec: 777 }).map(([name, like]) => [
      `TaskCanary.${name}`,
      {
        like: [like],
        put: (stack: Parameters<typeof task>[0], value: number) =>
          task(stack, { routes: [{ port: 80 }], canary: { [name]: value } }),
        named: `canary.${name}`,
      },
    ]),
  ),
  "MesosTaskProps.replicas": { like: [7], put: (stack, replicas) => task(stack, { replicas }) },
  "MesosTaskProps.startTimeoutSec": {
    like: [77],
    put: (stack, startTimeoutSec) => task(stack, { startTimeoutSec }),
  },
  "MailOptions.port": {
    like: [2525],
    put: (stack, port) => mail(stack, { port }),
    named: "alerts.mail.port",
  },
  "MonitoringOptions.memoryMiB": { like: [777], put: (stack, memoryMiB) => monitoring(stack, { memoryMiB }) },
  "MonitoringOptions.historyGiB": {
    like: [77],
    put: (stack, historyGiB) => monitoring(stack, { historyGiB }),
  },
  "MonitoredTask.copies": {
    like: [7],
    put: (stack, copies) => monitoring(stack, { tasks: [{ taskName: "web", copies }] }),
    named: "tasks.copies",
  },
  "MonitoredTask.metricsPort": {
    like: [81],
    put: (stack, metricsPort) => monitoring(stack, { tasks: [{ taskName: "web", metricsPort }] }),
    named: "tasks.metricsPort",
  },
  "MonitoringProps.startTimeoutSec": {
    like: [77],
    put: (stack, startTimeoutSec) => monitoring(stack, { startTimeoutSec }),
  },
  "Network.allocateSubnetCidrs.count": {
    like: [2],
    put: (stack, count) => void testNetwork(stack).allocateSubnetCidrs(count),
  },
  "NetworkAttributes.zones": { like: [1], put: (stack, zones) => network(stack, { zones }) },
  "NetworkProps.zones": {
    like: [3],
    put: (stack, zones) => void new Network(stack, "Network", { networkName: "demo", zones }),
  },
  "MesosTask.allowTo.port": { like: [5477], put: (stack, port) => taskOnAws(stack).allowTo("sg-1", port) },
  "MesosJob.allowTo.port": { like: [5477], put: (stack, port) => jobOnAws(stack).allowTo("sg-1", port) },
  "OutboundRule.lastPort": {
    like: [588],
    named: "outbound[0].lastPort",
    put: (stack, lastPort) => outbound(stack, { lastPort }),
  },
  "OutboundRule.port": {
    like: [465],
    named: "outbound[0].port",
    put: (stack, port) => outbound(stack, { port }),
  },
  "NodeOptions.startTimeoutSec": {
    like: [77],
    put: (stack, startTimeoutSec) => cluster(stack, { startTimeoutSec }),
  },
  "ScalingGroupProps.maxCount": {
    like: [12],
    put: (stack, maxCount) => scalingGroup(stack, "Big", { maxCount }),
  },
  "ScalingGroupProps.minCount": {
    like: [2],
    put: (stack, minCount) => scalingGroup(stack, "Big", { minCount }),
  },
  "SockShopProps.copies": { like: [2], put: (stack, copies) => shop(stack, { copies }) },
  "SockShopProps.cpus": { like: [0.1], put: (stack, cpus) => shop(stack, { cpus }) },
  "SockShopProps.startTimeoutSec": {
    like: [77],
    put: (stack, startTimeoutSec) => shop(stack, { startTimeoutSec }),
  },
  "SockShopServiceOptions.cpus": {
    like: [0.7],
    put: (stack, cpus) => shop(stack, { services: { ...FEW, carts: { cpus } } }),
  },
  "SockShopServiceOptions.memoryMiB": {
    like: [77],
    put: (stack, memoryMiB) => shop(stack, { services: { ...FEW, carts: { memoryMiB } } }),
  },
  "MesosHost.port": { like: [2222], put: (stack, port) => login(stack, { port }), named: "masters.port" },
  "SshAccess.bastionPort": {
    like: [2222],
    put: (stack, bastionPort) => ssh(stack, { bastionPort }),
    named: "ssh.bastionPort",
  },
  "SshAccess.connectTimeoutSec": {
    like: [77],
    put: (stack, connectTimeoutSec) => ssh(stack, { connectTimeoutSec }),
    named: "ssh.connectTimeoutSec",
  },
  "SshAccess.port": { like: [2222], put: (stack, port) => ssh(stack, { port }), named: "ssh.port" },
  "TaskLink.port": { like: [81], put: (stack, port) => linked(stack, "to", port), named: "links" },
  "TaskLinkOptions.port": {
    like: [81],
    put: (stack, port) => {
      const shared = { cluster: importedCluster(stack), image: "nginx" };
      const to = new MesosTask(stack, "To", { ...shared, taskName: "to", ports: [80, 81] });
      new MesosTask(stack, "From", { ...shared, taskName: "from", links: [to.link({ port })] });
    },
  },
  "PublishedPort.port": {
    like: [8081],
    put: (stack, port) => publish(stack, { port }),
    named: "publishedPorts.port",
  },
  "PublishedPort.taskPort": {
    like: [8081],
    put: (stack, taskPort) => publish(stack, { taskPort }),
    named: "publishedPorts.taskPort",
  },
  "RouteRateLimit.requests": {
    like: [10],
    put: (stack, requests) => route(stack, { rateLimits: [{ requests }] }),
    named: "routes.rateLimits.requests",
  },
  "RouteRateLimit.periodSec": {
    like: [10],
    put: (stack, periodSec) => route(stack, { rateLimits: [{ requests: 1, periodSec }] }),
    named: "routes.rateLimits.periodSec",
  },
  "RouterOptions.requestLogDays": {
    like: [10],
    put: (stack, requestLogDays) => router(stack, { requestLogDays }),
    named: "router.requestLogDays",
  },
  "RouterOptions.requestLogMiB": {
    like: [10],
    put: (stack, requestLogMiB) => router(stack, { requestLogMiB }),
    named: "router.requestLogMiB",
  },
  "TaskRoute.responseTimeoutSec": {
    like: [10],
    put: (stack, responseTimeoutSec) => route(stack, { responseTimeoutSec }),
    named: "routes.responseTimeoutSec",
  },
  "TaskRoute.port": {
    like: [81],
    put: (stack, port) => route(stack, { port }),
    named: "routes.port",
  },
  "WeaveNetworkProps.mtu": {
    like: [1400],
    put: (stack, mtu) => cluster(stack, { weave: new WeaveNetwork(stack, "Weave", { mtu }) }),
  },
};

function container(stack: TerraformStack) {
  return { cluster: importedCluster(stack), image: "nginx" };
}

function addedVariables(type: string, make: (stack: TerraformStack) => MesosTask | MesosJob): Places<string> {
  return {
    [`${type}.addEnvironment.name`]: {
      like: ["A_NAME"],
      put: (stack, name) => make(stack).addEnvironment(name, "1"),
      named: "environment",
    },
    [`${type}.addEnvironment.value`]: {
      like: ["a value"],
      put: (stack, value) => make(stack).addEnvironment("NAME", value),
      named: "environment",
    },
    [`${type}.addSecret.name`]: {
      like: ["A_SECRET"],
      put: (stack, name) => make(stack).addSecret(name, someSecret(stack)),
      named: "secrets",
    },
  };
}

function someVariable(stack: TerraformStack): string {
  return new TerraformVariable(stack, "secret", { type: "string", sensitive: true }).stringValue;
}

function someSecret(stack: TerraformStack): TaskSecret {
  return TaskSecret.fromTerraform(someVariable(stack));
}

function repaired(stack: TerraformStack, repair: string): void {
  const cluster = importedCluster(stack, { repair });
  new MesosTask(stack, "Task", { cluster, taskName: "web", image: "nginx" });
}

/** A stack with a value put somewhere. */
export function stackWith<Value>({ put }: Case<Value>, value: Value): TerraformStack {
  const stack = testStack();
  put(stack, value);
  return stack;
}
