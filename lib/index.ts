// jsii compiles for ES2023, which lacks `Map.groupBy`. Node 26 has it.
/// <reference lib="es2024.collection" />
export { ComposeApplication } from "./compose/compose-application";
export { ComposeApplicationProps } from "./compose/compose-application-props";
export { ComposeMount, ComposeServiceOptions } from "./compose/planning/compose-service-options";
export { CostReport, CostReportProps } from "./guard/cost-report";
export { SecurityCheck } from "./guard/security-guard";
export { SecurityGuard } from "./guard/security-guard";
export { AgentGroup, AgentGroupProps, ScalingGroupProps } from "./mesos/cluster/aws/agent-group";
export { AptPackage, ArtifactSource, DownloadOptions } from "./machine/artifact-source";
export { MachineSize } from "./machine/instance-type";
export { MachineImage } from "./machine/machine-image";
export { NodeArtifacts } from "./mesos/node/node-artifacts";
export { HealthCheck, HealthCheckOptions } from "./mesos/workloads/task-properties/health-check";
export { LoadBalancer, LoadBalancerProps } from "./mesos/access/balancers/load-balancer";
export { ClusterHost } from "./mesos/cluster/hosts/cluster-host";
export { HostCluster } from "./mesos/cluster/hosts/host-cluster";
export { HostClusterProps } from "./mesos/cluster/hosts/host-cluster-props";
export { MesosClusterAttributes } from "./mesos/cluster/imported/imported-cluster";
export { ClusterReferenceOptions, ProjectReferenceOptions } from "./mesos/cluster/imported/reference-options";
export { LauncherOptions } from "./mesos/workloads/deployment/launcher-props";
export { IMesosCluster } from "./mesos/workloads/i-mesos-cluster";
export { MesosCluster } from "./mesos/cluster/aws/mesos-cluster";
export { MesosClusterOptions, MesosClusterProps } from "./mesos/cluster/aws/cluster-props";
export { OutboundProtocol, OutboundRule } from "./mesos/access/firewall/outbound-rule";
export { MesosJob } from "./mesos/workloads/jobs/mesos-job";
export { MesosJobProps } from "./mesos/workloads/jobs/mesos-job-props";
export { ContainerOptions } from "./mesos/workloads/task-properties/container-options";
export { LimitOptions, TaskUlimit } from "./mesos/workloads/task-properties/limit-options";
export { MountOptions, TaskTmpfs } from "./mesos/workloads/task-properties/mount-options";
export { NameOptions } from "./mesos/workloads/task-properties/name-options";
export {
  ClusterAccess,
  Protection,
  ProtectionOptions,
} from "./mesos/workloads/task-properties/protection-options";
export { ProcessOptions } from "./mesos/workloads/task-properties/process-options";
export { TaskAutoscaling } from "./mesos/workloads/task-properties/task-autoscaling";
export { PortProtocol, PublishedPort } from "./mesos/workloads/task-properties/published-port";
export { TaskFile, TaskFileOptions } from "./mesos/workloads/task-properties/task-file";
export { MesosTask } from "./mesos/workloads/mesos-task";
export { MesosTaskProps } from "./mesos/workloads/task-properties/mesos-task-props";
export {
  NetworkLoadBalancer,
  NetworkLoadBalancerProps,
} from "./mesos/access/balancers/network-load-balancer";
export { NodeOptions } from "./mesos/node/node-options";
export { RouterOptions } from "./mesos/node/router-options";
export { ServiceCheck, ServiceCheckProps } from "./mesos/workloads/service-check";
export { MesosHost } from "./mesos/ssh/mesos-host";
export { SshAccess } from "./mesos/ssh/ssh-access";
export { StoredSecretOptions } from "./mesos/workloads/task-properties/stored-secret";
export { FolderImageOptions, TaskImage } from "./mesos/workloads/images/task-image";
export { BuildSecret } from "./mesos/workloads/images/build-secret";
export { ImageStore } from "./mesos/workloads/images/image-store";
export { TaskLink, TaskLinkOptions } from "./mesos/workloads/task-properties/task-link";
export { RouteCertificate } from "./mesos/workloads/task-properties/route-certificate";
export {
  PathMatch,
  RouteProtocol,
  RouteRateLimit,
  RouteRedirect,
  TaskRoute,
} from "./mesos/workloads/task-properties/task-route";
export { ITaskRole } from "./mesos/workloads/task-properties/i-task-role";
export { StatementEffect, TaskRoleStatement } from "./mesos/workloads/roles/policy-statement";
export { TaskRole } from "./mesos/workloads/roles/task-role";
export { TaskRoleProps } from "./mesos/workloads/roles/task-role-props";
export { GrantOptions } from "./mesos/workloads/roles/grants";
export { TaskSecret } from "./mesos/workloads/task-properties/task-secret";
export { TaskVolume } from "./mesos/workloads/task-properties/task-volume";
export { UpdateStrategy } from "./mesos/workloads/task-properties/update-strategy";
export { Environment, EnvironmentProps } from "./mesos/cluster/environments/environment";
export { ClusterVolumeProps, Volume } from "./mesos/cluster/volume";
export { VolumeBackup } from "./mesos/workloads/jobs/volume-backup";
export { VolumeBackupProps } from "./mesos/workloads/jobs/volume-backup-props";
export { HostVolumeProps, IVolume, VolumeOptions, VolumeProps } from "./mesos/workloads/volumes/volume";
export { AlertOptions, MailOptions } from "./monitoring/alert-options";
export { MonitoredTask } from "./monitoring/monitoring-props";
export { Monitoring } from "./monitoring/monitoring";
export { MonitoringOptions, MonitoringProps } from "./monitoring/monitoring-props";
export { MonitoringChart } from "./monitoring/monitoring-props";
export { FlowLogs } from "./network/flow-logs";
export { NetworkAttributes } from "./network/imported-network";
export { INetwork } from "./network/i-network";
export { NatGateways, Network, NetworkProps } from "./network/network";
export { ConstructPaths } from "./private/construct-paths";
export { SockShop, SockShopProps } from "./sock-shop/sock-shop";
export { SockShopServiceOptions } from "./sock-shop/service-options";
export { WeaveNetwork, WeaveNetworkProps } from "./weave/weave-network";
