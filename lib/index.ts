// jsii compiles for ES2023, which lacks `Map.groupBy`. Node 26 has it.
/// <reference lib="es2024.collection" />
export { ComposeApplication } from "./compose/compose-application";
export { ComposeApplicationProps } from "./compose/compose-application-props";
export { ComposeMount, ComposeServiceOptions } from "./compose/planning/compose-service-options";
export { CostReport, CostReportProps } from "./guard/cost-report";
export { SecurityCheck } from "./guard/security-guard";
export { SecurityGuard } from "./guard/security-guard";
export { AgentGroup, AgentGroupProps, ScalingGroupProps } from "./cluster/aws/agent-group";
export { AptPackage, ArtifactSource, DownloadOptions } from "./machine/artifact-source";
export { MachineSize } from "./machine/instance-type";
export { MachineImage } from "./machine/machine-image";
export { NodeArtifacts } from "./machine/setup/machine-artifacts";
export { HealthCheck, HealthCheckOptions } from "./task/properties/health-check";
export { LoadBalancer } from "./cluster/balancers/load-balancer";
export { LoadBalancerProps } from "./cluster/balancers/load-balancer-props";
export { ClusterHost } from "./cluster/hosts/cluster-host";
export { HostCluster } from "./cluster/hosts/host-cluster";
export { HostClusterProps } from "./cluster/hosts/host-cluster-props";
export { MesosClusterAttributes } from "./cluster/imported/imported-cluster";
export { ClusterReferenceOptions, ProjectReferenceOptions } from "./cluster/imported/reference-options";
export { LauncherOptions } from "./deployment/task-registry-props";
export { IMesosCluster } from "./task/i-mesos-cluster";
export { IMesosJob, IMesosTask } from "./task/i-mesos-task";
export { MesosCluster } from "./cluster/aws/mesos-cluster";
export { MesosClusterOptions, MesosClusterProps } from "./cluster/aws/cluster-props";
export { OutboundProtocol, OutboundRule } from "./access/firewall/outbound-rule";
export { MesosJob } from "./workloads/jobs/mesos-job";
export { MesosJobProps } from "./workloads/jobs/mesos-job-props";
export { ContainerOptions } from "./task/properties/container-options";
export { LimitOptions, TaskUlimit } from "./task/properties/limit-options";
export { MountOptions, TaskTmpfs } from "./task/properties/mount-options";
export { NameOptions } from "./task/properties/name-options";
export { ClusterAccess, Protection, ProtectionOptions } from "./task/properties/protection-options";
export { ProcessOptions } from "./task/properties/process-options";
export { TaskAutoscaling } from "./task/properties/task-autoscaling";
export { TaskCanary } from "./task/properties/task-canary";
export { PortProtocol, PublishedPort } from "./task/properties/published-port";
export { TaskFile, TaskFileOptions } from "./task/properties/task-file";
export { MesosTask } from "./workloads/mesos-task";
export { MesosTaskProps } from "./task/properties/mesos-task-props";
export { NetworkLoadBalancer, NetworkLoadBalancerProps } from "./cluster/balancers/network-load-balancer";
export { NodeOptions } from "./machine/setup/machine-options";
export { RouterOptions } from "./machine/setup/router-options";
export { ServiceCheck, ServiceCheckProps } from "./workloads/service-check";
export { MesosHost } from "./ssh/mesos-host";
export { SshAccess } from "./ssh/ssh-access";
export { StoredSecretOptions } from "./task/properties/stored-secret";
export { FolderImageOptions, TaskImage } from "./task/images/task-image";
export { BuildSecret } from "./task/images/build-secret";
export { ImageStore } from "./task/images/image-store";
export { TaskLink, TaskLinkOptions } from "./task/properties/task-link";
export { RouteCertificate } from "./task/properties/route-certificate";
export {
  PathMatch,
  RouteProtocol,
  RouteRateLimit,
  RouteRedirect,
  TaskRoute,
} from "./task/properties/task-route";
export { ITaskRole } from "./task/properties/i-task-role";
export { StatementEffect, TaskRoleStatement } from "./workloads/roles/policy-statement";
export { TaskRole } from "./workloads/roles/task-role";
export { TaskRoleProps } from "./workloads/roles/task-role-props";
export { GrantOptions } from "./workloads/roles/grants";
export { TaskSecret } from "./task/properties/task-secret";
export { TaskVolume } from "./task/properties/task-volume";
export { UpdateStrategy } from "./task/properties/update-strategy";
export { AnyVolumeProps } from "./cluster/add-volume";
export { DataCopyJob, DataCopyPolicy, DataCopyPolicyProps } from "./cluster/environments/data-copy-policy";
export { Environment, EnvironmentProps, IEnvironmentCluster } from "./cluster/environments/environment";
export { ClusterVolumeProps, Volume } from "./cluster/volume";
export { VolumeBackup } from "./workloads/jobs/volume-backup";
export { VolumeBackupProps } from "./workloads/jobs/volume-backup-props";
export { HostVolumeProps, IVolume, VolumeOptions, VolumeProps } from "./task/volumes/volume";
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
export { WeaveNetwork, WeaveNetworkProps } from "./network/weave-network";
