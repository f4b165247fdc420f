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
  "docs/reference/compose-ports.md:6": application("...props"),
  "docs/reference/compose-ports.md:54": application("services: { web: { publishedPorts } }"),
  "docs/reference/sock-shop.md:77":
    'new lib.SockShop(frame.stack, "Shop", { ...props, cluster: frame.cluster });',
  "docs/reference/constructs.md:220": "void frame.cluster;",
  "docs/roles.md:37": task("role"),
  "docs/routes.md:12": task("routes"),
  "docs/routes.md:93": `${task("publishedPorts")} new lib.NetworkLoadBalancer(frame.stack, "Balancer", { cluster: frame.cluster });`,
};

/** The Compose file that the snippets assume. */
export const COMPOSE_FILE = `services:
  web: { image: "ghost:5", ports: ["8080:2368"] }
  adminer: { image: "nginx:1.27", ports: ["8081:8080"] }
`;

/** The program for a block in TypeScript. */
export function framed({ code, place }: Snippet): string {
  if (synthesizes(code)) return code;
  return [
    'import * as lib from "cdktf-mesos";',
    `import { Frame } from ${JSON.stringify(join(__dirname, "frame"))};`,
    "const frame = new Frame();",
    code.replace(/^declare const (\w+): (\w+);/gm, "const $1: $2 = frame.$1;"),
    USES[place] ?? "",
    "frame.app.synth();",
  ].join("\n");
}

/**
 * Puts the fragments of the manual where their pages say.
 *
 * @param snippet finds a block by its place
 * @param blog the program that `new` writes on the first page of docs/start
 * @param shop the `main.ts` of a clone
 * @returns the programs by names
 */
export function editedPrograms(
  snippet: (place: string) => Snippet,
  blog: string,
  shop: string,
): Record<"start" | "heartbeat" | "role" | "shop", string> {
  const code = (place: string) => snippet(place).code;
  const start = (place: string) => code(`docs/start/${place}`);
  const backup = snippet("docs/backups.md:27");
  const role = snippet("docs/roles.md:37");
  return {
    start: edited(blog, [
      [/^/, 'import { ClusterAccess, TaskSecret, VolumeBackup } from "cdktf-mesos";\n'],
      [/^ {2}router: .*/m, start("2-domain.md:12")],
      [/^ {4}web: .*/m, start("2-domain.md:18")],
      [/^(?=new ComposeApplication)/m, "const blog = "],
      [/^(?=app\.synth)/m, `${start("3-backups.md:36")}\n`],
      [/^(?= {2}keep: )/m, `${start("3-backups.md:77")}\n`],
      [/^ {2}agents: .*/m, start("5-more-machines.md:10")],
      [/^ {2}volume: cluster.*/m, start("5-more-machines.md:22")],
      [/^ {2}masters: .*/m, start("5-more-machines.md:32")],
    ]),
    heartbeat: edited(framed(backup), [[/^(?= {2}keep: )/m, `${code("docs/backups.md:66")}\n`]]),
    role: framed({ ...role, code: `const { TaskRole } = lib, { stack } = frame;\n${role.code}` }),
    shop: edited(shop, [
      [/^/, 'import { TaskSecret, VolumeBackup } from "./lib";\n'],
      [
        /^(?= {2}app\.synth)/m,
        `const backup = { repository: "/var/backups/shop", schedule: "03:00", timeZone: "UTC", keep: 14,
           password: TaskSecret.fromVariable(mesos, "backup_password") };\n${code("docs/backups.md:87")}\n`,
      ],
    ]),
  };
}

function edited(program: string, edits: readonly (readonly [place: RegExp, text: string])[]): string {
  return edits.reduce((text, [place, replacement]) => {
    if (!place.test(text)) throw new Error(`the program must match ${place}, got:\n${text}`);
    return text.replace(place, () => replacement);
  }, program);
}
