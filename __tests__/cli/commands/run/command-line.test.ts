import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { ReplicaStatus } from "../../../../client/cluster/replicas";
import { ContainerCommand } from "../../../../cli/command-line/container-command";
import { chosenReplicas } from "../../../../cli/commands/exec/chosen-replicas";
import { entrypointArguments } from "../../../../cli/commands/run/entrypoint-arguments";
import { StartLines } from "../../../../client/cluster/containers/start-lines";

function parse(line: string): ContainerCommand {
  const [name, ...args] = line.split(" ");
  return new ContainerCommand(name as "exec" | "run")
    .argument("[words...]")
    .option("--stack <name>")
    .exitOverride()
    .parse(args, { from: "user" });
}

describe("the command line of exec and run", () => {
  it.each([
    ["exec db mysql -u root -e x --help", "db mysql -u root -e x --help", {}],
    ["exec -Tu app -w/app db ls -l", "db ls -l", { TTY: false, user: "app", workdir: "/app" }],
    ["exec web --stack x -- ls -l", "web ls -l", { stack: "x" }],
    ["exec web ls --stack x", "web ls", { stack: "x" }],
    ["exec web ls -- -l", "web ls -l", {}],
    ["exec -- web ls -l", "web ls -l", {}],
    ["run web -c date", "web -c date", {}],
    ["run web --user=app id", "web id", { user: "app" }],
    ["run web npm test -- --watch", "web npm test -- --watch", {}],
    ["run alpine --env A -- sed -e p", "alpine sed -e p", { env: ["A"] }],
  ])("reads %s", (line, words, options) => {
    const command = parse(line);
    expect([command.args.join(" "), command.opts()]).toEqual([words, { TTY: true, ...options }]);
  });

  it.each([
    ["run alpine env -e A", "env"],
    ["run alpine -- env -e A", "env -e A"],
    ["run alpine sed -n -e p", "sed -n -e p"],
  ])("finds the command of an image in %s", (line, words) => {
    const command = parse(line);
    expect(command.withoutOptions(command.args.slice(1), /^-e/).join(" ")).toBe(words);
  });

  it("splits an entrypoint as a shell does", () => {
    expect(entrypointArguments(` sh  -c 'a $b'"\\"c" d\\ e '' `)).toEqual(["sh", "-c", 'a $b"c', "d e", ""]);
    expect(["", "a 'b"].map(entrypointArguments)).toEqual([[], undefined]);
  });

  it("chooses a replica by its short name or its index", () => {
    const all = [1, 2].map(
      (number) => ({ service: "blog-web", task: `blog-web-${number}-20261224030000` }) as ReplicaStatus,
    );
    expect(chosenReplicas(all, "web")).toEqual(all);
    expect([chosenReplicas(all, "web-2"), chosenReplicas(all, "web", 2)]).toEqual([[all[1]], [all[1]]]);
    expect(() => chosenReplicas(all, "web", 3)).toThrow("web has no replica 3; it has: 1, 2");
  });
});

describe("the errors of a service's command", () => {
  const START = "Marked '/' as rslave\r\nPreparing rootfs at '/a'\nChanging root to /a/rootfses/b\n";
  const pass = async (lines: StartLines, ...parts: string[]) =>
    (await buffer(lines.filter(Readable.from(parts.map((part) => Buffer.from(part, "latin1")))))).toString(
      "latin1",
    );

  it("lose only the lines of Mesos, wherever the connection cuts them", async () => {
    const own = "\xff\0\nChanging root to /mine\nM";
    const all = `welcome\n${START}${own}`;
    for (let at = 1; at < all.length; at++)
      expect(await pass(new StartLines(), all.slice(0, at), all.slice(at))).toBe(`welcome\n${own}`);
  });

  it.each([
    ["Failed to execute 'x': No such file or directory\n", 127],
    ["Failed to execute 'x': Permission denied\n", 126],
    ["started\nFailed to execute 'x': Permission denied\n", 1],
  ])("turn the exit code 1 after %j into %d", async (text, code) => {
    const lines = new StartLines();
    await pass(lines, START, text);
    expect(lines.exitCode(1)).toBe(code);
  });
});
