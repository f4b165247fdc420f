import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { linkModules } from "../simulation/rehearsal/small-project";
import { manualIn, type Snippet, snippetsOf } from "./manual";
import { completed, COMPOSE_FILE, editedPrograms, framed } from "./snippet-programs";

const BLOG = "--compose blog/compose.yaml";
const HOST = "--host admin@203.0.113.7";
const AWS = "--region eu-west-1 --key-pair my-key --address 198.51.100.4";
const BACKUP = "--backup s3:s3.amazonaws.com/my-backups";

/** The options of `new`, by the folders of their projects. The first four are in the manual, and the others write every other kind of line. */
const NEW: Readonly<Record<string, string>> = {
  "blog-cluster": `${BLOG} ${HOST}`,
  "blog-on-aws": `${BLOG} ${AWS}`,
  notes: HOST,
  "notes-on-aws": "",
  "notes-on-hosts": "--hosts",
  "notes-with-backup": `${AWS} ${BACKUP} --domain notes.example.com`,
  "blog-with-backup": `${BLOG} ${HOST} ${BACKUP} --domain blog.example.com`,
  "public-blog": `${BLOG} ${AWS} ${BACKUP} --public`,
  "blog-on-hosts": `${BLOG} ${HOST} --host admin@203.0.113.8:2222 --host admin@203.0.113.9`,
  "with-remedies":
    `--compose examples-compose/compose.yaml --hosts --page blog:2368 --skip db --skip-key blog:environment ` +
    "--skip-routes proxy --skip-mount blog:/var/lib/ghost/content --upload proxy:/etc/nginx/conf.d/default.conf",
};

/**
 * Writes a project for each program that a release has given its users. They all import today's library.
 *
 * @param checkout has the release's manual, library and commands
 * @param env of the release's `new`
 * @returns the names of their folders in `root`, in the order in which they must be synthesized
 */
export function writeProjects(checkout: string, root: string, env: NodeJS.ProcessEnv): string[] {
  linkModules(join(root, "node_modules"));
  // Some programs are in a folder of the application.
  writeFileSync(join(root, "compose.yaml"), COMPOSE_FILE);
  const manual = manualIn(checkout);
  const unused = new Map(snippetsOf(manual, "ts", "js", "yaml").map((one) => [one.place, one]));
  const all = new Map(unused);
  const take = (place: string): Snippet => {
    unused.delete(place);
    return all.get(place) as Snippet;
  };
  const write = (name: string, program: string): string => {
    const files = { "main.ts": program, "cdktf.json": "{}", "compose.yaml": COMPOSE_FILE };
    writeFiles(join(root, name), files);
    writeFiles(join(root, name, "web"), { Dockerfile: "FROM nginx:1.27\n" });
    return name;
  };

  const examples = readdirSync(join(checkout, "examples"))
    .filter((name) => existsSync(join(checkout, "examples", name, "main.ts")))
    .map((name) => {
      cpSync(join(checkout, "examples", name), join(root, `examples-${name}`), { recursive: true });
      return `examples-${name}`;
    });

  const compose = take("docs/start/1-one-server.md:16").code;
  writeFiles(join(root, "blog"), { "compose.yaml": compose, ".env": "DB_PASSWORD=password-of-the-test\n" });
  const calls = Object.entries(NEW).map(([name, options]) =>
    JSON.stringify([join(root, name), ...options.split(" ").filter(Boolean)]),
  );
  const program = ["--require", "tsx/cjs", join(__dirname, "run-new.ts")];
  execFileSync(process.execPath, [...program, checkout, ...calls], { cwd: root, env, stdio: "pipe" });

  // One snippet uses the cluster of a project with this name.
  const infra = write("infra", take("README.md:17").code);
  const blocks = [...unused.values()]
    .filter(({ language }) => language === "ts")
    .map(({ place }) => write(place.replace(/\W/g, "-"), framed(take(place))));

  const lines = [...unused.values()].flatMap((snippet) => {
    const program = completed(snippet);
    return program === undefined ? [] : write(take(snippet.place).place.replace(/\W/g, "-"), program);
  });
  const blog = readFileSync(join(root, "blog-cluster/main.ts"), "utf8");
  const edited = Object.entries(editedPrograms(take, blog)).map(([name, text]) => write(name, text));

  const missed = [...unused.values()].filter(({ language }) => language === "js").map(({ place }) => place);
  if (missed.length > 0) throw new Error(`each fragment must be in a program, but not ${missed.join(", ")}`);
  return [infra, ...examples, ...Object.keys(NEW), ...blocks, ...lines, ...edited];
}

function writeFiles(folder: string, files: Readonly<Record<string, string>>): void {
  mkdirSync(folder);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}
