import { existsSync } from "node:fs";
import { join } from "node:path";
import { RootConstruct } from "constructs";
import { ImageCatalog, RECORD_FILE } from "../../lib/task/images/lookup/image-catalog";
import { fullName, parseImageName } from "../../lib/contracts/image-name";
import { fetchConfiguration } from "../../lib/contracts/lookup/registry";
import type { RegistryResponse, Request } from "../../lib/contracts/lookup/requests";
import { givenImagesContext } from "../../simulation/mesos/registry/image-configs";
import { writeProject } from "./projects";

const DIGEST = `sha256:${"a".repeat(64)}`;

function read(record?: string, context: object = {}, CDKTF_MESOS_IMAGE_LOOKUP = "off") {
  const folder = writeProject({ "cdktf.json": "{}", ...(record !== undefined && { [RECORD_FILE]: record }) });
  const scope = new RootConstruct();
  for (const [key, value] of Object.entries(context)) scope.node.setContext(key, value);
  const catalog = new ImageCatalog(scope, folder, { CDKTF_MESOS_IMAGE_LOOKUP });
  const result = catalog.read(["app"]).get("app");
  catalog.save();
  return { ...result, hasRecord: existsSync(join(folder, RECORD_FILE)) };
}

/** Plays the answers of a registry, without any connection. */
function play(name: string, ...answers: Partial<RegistryResponse>[]) {
  const login = jest.fn(() => "bWU=");
  const dialogue = fetchConfiguration(parseImageName(name), login);
  const steps = [
    dialogue.next(),
    ...answers.map((one) => dialogue.next({ status: 200, challenge: "", body: "", ...one })),
  ];
  return {
    steps: steps.map(({ value }) => ("url" in value ? value.url : value)),
    logins: login.mock.calls.length,
  };
}

describe("the lookup of images", () => {
  it.each([
    ["redis", "docker.io/library/redis:latest"],
    ["index.docker.io/redis:7.2", "docker.io/library/redis:7.2"],
    ["org/app.web", "docker.io/org/app.web:latest"],
    ["host:5000/app", "host:5000/app:latest"],
    [`ghcr.io/org/app:1@${DIGEST}`, `ghcr.io/org/app@${DIGEST}`],
  ])("has one spelling for %s", (name, full) => {
    expect([fullName(name), fullName(full)]).toEqual([full, full]);
  });

  it("needs no login for a public image", () => {
    const challenge = 'www-authenticate: Bearer realm="https://auth.example/token",service="hub"';
    const bodies = [
      { token: "t" },
      { config: { digest: DIGEST } },
      { config: { Volumes: null, OnBuild: ["volume /a"] } },
    ];
    const repository = "https://registry-1.docker.io/v2/library/redis";

    expect(
      play("redis", { status: 401, challenge }, ...bodies.map((one) => ({ body: JSON.stringify(one) }))),
    ).toEqual({
      logins: 0,
      steps: [
        `${repository}/manifests/latest`,
        "https://auth.example/token?service=hub&scope=repository%3Alibrary%2Fredis%3Apull",
        `${repository}/manifests/latest`,
        `${repository}/blobs/${DIGEST}`,
        { volumes: [], ports: [], addsVolumes: true },
      ],
    });
  });

  it("sends no login in clear text, and takes no web page for an image without volumes", () => {
    expect(play("registry.example:80/app", { status: 401 }).logins).toBe(0);
    expect(play("app", { body: "<html>" }).steps.at(-1)).toHaveProperty("unread");
  });

  it("follows a registry to another, and gives each only its own login", () => {
    const url = "https://b.example/v2/moved/manifests/1";
    const challenge = 'www-authenticate: Bearer realm="https://b.example/token",scope="moved"';
    const answers = [
      ...[{ status: 401 }, { status: 401, url, challenge }, { status: 401 }],
      ...[{ token: "t" }, { config: { digest: DIGEST } }].map((one) => ({ body: JSON.stringify(one) })),
    ];
    const dialogue = fetchConfiguration(parseImageName("a.example/app:1"), (registry) => `of-${registry}`);
    dialogue.next();
    const requests = answers.map(
      (one) => dialogue.next({ status: 200, challenge: "", body: "", ...one }).value as Request,
    );

    expect(requests.map((one) => [one.url, /Authorization: (.*)/.exec(one.headers.join())?.[1]])).toEqual([
      ["https://a.example/v2/app/manifests/1", "Basic of-a.example"],
      ["https://b.example/token?service=&scope=moved", undefined],
      ["https://b.example/token?service=&scope=moved", "Basic of-b.example"],
      [url, "Bearer t"],
      [`https://a.example/v2/app/blobs/${DIGEST}`, "Basic of-a.example"],
    ]);
  });

  it("asks over IPv4 after a rate limit, and reports the limit on a computer without IPv4", () => {
    const dialogue = fetchConfiguration(parseImageName("app"), () => undefined);
    const limit = { status: 429, challenge: "", body: "" };
    dialogue.next();

    expect(dialogue.next(limit).value).toMatchObject({ onlyIpv4: true });
    expect(dialogue.next({ ...limit, status: 0, problem: "no route" }).value).toMatchObject({
      unread: "the registry's rate limit is reached",
    });
  });

  it("records nothing while it is off", () => {
    expect(read()).toMatchObject({ unread: "CDKTF_MESOS_IMAGE_LOOKUP is off", hasRecord: false });
    expect(() => read(undefined, {}, "no")).toThrow('must be "on" or "off", got "no"');
  });

  it.each([
    [{ unread: "the registry has no such image or tag" }, true],
    [{ unread: "the registry does not answer" }, false],
    [{ unread: "any words", isMissing: true }, true],
  ])("knows from the entry %j whether the image is missing", (app, isMissing) => {
    expect(read(JSON.stringify({ images: { app } }))).toMatchObject({ isMissing });
  });

  it("reads a record that a user has edited", () => {
    expect(read('{"images": {\n"app": {"volumes": ["/data/"]},\n}}').volumes).toEqual(["/data"]);
    expect(read('{"images": {"app": {"unread": "no"}}}').unread).toBe(
      `no; to try again, remove it from ${RECORD_FILE}`,
    );
  });

  it.each(["<<<<<<< HEAD", '{"images": {"app": {"volume": ["/data"]}}}'])(
    "refuses the record %s",
    (record) => {
      expect(() => read(record)).toThrow(`${RECORD_FILE} must`);
    },
  );

  it("knows the images that a simulation was given", () => {
    const repository = "registry-1.docker.io/v2/library/app";
    const registries = writeProject({
      [`${repository}/manifests/latest`]: '{"manifests": [{"digest": "a"}]}',
      [`${repository}/blobs/a`]: '{"config": {"digest": "b"}}',
      [`${repository}/blobs/b`]: '{"config": {"Volumes": {"/data": {}}}}',
    });

    expect(read(undefined, givenImagesContext(registries, ["app", "missing"]))).toEqual({
      volumes: ["/data"],
      ports: [],
      hasRecord: false,
    });
  });
});
