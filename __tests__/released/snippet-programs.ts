/** Turns the snippets of the manual into whole programs. Their own text stays as it is, apart from `declare const`. */
import { join } from "node:path";
import { synthesizes } from "../../development/package/documented";
import type { Snippet } from "./manual";

const task = (properties: string) =>
  `new lib.MesosTask(frame.stack, "Task", { cluster: frame.cluster, taskName: "task", image: "nginx:1.27", ${properties} });`;

const application = (properties: string) =>
  `new lib.ComposeApplication(frame.stack, "Blog", { cluster: frame.cluster, files: ["compose.yaml"], ${properties} });`;

/** The code that uses a snippet's value, if the snippet creates no construct itself. */
const USES: Readonly<Record<string, string>> = {
  "docs/environments.md:130": "void cluster; App.of(production).synth();",
  "docs/images.md:48":
    'new lib.MesosTask(frame.stack, "Task", { cluster: frame.cluster, taskName: "task", image });',
  "docs/reference/compose-ports.md:6": application("...props"),
  "docs/reference/compose-ports.md:45": application("services: { web: { publishedPorts } }"),
  "docs/reference/sock-shop.md:75":
    'new lib.SockShop(frame.stack, "Shop", { ...props, cluster: frame.cluster });',
  "docs/requests.md:23": task("routes: [route]"),
  "docs/routes.md:10": task("routes"),
  "docs/routes.md:79": `${task("publishedPorts")} new lib.NetworkLoadBalancer(frame.stack, "Balancer", { cluster: frame.cluster });`,
  "docs/scaling.md:20": task("autoscaling"),
};

/** The snippets for hosts of your own. */
const ON_HOSTS = ["docs/volumes.md:91"];

/** The declarations that the lines of each `js` block assume. */
const ASSUMED: Readonly<Record<string, string>> = {
  "docs/outbound.md:40": `const [web, migration, blog] = [frame.web, frame.job, frame.blog];
    const database = new DbInstance(stack, "Db", { engine: "postgres", instanceClass: "db.t4g.micro", vpcSecurityGroupIds: ["sg-0123456789abcdef0"] });
    const cache = new ElasticacheReplicationGroup(stack, "Cache", { replicationGroupId: "cache", description: "cache", securityGroupIds: ["sg-0123456789abcdef1"] });
    const databaseGroup = "sg-0123456789abcdef2";`,
  "docs/reference/constructs.md:54":
    'const { web, blog } = frame, secret = lib.TaskSecret.fromVariable(stack, "password");',
  "docs/reference/constructs.md:89": "const { cluster } = frame;",
  "docs/reference/constructs.md:124": "const { cluster } = frame;",
  "docs/reference/constructs.md:132": "const { cluster } = frame;",
  "docs/reference/constructs.md:148": "",
  "docs/reference/constructs.md:162": "",
  "docs/roles.md:31": `const role = new TaskRole(stack, "Role", { cluster: frame.cluster });
    const [bucket, queue, key] = [new S3Bucket(stack, "Bucket"), new SqsQueue(stack, "Queue"), new KmsKey(stack, "Key")];`,
  "docs/roles.md:42": "",
};

const IMPORTS = [
  'import { ConstructPaths, LoadBalancer, MesosCluster, NetworkLoadBalancer, TaskRole } from "cdktf-mesos";',
  ...["DbInstance", "ElasticacheReplicationGroup", "KmsKey", "S3Bucket", "SqsQueue"].map(
    (name) =>
      `import { ${name} } from "@cdktf/provider-aws/lib/${name.replace(/(?<=.)[A-Z]/g, "-$&").toLowerCase()}";`,
  ),
];

/** The program for some lines in a `js` block; undefined if they belong into another program. */
export function completed(snippet: Snippet): string | undefined {
  const assumed = ASSUMED[snippet.place];
  if (assumed === undefined) return undefined;
  return framed({
    ...snippet,
    code: ["const { stack } = frame;", ...IMPORTS, assumed, snippet.code].join("\n"),
  });
}

/** The Compose file that the snippets assume. */
export const COMPOSE_FILE = `services:
  web: { image: "ghost:5", ports: ["8080:2368"] }
  adminer: { image: "nginx:1.27", ports: ["8081:8080"] }
  worker: { image: "nginx:1.27" }
  watchtower: { image: "nginx:1.27" }
`;

/** The program for a block in TypeScript. */
export function framed({ code, place }: Snippet): string {
  if (synthesizes(code)) return code;
  return [
    'import * as lib from "cdktf-mesos";',
    `import { Frame } from ${JSON.stringify(join(__dirname, "frame"))};`,
    "const frame = new Frame();",
    code
      .replace(/^declare const (\w+): (\w+);/gm, "const $1: $2 = frame.$1;")
      .replace("frame.cluster", ON_HOSTS.includes(place) ? "frame.hosts" : "$&"),
    USES[place] ?? "",
    "frame.app.synth();",
  ].join("\n");
}

/**
 * Puts the fragments of the manual where their pages say.
 *
 * @param snippet finds a block by its place
 * @param blog the program that `new` writes on the first page of docs/start
 * @returns the programs by names
 */
export function editedPrograms(snippet: (place: string) => Snippet, blog: string): Record<string, string> {
  const start = (place: string) => snippet(`docs/start/${place}`).code;
  const abandoning = (line: number) =>
    edited(blog, [[/^(?= {2}files: )/m, `${snippet(`docs/upgrade-postgresql.md:${line}`).code}\n`]]);
  return {
    start: edited(blog, [
      [/^/, 'import { ClusterAccess, TaskSecret, VolumeBackup } from "cdktf-mesos";\n'],
      [/^ {2}router: .*/m, start("2-domain.md:12")],
      [/^ {4}web: .*/m, start("2-domain.md:18")],
      [/^(?=new ComposeApplication)/m, "const blog = "],
      [/^(?=app\.synth)/m, `${start("3-backups.md:36")}\n`],
      [/^(?= {2}keep: )/m, `${start("3-backups.md:73")}\n`],
      [/^ {2}agents: .*/m, start("5-more-machines.md:10")],
      [/^ {2}volume: cluster.*/m, start("5-more-machines.md:22")],
      [/^ {2}masters: .*/m, start("5-more-machines.md:32")],
    ]),
    "new-postgresql": abandoning(48),
    "old-postgresql": abandoning(81),
  };
}

function edited(program: string, edits: readonly (readonly [place: RegExp, text: string])[]): string {
  return edits.reduce((text, [place, replacement]) => {
    if (!place.test(text)) throw new Error(`the program must match ${place}, got:\n${text}`);
    return text.replace(place, () => replacement);
  }, program);
}
