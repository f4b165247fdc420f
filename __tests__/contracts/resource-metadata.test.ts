import { Testing } from "cdktf";
import { DefaultsVersion } from "../../lib";
import type { ResourceMetadata } from "../../lib/contracts/resource-metadata";
import { stackPart } from "../../tools/deploy/part/stack-part";
import type { Change } from "../../tools/deploy/summary/changes";
import { tasksOf } from "../../tools/deploy/summary/tasks";
import { resourcesOf } from "../../tools/deploy/unfinished-moves";
import { metadataOf } from "../../tools/stacks/resource-metadata";
import { allResourcesOf, environmentsIn, provisionersIn, type Template } from "../../tools/stacks/template";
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

const { stack } = declare(YAML, FILES, { defaultsVersion: DefaultsVersion.V11 });
/** `Testing.synth` removes the comments, so this has no metadata, like the stack of an earlier release. */
const earlier = JSON.parse(Testing.synth(stack)) as Template;
const current = stack.toTerraform() as Template;

function entriesOf(template: Template, key: keyof ResourceMetadata): object {
  const entries = [...metadataOf(template)].map(([address, metadata]) => [address, metadata[key]]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

describe("the metadata of resources", () => {
  it.each(["uploadFolder", "image", "amendments", "declaresAliases"] as const)(
    "has the %s that the provisioners use",
    (key) => {
      expect(Object.values(entriesOf(current, key)).flat()).not.toEqual([]);
      expect(entriesOf(current, key)).toEqual(entriesOf(earlier, key));
    },
  );

  it("does not depend on the text of provisioners", () => {
    const text = JSON.stringify(current, (key, value: unknown) => (key === "provisioner" ? [] : value));

    expect(metadataOf(JSON.parse(text) as Template)).toEqual(metadataOf(current));
  });

  it.each([
    ["this release", current],
    ["an earlier release", earlier],
  ])("limits a deploy of one service to its image and its sharers, in a stack of %s", (_, whole) => {
    const changes = resourcesOf(whole).map((one): Change => ({ ...one, action: "create" }));
    const tasks = tasksOf(changes, [], new Map());
    const web = tasks.services.filter(({ name }) => name === "blog-web");
    const leaving = changes
      .filter(({ address }) => address.includes("Teardown_Services"))
      .map((teardown) => ({ name: "gone", teardown, isJob: false }));

    const { template, needed } = stackPart(whole, changes, tasks, web, true, leaving);

    const blocks = allResourcesOf(template).map(({ args }) => args);
    const amendments = blocks
      .flatMap((block) => provisionersIn(block, "file"))
      .find(({ destination }) => String(destination).endsWith("/amendments"));
    expect([...needed].filter((one) => one.includes("_Images_"))).toEqual([expect.stringContaining("web")]);
    expect(blocks.flatMap(environmentsIn).flatMap(({ IMAGES }) => IMAGES ?? [])).toEqual([
      expect.stringMatching(/^blog-web:\S+$/),
    ]);
    expect(String(amendments?.content).match(/^\S+/gm)).toEqual(["blog-web", "blog-worker"]);
  });
});
