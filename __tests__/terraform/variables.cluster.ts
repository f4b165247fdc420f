import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { describeTerraform, runProgram, type TerraformProject, terraformProject } from "../support/terraform";
import { setVariables, synthApp } from "./app-project";

/** Kinds of keys ssh-keygen makes: its own form, PKCS#1 or SEC 1, and PKCS#8. */
const KINDS = {
  ed25519: ["-t", "ed25519"],
  ecdsa: ["-t", "ecdsa"],
  "ecdsa-pem": ["-t", "ecdsa", "-m", "PEM"],
  "ecdsa-pkcs8": ["-t", "ecdsa", "-m", "PKCS8"],
  rsa: ["-t", "rsa", "-b", "2048"],
  "rsa-pem": ["-t", "rsa", "-b", "2048", "-m", "PEM"],
  "rsa-pkcs8": ["-t", "rsa", "-b", "2048", "-m", "PKCS8"],
};

const MISSING =
  "private_key_file does not exist; name the private key whose public half is in the key pair aws_key_name.";
const UNREADABLE = "private_key_file cannot be read; name a key that you may read.";
const NO_FILE =
  "private_key_file is a directory or a pipe, or in a directory that you may not open; name the file with the private key.";
const NO_KEY = "is not a private key in PEM or OpenSSH format";
const NOT_ABSOLUTE = "private_key_file must be an absolute path or begin with ~/.";
const NO_KEY_PAIR = "aws_key_name must be the name of a key pair: 1 to 255 printable ASCII characters.";

const OPEN_TO_ALL =
  "admin_cidrs must hold no network wider than a /8; to open the shop to everybody, set shop_cidrs.";

const networks = (...cidrs: string[]) => JSON.stringify(cidrs);
const noNumber = (name: string, last: number) => `${name} must be a whole number from 1 to ${last}.`;
const ofSynth = (name: string, key: string) =>
  `${name} is read when the configuration is synthesized, where cdktf hides TF_VAR_${name}: ` +
  `set ${key} in "context" of cdktf.json, or CDKTF_MESOS_${name.toUpperCase()}, and run cdktf again.`;

/** Values that each variable refuses, and what it says. ~/ stands for the folder with the keys. */
const REFUSED: Readonly<Record<string, readonly (readonly [value: string, error: string])[]>> = {
  private_key_file: [
    ["~/none", MISSING],
    ["id_rsa", NOT_ABSOLUTE],
    ["", NOT_ABSOLUTE],
    ["~/", NO_FILE],
    ["~/pipe", NO_FILE],
    ["~/binary", NO_KEY],
    ["~/note", NO_KEY],
    ["~/nothing", "is empty; copy the key there again, or name another."],
    ["~/it's.ppk", "/it'\\''s.ppk' -O private-openssh -o "],
    ["~/escaped", "has \\n where lines should end; convert it: (umask 077; printf"],
  ],
  admin_cidrs: [
    [
      networks("10.0.0.0/8", "203.0.113.7"),
      "admin_cidrs has addresses without a prefix length (203.0.113.7); for one address, append /32.",
    ],
    [
      networks("10.0.0.0/8", "203.0.113.7/33"),
      'admin_cidrs must be a list of networks like ["203.0.113.7/32"], got 203.0.113.7/33.',
    ],
    [
      networks("10.0.0.0/8", "203.0.113.7/24"),
      "admin_cidrs has addresses inside a network (203.0.113.7/24); for one address, write /32,",
    ],
    [
      networks("10.0.0.0/8", "2001:db8::/32"),
      "admin_cidrs has IPv6 networks (2001:db8::/32), but the machines have IPv4 addresses only;",
    ],
    [networks("10.0.0.0/8", "me"), 'admin_cidrs must be a list of networks like ["203.0.113.7/32"], got me.'],
  ],
  shop_cidrs: [
    [
      networks("10.0.0.0/8", "203.0.113.0/a"),
      'shop_cidrs must be a list of networks like ["203.0.113.7/32"], got 203.0.113.0/a.',
    ],
  ],
  ssh_port: ["0", "65536", "22.5"].map((value) => [value, noNumber("ssh_port", 65535)]),
  ssh_timeout_sec: [["0", noNumber("ssh_timeout_sec", 86400)]],
  task_timeout_sec: [["86401", noNumber("task_timeout_sec", 86400)]],
  agent_count: [["4", ofSynth("agent_count", "agentCount")]],
  cluster_name: [["other", ofSynth("cluster_name", "clusterName")]],
  forget_cluster: [["true", ofSynth("forget_cluster", "forgetCluster")]],
  aws_key_name: ["", "x".repeat(256), "é", "e\u0301", "a\nb", "🧦"].map((value) => [value, NO_KEY_PAIR]),
};

/** Each plan has a wrong value of every variable that has one left: Terraform checks all of them. */
const PLANS = Array.from(
  { length: Math.max(...Object.values(REFUSED).map(({ length }) => length)) },
  (_, index) =>
    Object.entries(REFUSED).flatMap(([name, refused]) =>
      refused.slice(index, index + 1).map(([value, error]) => ({ name, value, error })),
    ),
);

describeTerraform("the variables", () => {
  let project: TerraformProject;
  const inHome = (...path: string[]) => join(project.directory, "home", ...path);

  beforeAll(async () => {
    project = await terraformProject();
    mkdirSync(inHome());
    synthApp(project);
    for (const [name, kind] of Object.entries(KINDS)) {
      makeKey(name, kind, "");
      makeKey(`locked-${name}`, kind, "a passphrase");
    }
    // that of a stack that is destroyed
    writeFileSync(
      join(project.directory, "terraform.mesos.tfstate"),
      '{"version":4,"outputs":{},"resources":[]}',
    );
    writeFileSync(inHome("binary"), Buffer.from([0x30, 0x82, 0xff, 0xfe]));
    const key = readFileSync(inHome("ed25519"), "utf8");
    const texts = {
      note: "remember the key\n",
      nothing: "\n",
      "it's.ppk": "PuTTY-User-Key-File-3: ssh-ed25519\nEncryption: none\n",
      escaped: key.replaceAll("\n", "\\n"),
      crlf: key.replaceAll("\n", "\r\n"),
      utf16: Buffer.from(`\uFEFF${key}`, "utf16le"),
    };
    for (const [name, text] of Object.entries(texts)) writeFileSync(inHome(name), text, { mode: 0o600 });
    spawnSync("mkfifo", [inHome("pipe")]);
    setVariables(project, {
      private_key_file: inHome("ed25519"),
      aws_key_name: "demo",
      admin_cidrs: ["203.0.113.7/32"],
    });
  });
  afterAll(() => project.close());

  function makeKey(name: string, kind: string[], passphrase: string): void {
    const made = spawnSync("ssh-keygen", [
      "-q",
      "-a",
      "1",
      ...kind,
      "-N",
      passphrase,
      "-C",
      "",
      "-f",
      inHome(name),
    ]);
    if (made.status !== 0) throw new Error(`ssh-keygen: ${made.stderr.toString()}`);
  }

  /** What Terraform prints of a plan, as one line. */
  async function plan(stack: string, ...variables: string[]): Promise<{ code: number; output: string }> {
    const given = variables.flatMap((variable) => ["-var", variable]);
    const { code, output } = await project.stack(stack).plan("-lock=false", ...given);
    return { code, output: output.replace(/[\s│╷╵]+/g, " ") };
  }

  it.each(
    PLANS.map(
      (wrong) => [wrong.map(({ name, value }) => `${name}=${value.slice(0, 40)}`).join(" "), wrong] as const,
    ),
  )("refuse wrong values: %s", async (_, wrong) => {
    const { code, output } = await plan(
      "sock-shop",
      ...wrong.map(({ name, value }) => `${name}=${value.replace(/^~\//, `${inHome()}/`)}`),
    );

    expect(code).toBe(1);
    for (const { error } of wrong) expect(output).toContain(error);
  });

  describe("private_key_file", () => {
    it.each(["crlf", "utf16"])("is accepted as Windows saves it: %s", async (name) => {
      expect(await plan("sock-shop", `private_key_file=${inHome(name)}`)).toMatchObject({ code: 0 });
    });

    it("is refused when it cannot be read", async () => {
      writeFileSync(inHome("unreadable"), readFileSync(inHome("rsa")), { mode: 0 });
      const stack = project.stack("sock-shop");
      // runs `init` if this test is the first
      await stack.run("version");
      // Without its capabilities, root obeys the mode of a file too.
      const dropped = process.getuid?.() === 0 ? ["--bounding-set=-all", "--inh-caps=-all"] : [];
      const options = [
        "-no-color",
        "-input=false",
        "-lock=false",
        `-var=private_key_file=${inHome("unreadable")}`,
      ];

      const { code, output } = await runProgram("setpriv", [...dropped, "terraform", "plan", ...options], {
        cwd: stack.directory,
        env: stack.env,
      });

      expect(output.replace(/\s+/g, " ")).toContain(UNREADABLE);
      expect(code).toBe(1);
    });

    it.each(Object.keys(KINDS))("is accepted without a passphrase: %s", async (kind) => {
      expect(await plan("sock-shop", `private_key_file=${inHome(kind)}`)).toMatchObject({ code: 0 });
    });

    it.each(["rsa.pub", ...Object.keys(KINDS).map((kind) => `locked-${kind}`)])(
      "is left to an ssh-agent: %s",
      async (name) => {
        expect(await plan("sock-shop", `private_key_file=${inHome(name)}`)).toMatchObject({ code: 0 });
      },
    );

    it("that others can read stops everything before a resource exists", async () => {
      chmodSync(inHome("ecdsa"), 0o644);

      const { code, output } = await project
        .stack("mesos")
        .apply("-var", `private_key_file=${inHome("ecdsa")}`);

      expect({ code, output: output.replace(/\s+/g, " ") }).toMatchObject({
        code: 1,
        output: expect.stringContaining(
          `the private key file ${inHome("ecdsa")} can be read by others (mode 644); run: chmod 600 '${inHome("ecdsa")}'`,
        ),
      });
      expect(project.cloud.objects()).toEqual([]);
    });
  });

  describe("the keys of an account", () => {
    /** The output of a plan with these keys; the simulated AWS accepts and refuses them as the real one does. */
    async function planWith(keys: Record<string, string>) {
      const variables = Object.entries(keys).flatMap(([name, value]) => ["-var", `${name}=${value}`]);
      const { code, output } = await project.stack("mesos").plan("-lock=false", ...variables);
      return { code, output: output.replace(/[\s│╷╵]+/g, " ") };
    }

    it.each([
      ["none", {}],
      ["permanent ones", { access_key: "AKIAKEY", secret_key: "hunter2" }],
      [
        "temporary ones, beside the shortest cluster secret",
        {
          access_key: "ASIAKEY",
          secret_key: "hunter2",
          session_token: "hunter3",
          cluster_secret: "hunter2-hunter2-",
        },
      ],
    ])("reach the provider: %s", async (_, keys) => {
      expect(await planWith(keys)).toMatchObject({ code: 0 });
    });

    // each with a wrong value of another variable, as Terraform checks all of them
    it.each([
      [
        { access_key: "ASIAKEY", secret_key: "hunter2" },
        'session_token is missing, and access_key is temporary: it begins with ASIA; run: export TF_VAR_session_token="$AWS_SESSION_TOKEN".',
        { admin_cidrs: "[]" },
        "admin_cidrs must hold at least one network; without one, nobody can reach the machines.",
      ],
      [
        { access_key: "AKIAKEY" },
        "secret_key is empty, and access_key is not; give both, or neither to use an AWS profile.",
        { admin_cidrs: networks("203.0.113.7/32", "0.0.0.0/0") },
        OPEN_TO_ALL,
      ],
      [
        { secret_key: "hunter2" },
        "access_key is empty, and secret_key is not; give both, or neither to use an AWS profile.",
        { admin_cidrs: networks("203.0.113.7/32", "128.0.0.0/1") },
        OPEN_TO_ALL,
      ],
      [
        { session_token: "hunter2" },
        "session_token is given without access_key and secret_key; give all three, or none to use an AWS profile.",
        { admin_cidrs: networks("203.0.113.7/32", "2.0.0.0/7") },
        OPEN_TO_ALL,
      ],
      [
        { access_key: "AKIAKEY", secret_key: "hunter2", session_token: "hunter2" },
        "session_token does not belong to access_key, which is permanent: it begins with AKIA; run: unset TF_VAR_session_token.",
        { cluster_secret: "hunter2-hunter2" },
        "cluster_secret must have at least 16 characters; create one with: openssl rand -hex 32.",
      ],
      [
        { access_key: "AKIAKEY", secret_key: "hunter2 " },
        "secret_key has spaces or line ends around it; copy it again without them.",
        { private_key_file: "/none" },
        MISSING,
      ],
    ])(
      "are refused before anything is planned, and not printed: %j",
      async (keys, error, other, otherError) => {
        const { code, output } = await planWith({ ...keys, ...other });

        expect({ code, output }).toMatchObject({ code: 1, output: expect.stringContaining(error) });
        expect(output).toContain(otherError);
        expect(output).not.toContain("hunter");
      },
    );
  });

  it("arrive as they are written, and networks without brackets too", async () => {
    const keyName = 'a "b" \\n ${var.x} %{if} $${y} ~`\'';
    const admin = ["203.0.113.7/32", "198.51.100.0/24", "10.0.0.0/8"];
    const changes = (
      await project
        .stack("mesos")
        .planJson("-var", `aws_key_name=${keyName}`, "-var", `admin_cidrs=${admin.join(", ")}`)
    ).resource_changes as { type: string; change: { after: Record<string, unknown> } }[];
    const after = (type: string, attribute: string) =>
      changes.filter((change) => change.type === type).map(({ change }) => change.after[attribute]);

    expect(new Set(after("aws_instance", "key_name"))).toEqual(new Set([keyName]));
    expect(after("aws_vpc_security_group_ingress_rule", "cidr_ipv4")).toEqual(expect.arrayContaining(admin));
  });
});
