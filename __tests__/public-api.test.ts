import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

import ts from "typescript";

import * as api from "../lib";

const LIB = join(__dirname, "../lib");

type Documented = ts.InterfaceDeclaration | ts.ClassDeclaration | ts.EnumDeclaration;

const sources = readdirSync(LIB, { recursive: true, encoding: "utf8" })
  .filter((path) => path.endsWith(".ts") && !path.endsWith(".d.ts"))
  .map((path) =>
    ts.createSourceFile(path, readFileSync(join(LIB, path), "utf8"), ts.ScriptTarget.ES2025, true),
  );

const index = sources.find(({ fileName }) => fileName === "index.ts") as ts.SourceFile;

/** Names that `lib/index.ts` exports, types included. */
const publicNames = index.statements
  .filter(ts.isExportDeclaration)
  .flatMap(({ exportClause }) =>
    exportClause !== undefined && ts.isNamedExports(exportClause)
      ? exportClause.elements.map(({ name }) => name.text)
      : [],
  );

const exported = sources.flatMap((source) =>
  source.statements.filter(
    (statement) =>
      !ts.isExportDeclaration(statement) &&
      ts.canHaveModifiers(statement) &&
      ts.getModifiers(statement)?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword),
  ),
);

const publicTypes = exported.filter(
  (statement): statement is Documented =>
    (ts.isInterfaceDeclaration(statement) ||
      ts.isClassDeclaration(statement) ||
      ts.isEnumDeclaration(statement)) &&
    publicNames.includes(statement.name?.text ?? ""),
);

/** Whether it is an interface with more properties of a class, which has the documentation for both. */
function addsToClass(node: ts.Node): boolean {
  return ts.isInterfaceDeclaration(node) && typeof Reflect.get(api, node.name.text) === "function";
}

function hasDoc(node: ts.Node): boolean {
  return ts.getJSDocCommentsAndTags(node).length > 0;
}

function hasTag(node: ts.Node, tag: string): boolean {
  return ts.getJSDocTags(node).some(({ tagName }) => tagName.text === tag);
}

function where(node: ts.Node & { readonly name?: ts.Node }): string {
  return `${node.getSourceFile().fileName}: ${(node.name ?? node).getText().split("\n")[0]}`;
}

/** Names declared by the interfaces a class implements, where their documentation is. */
function inherited(declaration: Documented): string[] {
  if (!ts.isClassDeclaration(declaration)) return [];
  const names = (declaration.heritageClauses ?? []).flatMap(({ types }) =>
    types.map((type) => type.getText()),
  );
  return publicTypes
    .filter((type) => ts.isInterfaceDeclaration(type) && names.includes(type.name.text))
    .flatMap((type) => [...type.members].map((member) => member.name?.getText() ?? ""));
}

/** What a user of a type sees: no private members, and no constructors, whose props are documented. */
function visibleMembers(declaration: Documented): (ts.Declaration & { readonly name?: ts.Node })[] {
  const documentedElsewhere = inherited(declaration);
  return [...declaration.members].filter(
    (member) =>
      !ts.isConstructorDeclaration(member) &&
      !member.name?.getText().startsWith("#") &&
      !(ts.getCombinedModifierFlags(member) & (ts.ModifierFlags.Private | ts.ModifierFlags.Protected)) &&
      !documentedElsewhere.includes(member.name?.getText() ?? ""),
  );
}

describe("the public API", () => {
  it("exports exactly the listed names", () => {
    expect(publicNames).toEqual([
      "ComposeApplication",
      "ComposeApplicationProps",
      "ComposeMount",
      "ComposeServiceOptions",
      "CostReport",
      "CostReportProps",
      "SecurityCheck",
      "SecurityGuard",
      "AgentGroup",
      "AgentGroupProps",
      "ScalingGroupProps",
      "AptPackage",
      "ArtifactSource",
      "DownloadOptions",
      "MachineSize",
      "MachineImage",
      "NodeArtifacts",
      "HealthCheck",
      "HealthCheckOptions",
      "LoadBalancer",
      "LoadBalancerProps",
      "ClusterHost",
      "HostCluster",
      "HostClusterProps",
      "MesosClusterAttributes",
      "ClusterReferenceOptions",
      "ProjectReferenceOptions",
      "LauncherOptions",
      "IMesosCluster",
      "IMesosJob",
      "IMesosTask",
      "MesosCluster",
      "MesosClusterOptions",
      "MesosClusterProps",
      "OutboundProtocol",
      "OutboundRule",
      "MesosJob",
      "MesosJobProps",
      "ContainerOptions",
      "LimitOptions",
      "TaskUlimit",
      "MountOptions",
      "TaskTmpfs",
      "NameOptions",
      "ClusterAccess",
      "Protection",
      "ProtectionOptions",
      "ProcessOptions",
      "TaskAutoscaling",
      "TaskCanary",
      "PortProtocol",
      "PublishedPort",
      "TaskFile",
      "TaskFileOptions",
      "MesosTask",
      "MesosTaskProps",
      "NetworkLoadBalancer",
      "NetworkLoadBalancerProps",
      "NodeOptions",
      "RouterOptions",
      "ServiceCheck",
      "ServiceCheckProps",
      "MesosHost",
      "SshAccess",
      "StoredSecretOptions",
      "FolderImageOptions",
      "TaskImage",
      "BuildSecret",
      "ImageStore",
      "TaskLink",
      "TaskLinkOptions",
      "RouteCertificate",
      "PathMatch",
      "RouteProtocol",
      "RouteRateLimit",
      "RouteRedirect",
      "TaskRoute",
      "ITaskRole",
      "StatementEffect",
      "TaskRoleStatement",
      "TaskRole",
      "TaskRoleProps",
      "GrantOptions",
      "TaskSecret",
      "TaskVolume",
      "UpdateStrategy",
      "AnyVolumeProps",
      "DataCopyJob",
      "DataCopyPolicy",
      "DataCopyPolicyProps",
      "Environment",
      "EnvironmentProps",
      "IEnvironmentCluster",
      "ClusterVolumeProps",
      "Volume",
      "VolumeBackup",
      "VolumeBackupProps",
      "HostVolumeProps",
      "IVolume",
      "VolumeOptions",
      "VolumeProps",
      "AlertOptions",
      "MailOptions",
      "MonitoredTask",
      "Monitoring",
      "MonitoringOptions",
      "MonitoringProps",
      "MonitoringChart",
      "FlowLogs",
      "NetworkAttributes",
      "INetwork",
      "NatGateways",
      "Network",
      "NetworkProps",
      "ConstructPaths",
      "SockShop",
      "SockShopProps",
      "SockShopServiceOptions",
      "WeaveNetwork",
      "WeaveNetworkProps",
    ]);
    expect(publicTypes.filter((type) => !addsToClass(type))).toHaveLength(publicNames.length);
  });

  it("exports the listed classes and enums at run time", () => {
    const values = Object.entries(api).filter(([, value]) => value !== undefined);

    expect(values.map(([name]) => name).sort()).toEqual([
      "ArtifactSource",
      "BuildSecret",
      "ClusterAccess",
      "ComposeApplication",
      "ComposeMount",
      "ConstructPaths",
      "CostReport",
      "DataCopyPolicy",
      "Environment",
      "FlowLogs",
      "HealthCheck",
      "HostCluster",
      "ImageStore",
      "LoadBalancer",
      "MachineImage",
      "MesosCluster",
      "MesosJob",
      "MesosTask",
      "Monitoring",
      "NatGateways",
      "Network",
      "NetworkLoadBalancer",
      "OutboundProtocol",
      "PathMatch",
      "PortProtocol",
      "Protection",
      "RouteCertificate",
      "RouteProtocol",
      "SecurityCheck",
      "SecurityGuard",
      "ServiceCheck",
      "SockShop",
      "StatementEffect",
      "TaskFile",
      "TaskImage",
      "TaskRole",
      "TaskSecret",
      "UpdateStrategy",
      "Volume",
      "VolumeBackup",
      "WeaveNetwork",
    ]);
  });

  it("documents every member", () => {
    const silent = publicTypes.flatMap(visibleMembers).filter((member) => !hasDoc(member));

    expect(silent.map(where)).toEqual([]);
  });

  it("documents the default of every optional property", () => {
    const optional = publicTypes
      .filter(ts.isInterfaceDeclaration)
      .flatMap(({ members }) => [...members])
      .filter(({ questionToken }) => questionToken !== undefined);

    expect(optional.length).toBeGreaterThan(30);
    expect(optional.filter((member) => !hasTag(member, "default")).map(where)).toEqual([]);
  });
});

describe("everything exported", () => {
  it("has a doc comment, even if it is internal", () => {
    expect(exported.length).toBeGreaterThan(80);
    expect(exported.filter((one) => !hasDoc(one) && !addsToClass(one)).map(where)).toEqual([]);
  });
});
