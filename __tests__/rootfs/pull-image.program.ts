import { readdirSync, rmSync } from "node:fs";

import { ASK_REGISTRIES, type TagResponse } from "../../lib/contracts/image-manifest";
import { IMAGE_VARIABLE } from "../../lib/contracts/image-settings";
import { programText } from "../../lib/machine/programs";
import { NodeSandbox } from "./node-sandbox";
import { RegistryServer } from "./registry-server";
import { eventually } from "./sandbox";

const CURL = "opt/cdktf-mesos/images/bin/curl";
const [DOCKER, OCI] = ["application/vnd.docker.distribution.manifest", "application/vnd.oci.image"];

/** What Mesos 1.11 passes: https://github.com/apache/mesos/blob/1.11.0/src/uri/fetchers/docker.cpp */
const FOR_MANIFESTS = ["-s", "-S", "-L", "-i", "--raw", "--http1.1", "-H", `Accept: ${DOCKER}.v2+json`];

describe("the curl of an agent", () => {
  let sandbox: NodeSandbox;
  let registry: RegistryServer;

  beforeEach(() => {
    registry = new RegistryServer();
    sandbox = new NodeSandbox("agent");
    sandbox.write("etc/cdktf-mesos/secrets/docker.json", '{"auths":{}}');
    sandbox.write("opt/cdktf-mesos/lib/registry.js", programText("registry"));
    sandbox.provideNode();
    sandbox.command("sleep", "");
  });

  afterEach(async () => {
    await registry.close();
    sandbox.remove();
  });

  async function open(...login: ConstructorParameters<typeof RegistryServer>): Promise<void> {
    registry = new RegistryServer(...login);
    await registry.listen();
  }

  /** Stores an image for a kind of machine, and returns its entry in an index. */
  function image(architecture: string, format: "docker" | "oci" = "oci", tag?: string) {
    const type = format === "oci" ? `${OCI}.manifest.v1+json` : `${DOCKER}.v2+json`;
    const config = { User: "app", Cmd: ["/app"] };
    const manifest = {
      schemaVersion: 2,
      config: { digest: registry.store({ architecture, os: "linux", config }), size: 1, mediaType: "config" },
      layers: [{ digest: registry.store(`files for ${architecture}`), size: 1, mediaType: "layer" }],
    };
    return {
      digest: registry.store(manifest, type, tag),
      platform: { architecture, os: "linux" },
      layer: manifest.layers[0]?.digest ?? "",
    };
  }

  const pull = (kind: string, ...args: string[]) =>
    sandbox.run(sandbox.path(CURL), [
      ...args.slice(0, -1),
      `http://${registry.host}/v2/org/app/${kind}/${args.at(-1)}`,
    ]);

  /** Pulls an image as Mesos does, and returns what it gets: format, settings and layers. */
  async function pulled(tag: string) {
    const { code, stdout, stderr } = await pull("manifests", ...FOR_MANIFESTS, tag);
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    const [head = "", body = ""] = stdout.split("\r\n\r\n");
    expect(head).toContain(`\r\nContent-Length: ${Buffer.byteLength(body)}`);
    const { config, layers, mediaType } = JSON.parse(body);
    const files = [config, ...layers].map(async ({ digest }, index) => {
      const file = sandbox.path(`blob-${index}`);
      const run = await pull("blobs", "-s", "-S", "-w", "%{http_code}\n%{redirect_url}", "-o", file, digest);
      expect(run).toMatchObject({ code: 0, stderr: "", stdout: expect.stringMatching(/^200\n?$/) });
      return sandbox.read(`blob-${index}`);
    });
    const [settings = "", ...contents] = await Promise.all(files);
    // Mesos removes it if another image has brought the layer meanwhile
    expect(sandbox.read("blob-1-archive")).toBe("");
    return { mediaType, settings: JSON.parse(settings).config, contents };
  }

  it("adds the settings to an image of the oldest format, which has them in its manifest", async () => {
    await open();
    const config = { Cmd: ["/app"], StopSignal: "SIGINT", Env: [`${IMAGE_VARIABLE}={}`] };
    const history = [{ v1Compatibility: JSON.stringify({ id: "a", config }) }];
    registry.store({ schemaVersion: 1, history }, `${DOCKER}.v1+prettyjws`, "old");
    const { stdout } = await pull("manifests", ...FOR_MANIFESTS, "old");

    const [{ v1Compatibility }] = JSON.parse(stdout.split("\r\n\r\n")[1] ?? "").history;
    const Env = [expect.stringMatching(/^cdktf-mesos image=.*"StopSignal":"SIGINT"/)];
    expect(JSON.parse(v1Compatibility)).toEqual({ id: "a", config: { ...config, Env } });
  });

  it("holds an image back while another pull brings one of its layers", async () => {
    await open();
    const { layer } = image("amd64", "oci", "1");
    const staging = "var/lib/mesos/store/docker/staging/other";
    sandbox.write(`${staging}/manifest`, "");
    await pull("manifests", ...FOR_MANIFESTS, "1");
    await pull("blobs", "-o", sandbox.path(staging, layer), layer);

    const second = pull("manifests", ...FOR_MANIFESTS, "1");
    await eventually(() => sandbox.calls("sleep").length > 0);
    rmSync(sandbox.path(staging), { recursive: true });

    expect(await second).toMatchObject({ code: 0, stdout: expect.stringContaining(layer) });
  });

  /** What Mesos gets of each image for these machines: its user and other settings are variables, as Mesos would drop them. */
  function withDigest(digest: string) {
    const Env = [expect.stringMatching(`^${IMAGE_VARIABLE}=.*"User":"app".*"digest":"${digest}"`)];
    return {
      mediaType: `${DOCKER}.v2+json`,
      settings: { User: "app", Cmd: ["/app"], Env },
      contents: ["files for amd64"],
    };
  }

  /** The answers that `deploy --pull` gets for some tags. */
  async function askedForPull(...tags: string[]) {
    const urls = tags.map((tag) => `http://${registry.host}/v2/org/app/manifests/${tag}`);
    const { stdout } = await sandbox.run(sandbox.path(ASK_REGISTRIES), urls);
    const answers = stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as TagResponse);
    return urls
      .flatMap((url) => answers.filter((one) => one.url === url))
      .map((one) => one.digest ?? one.problem);
  }

  describe("with the tag latest", () => {
    const PARTS = "var/lib/mesos/store/parts";
    let digest: string;

    beforeEach(async () => {
      await open();
      const variant = image("amd64");
      digest = variant.digest;
      registry.store({ schemaVersion: 2, manifests: [variant] }, `${OCI}.index.v1+json`, "latest");
    });

    it("names the digest, and gives that image again while the registry answers 429", async () => {
      expect(await pulled("latest")).toEqual(withDigest(digest));
      const first = await pull("manifests", ...FOR_MANIFESTS, "latest");
      registry.refusal = { status: 429, code: "too many requests" };

      expect(await pull("manifests", ...FOR_MANIFESTS, digest)).toEqual(first);
      const { config } = JSON.parse(first.stdout.split("\r\n\r\n")[1] ?? "");
      await pull("blobs", "-o", sandbox.path("again"), config.digest);
      expect(sandbox.read("again")).toBe(sandbox.read("blob-0"));
      expect(await pull("manifests", "latest")).toMatchObject({ code: 22 });
    });

    it("asks the registry again for files that a power cut has emptied", async () => {
      await pulled("latest");
      for (const name of readdirSync(sandbox.path(PARTS))) sandbox.write(`${PARTS}/${name}`, "");

      expect(await pulled(digest)).toEqual(withDigest(digest));
    });

    it("asks for a tag with HEAD, and gets its index only when that has changed", async () => {
      await askedForPull("latest");
      expect(await askedForPull("latest")).toEqual([digest]);
      const next = image("amd64", "docker");
      const index = registry.store({ manifests: [next] }, `${OCI}.index.v1+json`, "latest");

      expect(await askedForPull("latest")).toEqual([next.digest]);
      expect(registry.methods).toEqual(["HEAD", "GET", "HEAD", "HEAD", "GET"]);
      expect(await pulled(index)).toEqual(withDigest(next.digest));
    });

    it("keeps the digest of a manifest that ends with a line break", async () => {
      const own = registry.store('{"annotations":{"by":"Zoë"}}\n', `${OCI}.manifest.v1+json`, "ending");

      expect(await askedForPull("ending")).toEqual([own]);
    });

    it("keeps only the newest manifests", async () => {
      for (let number = 0; number < 2000; number++) sandbox.write(`${PARTS}/old-${number}`, "");
      await pull("manifests", "latest");

      const kept = readdirSync(sandbox.path(PARTS));
      expect([kept.length, kept.includes(digest)]).toEqual([2000, true]);
    });
  });

  it("gives Mesos images of all formats in Docker's, by tag or digest, with a login by token", async () => {
    await open("token");
    sandbox.write(
      "etc/cdktf-mesos/secrets/docker.json",
      JSON.stringify({ auths: { [`https://${registry.host}/v1/`]: { auth: btoa("me:secret") } } }),
    );
    const { digest } = image("amd64", "docker", "docker");
    image("amd64", "oci", "oci");
    const attestation = { digest: "sha256:0", platform: { architecture: "unknown", os: "unknown" } };
    const manifests = [image("arm64"), attestation, image("amd64")];
    registry.store({ schemaVersion: 2, manifests }, `${OCI}.index.v1+json`, "index");
    registry.store({ schemaVersion: 2, manifests }, `${DOCKER}.list.v2+json`, "list");
    const { digest: unnamed } = image("amd64");
    const alone = [attestation, { digest: unnamed }];
    registry.store({ schemaVersion: 2, manifests: alone }, `${OCI}.index.v1+json`, "no-platform");

    const tags = ["docker", "oci", "index", "list", "no-platform"];
    for (const tag of tags) expect(await pulled(tag)).toEqual(withDigest(digest));
    expect(await askedForPull(...tags, "none")).toEqual([
      ...tags.map(() => digest),
      expect.stringContaining("has no such image or tag"),
    ]);
    expect(await pulled(digest)).toEqual(withDigest(digest));
    registry.password = "changed";
    expect((await pull("manifests", "oci")).stderr).toBe(
      `${registry.host} refuses the login in 'registryAuth': wrong password`,
    );
  });

  it.each(["none", "basic"] as const)(
    "follows a registry with the login %s to another, and gives each only its own",
    async (login) => {
      await open("token", "second");
      const [second, { digest }] = [registry, image("amd64", "oci", "1")];
      await open(login, "first");
      registry.movedTo = second.host;
      const auths = {
        [registry.host]: { auth: btoa("me:first") },
        [second.host]: { auth: btoa("me:second") },
      };
      sandbox.write("etc/cdktf-mesos/secrets/docker.json", JSON.stringify({ auths }));

      expect(await pulled("1").finally(() => second.close())).toEqual(withDigest(digest));
      expect([...registry.authorizations]).toEqual(login === "none" ? [] : [`Basic ${btoa("me:first")}`]);
      expect([...second.authorizations]).toEqual([
        `Basic ${btoa("me:second")}`,
        "Bearer for repository:org/app:pull",
      ]);
    },
  );

  it("pulls over IPv4 after a rate limit", async () => {
    await open();
    const { digest } = image("amd64", "oci", "1");
    sandbox.command(
      "curl",
      `[[ $* == *--ipv4* ]] && exec /usr/bin/curl "$@"; printf 'HTTP/1.1 429\\r\\n\\r\\n{}\\nanswered by '`,
    );

    expect(await pulled("1")).toEqual(withDigest(digest));
  });

  it("reads the login at each pull, and distinguishes a wrong one from a missing one", async () => {
    await open("basic");
    image("amd64", "oci", "app");
    const login = (password: string) =>
      sandbox.write(
        "etc/cdktf-mesos/secrets/docker.json",
        JSON.stringify({ auths: { [registry.host]: { auth: btoa(`me:${password}`) } } }),
      );

    expect(await pull("manifests", "app")).toMatchObject({
      code: 22,
      stderr: `${registry.host} needs a login, or has no such image: authentication required; set 'registryAuth' [image-not-found]`,
    });
    login("wrong");
    expect(await pull("manifests", "app")).toMatchObject({
      code: 22,
      stderr: `${registry.host} refuses the login in 'registryAuth': authentication required`,
    });
    login("secret");
    expect(await pulled("app")).toEqual(withDigest((await askedForPull("app")).join()));
  });

  it("says why an image cannot be pulled, on one line", async () => {
    await open();
    image("arm64", "docker", "arm");
    registry.store({ manifests: [image("arm64")] }, `${OCI}.index.v1+json`, "arm-index");
    const reason = async (kind: string, name: string) => {
      const { code, stderr } = await pull(kind, "-o", sandbox.path("blob"), name);
      expect(code).toBe(22);
      return stderr;
    };
    const forArm =
      "[wrong-platform] the image is for linux/arm64, and the agents are linux/amd64; build it with: docker build --platform linux/amd64";

    expect(await reason("manifests", "arm-index")).toBe(forArm);
    const { config } = JSON.parse((await pull("manifests", "arm")).stdout.split("\r\n\r\n")[1] ?? "");
    expect(await reason("blobs", config.digest)).toBe(forArm);
    expect(await reason("manifests", "v9")).toBe(
      `${registry.host} has no such image or tag: manifest unknown [image-not-found]`,
    );
    registry.refusal = { status: 429, code: "too many requests" };
    expect(await reason("manifests", "arm")).toBe(`${registry.host} answers 429: too many requests`);
    await registry.close();
    expect(await reason("manifests", "arm")).toMatch(
      /^127\.0\.0\.1:\d+ does not answer: curl: \(7\) .*[^\n]$/,
    );
  });

  describe("on AWS", () => {
    const IMAGE = "https://123456789012.dkr.ecr.eu-west-1.amazonaws.com/v2/web/manifests/1";
    /** Stands for the metadata service, for an API of AWS, and for a registry that wants the login `AWS:x`. */
    const aws = (api: object, host = "api.ecr.eu-west-1") =>
      sandbox.command(
        "curl",
        `for word; do case $word in @-) header=$(cat) ;; /dev/fd/*) settings=$(<"$word") ;; esac; done
        case "$*" in
          *security-credentials/agents*) echo '{"AccessKeyId":"id","SecretAccessKey":"key","Token":"t"}' ;;
          *security-credentials/) echo agents ;;
          */services/domain) echo amazonaws.com ;;
          *169.254.169.254*) echo eu-central-1 ;;
          *--data-binary*) [[ $settings == *'url = "https://${host}.amazonaws.com/"' ]] && echo '${JSON.stringify(api)}' ;;
          *)
            status=401
            if [[ $header == *"Authorization: Basic QVdTOng=" ]]; then status=200; fi
            printf 'HTTP/1.1 %s\\r\\nWWW-Authenticate: Basic realm="x"\\r\\n\\r\\n{"schemaVersion":2}\\nanswered by %s' "$status" "$word" ;;
        esac`,
      );

    it("logs in to Amazon ECR by the machine's role", async () => {
      aws({ authorizationData: [{ authorizationToken: "QVdTOng=" }] });

      expect(await sandbox.run(sandbox.path(CURL), [IMAGE])).toMatchObject({ code: 0, stderr: "" });
    });

    it("says why the role gets no login there", async () => {
      aws({ __type: "AccessDeniedException", Message: "agents may not" });

      expect(await sandbox.run(sandbox.path(CURL), [IMAGE])).toMatchObject({
        code: 22,
        stderr:
          "the role of this machine gets no login for 123456789012.dkr.ecr.eu-west-1.amazonaws.com: agents may not",
      });
    });

    it("reads a changed login from AWS in a group that AWS scales, and keeps it while AWS does not answer", async () => {
      const logins = JSON.stringify({ auths: { "registry.example": { auth: btoa("AWS:x") } } });
      const secrets = `WEAVE_PASSWORD="0"\nREGISTRY_AUTH_JSON="${btoa(logins)}"\n`;
      const get = () =>
        sandbox.run(sandbox.path(CURL), ["https://registry.example/v2/web/manifests/1"], {
          JOIN_SECRET: "demo/agent-burst",
        });

      aws({ SecretString: JSON.stringify({ secrets, files: "" }) }, "secretsmanager.eu-central-1");
      expect(await get()).toMatchObject({ code: 0, stderr: "" });
      expect(sandbox.read("etc/cdktf-mesos/secrets/docker.json")).toBe(`${logins}\n`);
      aws({ __type: "InternalServiceError" });
      expect(await get()).toMatchObject({ code: 0, stderr: "" });
    });
  });

  it("leaves all other requests to the machine's curl", async () => {
    await open();
    sandbox.command("curl", "echo machine");

    expect(await sandbox.run(sandbox.path(CURL), ["--http1.1", "-V"])).toEqual({
      code: 0,
      stdout: "machine\n",
      stderr: "",
    });
    expect(sandbox.calls("curl")).toEqual([["--http1.1", "-V"]]);
  });
});
