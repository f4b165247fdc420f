/** The wrapper that npm links into `node_modules/.bin`, with scripts in the place of Terraform. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { hasTerraform } from "../../../lib/app/state/terraform-program";
import { eventually } from "../../../simulation/aws/account/eventually";
import { isProgram } from "../../../client/system/programs";
import { findOriginal, findProgram, isOnPath } from "../../../client/terminal/find-program";
import { onTerminal } from "../../support/on-terminal";
import { temporaryDirectory } from "../../simulation/rehearsal/support";
import { shellWord } from "../../../lib/contracts/shell-word";

const TOOLS = join(__dirname, "../../../tools");
const { bin } = JSON.parse(readFileSync(join(TOOLS, "package.json"), "utf8")) as {
  bin: Record<"terraform" | "tofu", string>;
};

/** Works until it is interrupted, and then needs the file `go` to write its state. A second SIGINT would be listed. */
const SLOW_TERRAFORM = `
trap 'echo SIGINT >>signals' INT
echo working
until [[ -e signals && -e go ]]; do sleep 0.02; done
echo stopping
echo written >state
exit 1`;

let root: string;
let remove: () => void;
const path = (...names: string[]) => join(root, ...names);
const read = (name: string) => readFileSync(path("shop", name), "utf8");

beforeEach(() => {
  ({ directory: root, remove } = temporaryDirectory());
  for (const folder of ["linked", "system", "shop"]) mkdirSync(path(folder));
  for (const name of ["terraform", "tofu"] as const)
    symlinkSync(join(TOOLS, bin[name]), path("linked", name));
  for (const name of ["bash", "cat", "ps", "readlink", "script", "sleep"])
    symlinkSync(findProgram(name), path("system", name));
  symlinkSync(process.execPath, path("system/node"));
});
afterEach(() => remove());

function install(file: string, script: string): void {
  mkdirSync(dirname(path(file)), { recursive: true });
  writeFileSync(path(file), `#!/usr/bin/env bash\n${script}\n`, { mode: 0o755 });
}

function options(folders = ["linked", "real"], agent = "cdktf/0.21.0") {
  const PATH = [...folders, "system"].map((folder) => path(folder)).join(":");
  return { cwd: path("shop"), env: { PATH, TF_APPEND_USER_AGENT: agent }, encoding: "utf8" } as const;
}

/** Collects the output of a process, and waits for a text in it. */
function printed(child: ChildProcess): (text: string) => Promise<string> {
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream?.on("data", (data: Buffer) => (output += data));
  return async (text) => {
    await eventually(() => output.includes(text), 60_000);
    expect(output).toContain(text);
    return output;
  };
}

it.each([
  ["terraform", "output", "cdktf/0.21.0"],
  ["tofu", "version", "cdktf/0.21.0"],
  ["terraform", "apply", ""],
])("becomes the real %s for %s, with the user agent %j", (name, command, agent) => {
  install(`real/${name}`, 'printf "%s|" $$ "$@"; exit 3');
  const { pid, stdout, status } = spawnSync(name, [command, "a b", ""], options(undefined, agent));

  expect([stdout, status]).toEqual([`${pid}|${command}|a b||`, 3]);
});

it("passes on the arguments, input, outputs and exit code of a deploy", () => {
  install("real/terraform", 'read -r answer; printf "%s|" "$answer" "$@"; echo failed >&2; exit 3');
  const run = spawnSync("terraform", ["apply", "--version", "a b"], { ...options(), input: "yes\n" });

  expect(run).toMatchObject({ stdout: "yes|apply|--version|a b|", stderr: "failed\n", status: 3 });
});

it("ends with the output of a script that has failed on a machine, after a long plan and the error", () => {
  const node = "null_resource.Node";
  const lines = [
    `${node}: Creating...`,
    `${node}: Provisioning with 'remote-exec'...`,
    `${node} (remote-exec): port 80 is taken; stop nginx`,
  ];
  const error = [
    "╷",
    "Error: remote-exec provisioner error",
    "",
    `  with ${node},`,
    "  on cdk.tf.json line 3:",
    "",
  ]
    .concat('error executing "./1.sh": Process exited with status 1')
    .map((line, index) => (index === 0 ? line : `\u001b[31m│\u001b[0m ${line}`));
  const echo = (some: string[]) => `printf '%s\\n' ${some.map(shellWord).join(" ")}`;
  install("real/terraform", `${echo(lines)}; printf 'other %s\\n' {1..20000}; ${echo(error)} >&2; exit 1`);

  const { stdout, status } = spawnSync(...onTerminal("terraform", "apply"), options());

  expect(status).toBe(1);
  expect(stdout.trimEnd().slice(-600)).toMatch(/other 20000.*provisioner error.*stop nginx.*Next:.*again$/s);
});

it("takes the first Terraform on PATH, past its own copies and a version manager that comes back to it", () => {
  mkdirSync(path("copy"));
  copyFileSync(path("linked/terraform"), path("copy/terraform"));
  install("manager/terraform", `exec ${path("linked/terraform")} "$@"`);
  install("sandbox/terraform", "echo sandbox");
  install("real/terraform", "echo real");
  const wrappers = ["linked", "copy", "manager"];

  expect(spawnSync("terraform", ["plan"], options([...wrappers, "sandbox", "linked", "real"])).stdout).toBe(
    "sandbox\n",
  );
  expect(spawnSync("terraform", ["plan"], options(wrappers))).toMatchObject({
    stderr: "terraform is not on PATH; install it, and run the command again\n",
    status: 127,
  });
});

it.each([
  ["terraform", "TERRAFORM_CLI_PATH"],
  ["tofu", "TOFU_CLI_PATH"],
])("goes past the wrapper that GitHub's action installs as %s", (name, variable) => {
  install(`real/${name}`, "echo wrapper");
  install(`real/${name}-bin`, "echo real");
  const run = (env: object) =>
    spawnSync(name, ["plan"], { ...options(), env: { ...options().env, ...env } }).stdout;

  expect([run({ [variable]: path("real") }), run({})]).toEqual(["real\n", "wrapper\n"]);
});

it.each([
  ["terraform", "tofu"],
  ["tofu", "terraform"],
] as const)("runs %s and not %s through pnpm's script, which counts as no program", (name, other) => {
  install(`.bin/${name}`, `exec bash "${join(TOOLS, bin[name])}" "$@"`);
  for (const one of [name, other]) install(`real/${one}`, `echo ${one}`);
  const given = options([".bin", "real"]);
  const env = { ...given.env, TERRAFORM_BINARY_NAME: other };

  expect(spawnSync(name, ["version"], { ...given, env }).stdout).toBe(`${name}\n`);
  expect([".bin", "linked", "real"].filter((folder) => isProgram(path(folder, name)))).toEqual(["real"]);
  expect(hasTerraform({ PATH: path(".bin") })).toBe(false);
});

it("lets a script of Terraform run Terraform", () => {
  install("real/terraform", 'if [[ $1 == apply ]]; then terraform show; fi; echo "$1"');

  expect(spawnSync("terraform", ["apply"], options()).stdout).toBe("show\napply\n");
});

it("does not count as an installed Terraform", () => {
  const { PATH } = process.env;
  const found = () => [
    isOnPath("terraform"),
    hasTerraform({ PATH: process.env.PATH }),
    findOriginal("terraform"),
  ];
  process.env.PATH = options().env.PATH;
  try {
    expect(found()).toEqual([false, false, "terraform"]);
    install("real/terraform", "");
    expect(found()).toEqual([true, true, path("real/terraform")]);
  } finally {
    process.env.PATH = PATH;
  }
});

it("sends one SIGINT for all signals, keeps the output open, and makes the next run wait", async () => {
  install("real/terraform", `if [[ $1 == plan ]]; then echo "state: $(<state)"; exit; fi\n${SLOW_TERRAFORM}`);
  const first = spawn("terraform", ["apply"], { ...options(), detached: true });
  const ended = once(first, "exit");
  await printed(first)("working");
  first.stdout.destroy();
  first.kill("SIGTERM");
  await eventually(() => existsSync(path("shop/.terraform-stopping")), 60_000);
  for (const signal of ["SIGINT", "SIGHUP"]) process.kill(-Number(first.pid), signal);

  const next = printed(spawn("terraform", ["plan"], options()));
  await next("shop: waiting for an interrupted Terraform (process ");
  writeFileSync(path("shop/go"), "");

  await next("state: written");
  expect(await ended).toEqual([143, null]);
  expect(read("signals")).toBe("SIGINT\n");
  expect(existsSync(path("shop/.terraform-stopping"))).toBe(false);
});

it.each([
  ["", "shop: Terraform has stopped; to continue, run the same command again"],
  ["errored.tfstate", "shop: Terraform could not save its state; run the same command again"],
])("reports on the user's terminal after cdktf has exited, with the file %j", async (file, message) => {
  install("real/terraform", `read -r answer; [[ $answer == yes ]] || exit\n${SLOW_TERRAFORM}`);
  // as cdktf does: it approves in a pseudo-terminal, types Ctrl-C there, and exits
  const cdktf = `
    const terraform = require(process.argv[1]).spawn("terraform", ["apply"], {});
    terraform.write("yes\\n");
    terraform.onData((data) => data.includes("working") && (terraform.write("\\x03"), process.exit()));`;
  const module = require.resolve("@cdktf/node-pty-prebuilt-multiarch");
  const shell = 'node --eval "$0" "$1"; echo "cdktf has exited"; read -r';
  const [program, args] = onTerminal("bash", "-c", shell, cdktf, module);
  const terminal = spawn(program, args, options());
  const shown = printed(terminal);

  await shown("cdktf has exited");
  await shown("shop: Terraform ends its running work in the background, and writes its state");
  for (const name of [file, "go"].filter(Boolean)) writeFileSync(path("shop", name), "");
  await shown(message);
  terminal.stdin.end("\n");
  await once(terminal, "close");

  expect([read("state"), read("signals")]).toEqual(["written\n", "SIGINT\n"]);
});
