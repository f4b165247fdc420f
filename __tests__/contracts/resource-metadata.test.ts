import type { ResourceMetadata } from "../../lib/contracts/resource-metadata";
import { stackPart } from "../../cli/deploy/part/stack-part";
import { type Change, resourcesOf } from "../../cli/deploy/summary/changes";
import { tasksOf } from "../../cli/deploy/summary/tasks";
import {
  allResourcesOf,
  allLocalProvisionersOf,
  metadataOf,
  provisionersIn,
  provisionerInput,
  type Template,
} from "../../client/stacks/template";
import { declare } from "../compose/application";

const YAML = `services:
  web: {build: web, volumes: ["./site:/site", "shared:/shared"]}
  worker: {image: worker, volumes: ["shared:/shared"]}
  other: {build: other}
volumes: {shared: {}}`;

const FILES = {
  "web/Dockerfile": "FROM scratch\nCMD web\n",
  "other/Dockerfile": "FROM scratch\nCMD other\n",
  "site/index.php": "hello",
};

const { stack } = declare(YAML, FILES);
const current = stack.toTerraform() as Template;

function entriesOf(template: Template, key: keyof ResourceMetadata): object {
  const entries = [...metadataOf(template)].map(([address, metadata]) => [address, metadata[key]]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

describe("the metadata of resources", () => {
  it("has what the provisioners use", () => {
    const values = (key: keyof ResourceMetadata) => Object.values(entriesOf(current, key));
    const inputs = allLocalProvisionersOf(current).map(({ input }) => input);
    const [folder] = values("uploadFolder");

    expect(values("uploadFolder")).toHaveLength(1);
    expect(inputs).toContainEqual(expect.objectContaining({ verb: "upload", folders: [folder] }));
    expect(values("image")).toEqual(
      ["blog-web", "blog-other"].map((name) => ({
        build: expect.objectContaining({ name }),
        tasks: [name],
      })),
    );
    for (const { build } of values("image"))
      expect(inputs).toContainEqual(expect.objectContaining({ build }));
    expect(values("amendments").flat()).toContainEqual({
      task: "blog-web",
      related: expect.arrayContaining(["blog-worker"]),
      line: expect.stringMatching(/^blog-web \{.*\}\n$/),
    });
    expect(values("declaresAliases")).toEqual([true]);
  });

  it("does not depend on the text of provisioners", () => {
    const text = JSON.stringify(current, (key, value: unknown) => (key === "provisioner" ? [] : value));

    expect(metadataOf(JSON.parse(text) as Template)).toEqual(metadataOf(current));
  });

  it("limits a deploy of one service to its image and its sharers", () => {
    const changes = resourcesOf(current).map((one): Change => ({ ...one, action: "create" }));
    const tasks = tasksOf(changes);
    const web = tasks.services.filter(({ name }) => name === "blog-web");
    const leaving = changes
      .filter(({ address }) => address.includes("Teardown_Services"))
      .map((teardown) => ({ name: "gone", teardown, isJob: false }));

    const { template, needed } = stackPart(current, changes, tasks, web, true, leaving);

    const blocks = allResourcesOf(template).map(({ args }) => args);
    const amendments = blocks
      .flatMap((block) => provisionersIn(block, "file"))
      .find(({ destination }) => String(destination).endsWith("/amendments"));
    expect([...needed].filter((one) => one.includes("_Images_"))).toEqual([expect.stringContaining("web")]);
    expect(blocks.flatMap((block) => provisionerInput(block, "try-builds")?.builds ?? [])).toMatchObject([
      { name: "blog-web" },
    ]);
    expect(String(amendments?.content).match(/^\S+/gm)).toEqual(["blog-web", "blog-worker"]);
  });
});
