import { execFileSync, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { priceTable } from "../../../lib/guard/prices";
import { cheapestType, needsOf } from "../../../cli/new-project/machine-size";
import { PRIVATE_NETWORKS } from "../../../cli/new-project/own-address";
import type { Surroundings } from "../../../cli/new-project/surroundings";
import { inspect } from "../../compose/application";
import { writeProject } from "../../compose/projects";
import { planFor, programFor } from "./support";

let mockHome = "";
jest.mock("node:os", () => ({ ...jest.requireActual<object>("node:os"), homedir: () => mockHome }));
beforeEach(() => (mockHome = writeProject({ ".ssh/config": "" })));

const BLOG = inspect("services: { web: { image: a, ports: [80] } }");
const HOST = ["--host", "admin@203.0.113.7"];

const inSsh = (name: string) => join(mockHome, ".ssh", name);

function createKey(name: string, passphrase = ""): void {
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-a", "1", "-N", passphrase, "-f", inSsh(name)]);
}

/** The real ssh reads the configuration. The hosts are simulated: they accept one key, or do not answer. */
function world({ accepted = "", publicAddress = "198.51.100.4" } = {}) {
  const contacts: string[] = [];
  const run: Surroundings["run"] = async (program, args) => {
    if (args[0] === "-G") return spawnSync("ssh", ["-F", inSsh("config"), ...args], { encoding: "utf8" });
    contacts.push(program);
    if (program === "curl") return { stdout: publicAddress, stderr: "" };
    if (args.includes(inSsh(accepted)))
      return { stdout: "Welcome\n198.51.100.9 50000 10.0.0.4 22\n", stderr: "" };
    return { stdout: "", stderr: accepted ? "Permission denied (publickey)." : "Connection timed out" };
  };
  return { run, contacts };
}

describe("new --host", () => {
  it("takes the key that the host accepts, and the address that it sees", async () => {
    for (const name of ["id_rsa", "id_ed25519"]) createKey(name);
    const around = world({ accepted: "id_ed25519" });

    const program = await programFor(["--host", "admin@203.0.113.7:2222"], BLOG, around);

    expect(program).toContain('const server = { host: "203.0.113.7" };');
    expect(program).toContain("masters: [server],\n  agents: [server],");
    expect(program).toContain('ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "admin", port: 2222 }');
    expect(program).toContain('router: { cidrs: ["198.51.100.9/32"] }');
    expect(program).not.toContain("Before you deploy");
    expect(around.contacts).toEqual(["ssh", "ssh"]);
  });

  it.each([
    ["203.0.113.7", "198.51.100.4", ["198.51.100.4/32"], []],
    ["192.168.1.5", "198.51.100.4", PRIVATE_NETWORKS, []],
    ["203.0.113.7", "<html>", PRIVATE_NETWORKS, [expect.stringContaining("could not be found")]],
  ])(
    "keeps the page private if %s is unreachable, and the lookup gives %s",
    async (host, publicAddress, addresses, todos) => {
      createKey("id_rsa");

      const plan = await planFor(["--host", `me@${host}`], BLOG, world({ publicAddress }));

      expect(plan).toMatchObject({ isPublic: false, addresses, todos });
      expect(plan.notes.join("\n")).toMatch(/all services are down.*\nwarning: .* firewall/);
    },
  );

  it.each([
    [["--address", "192.0.2.1", "--address", "10.1.0.0/16"], '["192.0.2.1/32", "10.1.0.0/16"]'],
    [["--public"], '["0.0.0.0/0", "::/0"]'],
  ])("connects to nothing with a key and %j", async (options, cidrs) => {
    createKey("mine");
    const around = world();

    expect(await programFor([...HOST, "--key", inSsh("mine"), ...options], BLOG, around)).toContain(
      `cidrs: ${cidrs}`,
    );
    expect(around.contacts).toEqual([]);
  });

  it.each([[["--hosts"]], [[]]])(
    "opens the example with %j to everyone only with --public",
    async (options) => {
      const open = 'router: { cidrs: ["0.0.0.0/0"';

      expect(await programFor(options)).not.toContain(open);
      expect(await programFor([...options, "--public"])).toContain('router: { cidrs: ["0.0.0.0/0", "::/0"]');
    },
  );

  it("warns if an unreachable host leaves the choice of the key open", async () => {
    for (const name of ["id_rsa", "id_ed25519"]) createKey(name);

    expect((await planFor(HOST, BLOG, world())).notes.join()).toContain("you have several keys");
  });

  it("follows an alias of ssh, with its jump host", async () => {
    for (const name of ["key of deploy", "id_rsa"]) createKey(name);
    const settings =
      'HostName 10.0.0.4\nUser deploy\nPort 2200\nIdentityFile "~/.ssh/key of %r"\nProxyJump jump@192.0.2.1';
    fs.writeFileSync(inSsh("config"), `Host my_box\n${settings}\n`);

    const program = await programFor(["--host", "my_box"], BLOG, world());

    expect(program).toContain('{ host: "10.0.0.4" }');
    expect(program).toContain(
      '{ privateKeyFile: "~/.ssh/key of deploy", user: "deploy", port: 2200, bastionHost: "192.0.2.1", bastionPort: 22, ' +
        'bastionUser: "jump", bastionPrivateKeyFile: "~/.ssh/id_rsa" }',
    );
  });

  it.each([
    ["there is no key", () => undefined, /no key in ~\/.ssh\/id_ed25519.*\n.*ssh-keygen.*ssh-copy-id/],
    ["the host refuses the key", () => createKey("id_rsa"), /refuses the key ~\/.ssh\/id_rsa/],
    [
      "others can read the key",
      () => (createKey("id_rsa"), fs.chmodSync(inSsh("id_rsa"), 0o644)),
      /chmod 600/,
    ],
    ["ssh has a ProxyCommand", () => fs.writeFileSync(inSsh("config"), "ProxyCommand false"), /bastionHost/],
  ])("gives advice if %s", async (_, prepare, advice) => {
    prepare();

    expect((await planFor(HOST, BLOG, world({ accepted: "other" }))).todos.join("\n")).toMatch(advice);
  });

  it("names a key with a passphrase itself, and suggests ssh-add", async () => {
    createKey("id_rsa", "my passphrase");

    expect(await programFor(HOST, BLOG, world())).toContain('privateKeyFile: "~/.ssh/id_rsa"');
    expect((await planFor(HOST, BLOG, world())).todos).toEqual([
      expect.stringMatching(/\n {2}ssh-add ~\/.ssh\/id_rsa$/),
    ]);
  });

  it.each([
    [1, "[server]"],
    [2, "[server1]"],
    [4, "[server1, server2, server3]"],
  ])("gives the example on %d hosts the masters %s", async (count, masters) => {
    const hosts = Array.from({ length: count }, (_, index) => `--host=user${index}@192.0.2.${index + 1}`);

    const program = await programFor(hosts);

    expect(program).toContain(`masters: ${masters},`);
    for (const text of ["spread: true", '{ host: "192.0.2.2", user: "user1" }'])
      expect(program.includes(text)).toBe(count > 1);
  });
});

describe("new for AWS", () => {
  it("leaves placeholders without a terminal and options, and connects to nothing", async () => {
    const around = { ...world(), env: { AWS_REGION: "us-east-1" } };

    expect(await planFor([], BLOG, around)).toMatchObject({
      region: "eu-west-1",
      todos: [expect.stringContaining("keyName, privateKeyFile, myAddresses")],
    });
    expect(around.contacts).toEqual([]);
  });

  it("asks on a terminal, and again after a wrong answer", async () => {
    createKey("mine");
    const answers = ["Ireland", "", 'my "$&" key', "~/.ssh/config", "~/.ssh/mine", ""];
    const print = jest.fn();

    const program = await programFor([], BLOG, {
      env: { AWS_REGION: "us-east-1" },
      print,
      ask: async () => answers.shift() as string,
    });

    for (const text of [
      'region = "us-east-1"',
      'keyName: "my \\"$&\\" key"',
      '"~/.ssh/mine"',
      '= ["198.51.100.4/32"]',
      "cidrs: myAddresses",
    ])
      expect(program).toContain(text);
    expect(program).not.toContain("Before you deploy");
    expect(print).toHaveBeenCalledWith("It must be a region of AWS, like eu-west-1.");
    expect(answers).toEqual([]);
  });

  it.each([
    ["image: a, scale: 2", "t3.small"],
    ["image: a, scale: 8", "t3a.medium"],
    ["image: neo4j, volumes: [./data:/data]", "t3a.medium"],
    ["image: a, mem_reservation: 2g", "t3a.large"],
    ["image: a, deploy: { resources: { reservations: { cpus: '1.5' } } }", "t3a.xlarge"],
  ])("chooses for { %s } a %s", (keys, type) => {
    expect(cheapestType(needsOf(inspect(`services: { web: { ${keys}, ports: [80] } }`).services)).type).toBe(
      type,
    );
  });

  it.each([
    [2, "free plan allows this type"],
    [8, 'set masterType in main.ts to "c7i-flex.large", for $'],
    [40, "needs the paid plan"],
  ])("advises on the free plan for %d replicas", async (scale, advice) => {
    const plan = await planFor([], inspect(`services: { web: { image: a, scale: ${scale} } }`));

    expect(plan.notes.join()).toContain(advice);
  });

  it("finds a small machine in every region, and reports if none is large enough", () => {
    for (const region of [...Object.keys(priceTable().regions), "xx-new-1"]) {
      expect(cheapestType({ cpus: 1, memoryMiB: 512 }, region).type).toBe("t3.small");
      expect(cheapestType({ cpus: 1000, memoryMiB: 512 }, region).fits).toBe(false);
    }
  });
});

describe("new --domain", () => {
  const DOMAIN = ["--domain", "blog.example.com"];

  it.each([
    [HOST, 'cidrs: ["198.51.100.4/32"], ', "points blog.example.com to 203.0.113.7."],
    [["--host", "me@10.0.0.4", "--address", "10.0.0.9"], 'cidrs: ["10.0.0.9/32"], ', "cannot reach 10.0.0.4"],
    [["--hosts"], 'cidrs: ["203.0.113.7/32"], ', "the address of an agent"],
    [["--key-pair", "mine"], "cidrs: myAddresses, ", "After the deploy, add an A record"],
    [[...HOST, "--public"], "", "open TCP ports 80 and 443"],
  ])("with %j opens the router, and limits the visitors with '%s'", async (options, cidrs, advice) => {
    for (const application of [BLOG, undefined]) {
      const program = await programFor([...DOMAIN, ...options], application);
      const { notes, todos } = await planFor([...DOMAIN, ...options], application);

      const router = /router: \{[^}]*/.exec(program)?.[0] ?? "";
      expect(router).toContain('cidrs: ["0.0.0.0/0"');
      expect(router.includes("::/0")).toBe(cidrs === "");
      // On the router, they also cover the tasks that the user adds.
      expect(/routeCidrs: (.*?, )/.exec(router)?.[1] ?? "").toBe(cidrs.replace("cidrs: ", ""));
      expect(program).toContain('routes: [{ host: "blog.example.com", port: ');
      expect([...notes, ...todos].join()).toContain(advice);
    }
  });

  it.each([
    ["https://Blog.Example.com./", "blog.example.com"],
    ["bücher.example.com", "xn--bcher-kva.example.com"],
  ])("reads %s", async (text, domain) => {
    expect(await planFor(["--domain", text])).toMatchObject({ domain });
  });

  it.each([
    ["db: { image: a, ports: [5432] }", "needs a web page"],
    [
      "proxy: { image: nginxproxy/nginx-proxy, ports: ['80:80'], volumes: ['/var/run/docker.sock:/tmp/docker.sock'] }, " +
        "web: { image: a, environment: [VIRTUAL_HOST=a.example.com] }",
      "has its own routes",
    ],
  ])("refuses { %s }", async (services, message) => {
    await expect(planFor(DOMAIN, inspect(`services: { ${services} }`))).rejects.toThrow(message);
  });
});

it.each([
  [["--domain", "*.example.com"], "without a wildcard"],
  [["--domain", "example.com/blog"], "port or path"],
  [["--domain", "203.0.113.7"], "a name like"],
  [["--domain", "blog.lan"], "must be a public name"],
  [["--domain", "example.com", "--domain", "example.org"], "only one name"],
  [["--host=-oProxyCommand=x"], "[USER@]HOST[:PORT]"],
  [["--host", "me@203.0.113.256"], "[USER@]HOST[:PORT]"],
  [["--host", "me@2001:db8::1"], "IPv4"],
  [["--host", "me@box:65536"], "[USER@]HOST[:PORT]"],
  [["--host", "me@no_alias"], "must lead to a user and"],
  [[...HOST, ...HOST], '"203.0.113.7" twice'],
  [[...HOST, "--region", "eu-west-1"], "cannot be used with"],
  [[...HOST, "--key", "~/.ssh"], "must be a private key"],
  [["--key", "~/${key}"], "the key's path must have no"],
  [["--address", "192.0.2.1/24"], "IPv4 address or network"],
  [["--address", "2001:db8::1"], "add their network to router.cidrs"],
])("new refuses %j", async (args, message) => {
  await expect(planFor(args, BLOG)).rejects.toThrow(message);
});
