import { withNeeds, dependenciesOf } from "../../cli/deploy/part/dependencies";
import { declare, inspect } from "./application";
import type { Files } from "./projects";

const Dockerfile = "FROM scratch\n# for compose.yaml\nCOPY . .\n";

describe("the image of build: .", () => {
  const FILES: Record<string, string> = {
    "compose.yaml": "include: [more/db.yml]\nservices: {web: {build: .}}",
    "more/db.yml": "services: {db: {image: 'app:1'}}",
    "compose.dev.yaml": "",
    "settings.yaml": "",
  };

  it.each([
    ["compose.yaml", "stays", ""],
    ["more/db.yml", "stays", ""],
    ["compose.dev.yaml", "stays", ""],
    ["settings.yaml", "changes", ""],
    ["compose.yaml", "changes", "COPY compose.yaml /"],
  ])("after an edit of %s %s %s", (file, result, line) => {
    const image = (edits: Files) =>
      declare("", { ...FILES, Dockerfile: Dockerfile + line, ...edits }).spec("web").image;

    expect(image({ [file]: `${FILES[file]}\n# edited` }) === image({}) ? "stays" : "changes").toBe(result);
  });
});

it("changes no service, job or file of an application before all builds and the check of the agents", () => {
  const yaml = `services:
    db: {image: "app:1", volumes: ["./seed:/seed"]}
    migrate: {image: "app:1"}
    web: {build: web, depends_on: {migrate: {condition: service_completed_successfully}}}
    worker: {build: worker}`;
  const files = { "web/Dockerfile": Dockerfile, "worker/Dockerfile": Dockerfile, "seed/a": "1" };
  const { stack } = declare(yaml, files);
  const dependencies = dependenciesOf(stack.toTerraform());
  const matching = (pattern: RegExp) => [...dependencies.keys()].filter((one) => pattern.test(one));
  const steps = matching(/_Images_|_AgentCheck_/);
  const changes = matching(/\.Blog_(?:db|migrate|web|worker|Upload[0-9a-f]+)_[0-9A-F]+$/);

  expect([steps.length, changes.length]).toEqual([3, 5]);
  for (const one of changes)
    expect([...withNeeds(dependencies, [one])]).toEqual(expect.arrayContaining(steps));
});

describe("image and build", () => {
  it.each([
    ["app:1", "always", "pulled"],
    ["app:1", "", "pulled"],
    ["app:1", "never", "built"],
    ["app:1", "build", "built"],
    ["missing:1", "always", "built"],
    ["only-here:1", "", "built"],
    ["unreadable:1", "missing", "pulled"],
    ["unreadable:1", "", "built"],
  ])("%s with the pull_policy %j is %s", (image, policy, result) => {
    const yaml = `services: {web: {image: "${image}", build: ., pull_policy: "${policy}"}, job: {image: "${image}"}}`;
    const { spec } = declare(yaml, { Dockerfile });

    expect(spec("web").image === image ? "pulled" : "built").toBe(result);
    expect(spec("job").image).toBe(spec("web").image);
  });

  it.each([
    ["build: .", "write pull_policy: build"],
    ["pull_policy: never", "push it to a registry"],
  ])("warns of an image that is pulled in spite of %s", (key, advice) => {
    expect(inspect(`services: {web: {image: app, ${key}}}`).findings.warning.join()).toContain(advice);
  });

  it.each([
    ["name: shop", "shop-web", true],
    ["name: shop", "shop_web:latest", true],
    ["", "blog-web", true],
    ["name: shop", "shop-web:2", false],
    ["name: shop", "blog-web", false],
  ])("with %j, %s is the build of web: %s", (name, image, isBuilt) => {
    const yaml = `${name}\nservices: {worker: {image: "${image}"}, web: {build: .}}`;
    const { spec } = declare(yaml, { Dockerfile });

    expect(spec("worker").image).toBe(isBuilt ? spec("web").image : image);
  });

  it.each([
    ["blog-web", "", { web: { skip: true } }],
    ["base", "image: base, pull_policy: build, scale: 0", {}],
  ])("builds %s although its builder does not run", (image, keys, services) => {
    const yaml = `services: {worker: {image: ${image}}, web: {build: ., ${keys}}}`;

    expect(inspect(yaml, { Dockerfile }, { services }).services).toMatchObject([
      { name: "worker", image: expect.stringMatching(/^built from/) },
    ]);
  });

  it.each([
    ["image: blog-web", "profiles: [a]", "the profile of web is not active"],
    ["build: {dockerfile_inline: FROM blog-web}", "scale: 0", "stages of one Dockerfile"],
  ])("warns that %s does not get the build of web", (worker, keys, text) => {
    const yaml = `services: {worker: {${worker}}, web: {build: ., ${keys}}}`;

    expect(inspect(yaml, { Dockerfile }).findings.warning.join()).toContain(text);
  });
});
