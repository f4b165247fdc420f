import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";

import { ALL_KEYS_AT } from "../../../../client/cluster/ssh/records";
import { makeKeyPair } from "../../../../simulation/aws/account/key-pair";
import { eventually, type Run, Sandbox } from "../../../rootfs/sandbox";
import { testWith } from "../../../rootfs/test-with";
import { servesApi } from "../../../support/fake-launcher";
import { BEGINS } from "../../../support/login-shells";
import { accessTo, runProvisioner } from "./support";
import type { EcrRepository } from "../../../../lib/contracts/image-build";

const PASSWORD = "ecr-password-for-tests";
/** The password as the registry's htpasswd has it. */
const BCRYPT = "$2b$04$aaaaaaaaaaaaaaaaaaaaaeMcnIqizCzwhXwgh8aBXwGiTqe3xtty.";
const LOGIN = Buffer.from(`AWS:${PASSWORD}`).toString("base64");

const tag = (digit: number): string => String(digit).repeat(16);

describe("an image for Amazon ECR", () => {
  let sandbox: Sandbox;
  let server: ChildProcess | undefined;
  let registry: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    registry = "registry.test";
    sandbox.write("key", makeKeyPair("").private, 0o600);
    sandbox.write("files/context/hello", "hello");
    sandbox.write("files/Dockerfile", "FROM scratch\nCOPY hello /\n");
    sandbox.write("files/arguments", "");
    sandbox.write("tmp/.keep", "");
    sandbox.write("password", `${PASSWORD}\n`);
    sandbox.write("old-tags", "[]");
    sandbox.write(".cdktf-mesos/known_hosts.d/i-4", `${ALL_KEYS_AT}10.0.0.4\n`);
    sandbox.command("ssh", `${BEGINS}\n${servesApi("known-images*) cat ~/known ;;")}`);
    sandbox.command(
      "aws",
      `echo "\${AWS_ACCESS_KEY_ID-}/\${AWS_PROFILE-}" >>~/logins
      case "$*" in
        *assume-role*) echo '{"Credentials":{"AccessKeyId":"ASIA","SecretAccessKey":"secret"}}' ;;
        *get-authorization-token*) printf '{"authorizationData":[{"authorizationToken":"%s"}]}' "$(printf AWS:%s "$(<~/password)" | base64)" ;;
        *--query*) cat ~/old-tags ;;
        *describe-images*) [[ -e ~/has ]] && echo {} || { cat ~/error >&2; exit 254; } ;;
        *) echo {} ;;
      esac`,
    );
    sandbox.write("error", "An error occurred (ImageNotFoundException)");
  });
  afterEach(() => {
    server?.kill();
    sandbox.remove();
  });

  function push(env: Record<string, string>, login: Partial<EcrRepository> = {}): Promise<Run> {
    const ecr = {
      url: `${registry}/demo/web`,
      account: "123456789012",
      region: "eu-west-1",
      name: "demo/web",
      roles: [],
      ...login,
    };
    const build = { name: "web", tag: tag(9), files: "files" };
    const access = accessTo("~/key", ["10.0.0.4/i-4"]);
    return runProvisioner(
      sandbox,
      "deploy-image",
      { access, root: "/opt/launcher", task: "shop/Web", build, ecr },
      { TMPDIR: sandbox.path("tmp"), ...env },
    );
  }
  const deleted = (): string[] =>
    sandbox
      .calls("aws")
      .filter(([, command]) => command === "batch-delete-image")
      .flatMap((args) => args.filter((arg) => arg.startsWith("imageTag=")));

  /** Starts a registry that wants a login, and returns the environment for a buildah with a store of its own. */
  async function startRegistry(): Promise<Record<string, string>> {
    const configuration = {
      version: "0.1",
      storage: { filesystem: { rootdirectory: sandbox.path("registry") } },
      http: { addr: "127.0.0.1:0" },
      auth: { htpasswd: { realm: "ecr", path: sandbox.write("htpasswd", `AWS:${BCRYPT}\n`) } },
    };
    let log = "";
    server = spawn("docker-registry", [
      "serve",
      sandbox.write("registry.yml", JSON.stringify(configuration)),
    ]);
    server.stdout?.resume();
    server.stderr?.on("data", (chunk: Buffer) => (log += String(chunk)));
    await eventually(() => /listening on [\d.:]+"/.test(log));
    registry = /listening on ([\d.:]+)/.exec(log)?.[1] as string;
    const store = `[storage]\ndriver = "vfs"\ngraphroot = "${sandbox.path("store")}"\nrunroot = "${sandbox.path("run")}"\n`;
    const plain = `[[registry]]\nlocation = "${registry}"\ninsecure = true\n`;
    return {
      CDKTF_MESOS_BUILDER: "buildah",
      CONTAINERS_STORAGE_CONF: sandbox.write("storage.conf", store),
      CONTAINERS_REGISTRIES_CONF: sandbox.write("registries.conf", plain),
    };
  }

  testWith(
    "docker-registry",
    "pushes with buildah to a real registry, and leaves the login nowhere",
    async () => {
      const env = await startRegistry();
      const pushed = sandbox.path(
        "registry/docker/registry/v2/repositories/demo/web/_manifests/tags",
        tag(9),
      );
      sandbox.write("known", "[]");

      sandbox.write("password", "expired");
      expect(await push(env)).toMatchObject({
        code: 1,
        stderr: expect.stringContaining("the push to Amazon ECR has failed"),
      });
      expect(existsSync(pushed)).toBe(false);

      sandbox.write("password", `${PASSWORD}\n`);
      const run = await push(env);
      const found = await sandbox.run("-c", [`grep -rlF -e ${PASSWORD} -e '${LOGIN}' ~`]);

      expect(run).toMatchObject({ code: 0, stderr: expect.stringContaining("pushed to Amazon ECR") });
      expect(existsSync(pushed)).toBe(true);
      expect(found.stdout).toBe(`${sandbox.path("password")}\n`);
      expect(JSON.stringify(run)).not.toMatch(new RegExp(`${PASSWORD}|${LOGIN}`));
      expect(readdirSync(sandbox.path("tmp"))).toEqual([".keep"]);
    },
  );

  it("gives Docker the user's engine, and deletes only versions that no master needs", async () => {
    const image = (digit: number) => `${registry}/demo/web:${tag(digit)}`;
    const env = { CDKTF_MESOS_BUILDER: "docker", TF_VAR_access_key: "AKIA", TF_VAR_secret_key: "secret" };
    sandbox.write(".docker/contexts/meta", "");
    sandbox.command(
      "docker",
      'case $1 in context) echo desktop ;; push) ls "$DOCKER_CONFIG/contexts/meta" && cp "$DOCKER_CONFIG/config.json" ~/used ;; esac',
    );
    sandbox.write("old-tags", JSON.stringify([...[1, 2, 3, 4].map(tag), "mine"]));

    // a master that does not answer, and one that is new
    expect((await push(env)).stderr).toContain("old versions stay in Amazon ECR");
    sandbox.write("known", "[]");
    expect(await push(env)).toMatchObject({ code: 0 });
    expect(deleted()).toEqual([]);

    sandbox.write("known", JSON.stringify([image(1), image(3), `other:${tag(2)}`]));
    expect(await push(env)).toMatchObject({ code: 0 });
    expect(deleted()).toEqual([`imageTag=${tag(2)}`, `imageTag=${tag(4)}`]);
    expect(JSON.parse(sandbox.read("used"))).toEqual({
      auths: { [registry]: { auth: LOGIN } },
      currentContext: "desktop",
    });
    expect(sandbox.read("logins")).toMatch(/^(?:AKIA\/\n)+$/);
  });

  it("assumes the provider's role with its profile", async () => {
    sandbox.write("has", "");
    const login = { profile: "team", roles: [{ arn: "arn:role", externalId: "a b" }] };

    expect(await push({}, login)).toMatchObject({ code: 0 });
    expect(sandbox.calls("aws")[0]?.join()).toMatch(/assume-role.*"arn:role".*"a b"/);
    expect(sandbox.read("logins")).toMatch(/^\/team\nASIA\//);
  });

  it("builds nothing if the tag exists, or the repository cannot be read", async () => {
    const env = { CDKTF_MESOS_BUILDER: "docker" };
    sandbox.command("docker", "");
    sandbox.write("error", "Unable to locate credentials");
    expect(await push(env)).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/credentials for the account 123456789012.*\n.*Unable to locate/),
    });

    sandbox.write("has", "");
    expect(await push(env)).toMatchObject({ code: 0, stderr: expect.stringContaining("nothing is built") });
    expect(sandbox.calls("docker")).toEqual([]);
  });
});
