import { resourcesOf } from "../../../cli/deploy/summary/changes";
import type { Found } from "../../../lib/contracts/image-manifest";
import type { ListedPin } from "../../../machines/protocol/pin-format";
import { MesosTask } from "../../../lib/workloads/mesos-task";
import { chooseVersion } from "../../../client/cluster/image-versions";
import { chooseImages } from "../../../client/cluster/tag-versions";
import { newDigests, taggedTasks } from "../../../cli/deploy/pull/new-digests";
import { manifestUrl } from "../../../cli/deploy/pull/registries";
import { tasksOf } from "../../../cli/deploy/summary/tasks";
import { importedCluster } from "../../support/stacks";
import { itemsOf, planOf, synthesized } from "./summary/plans";
import { TestMaster } from "./summary/test-master";

const TAG = "nginx:1";
const [OLD, NEW] = [`sha256:${"a".repeat(64)}`, `sha256:${"b".repeat(64)}`];
const LISTED: ListedPin = { name: "web", tag: TAG, isJob: false, generation: 1, running: [], versions: [] };
const WEB = synthesized(
  (stack) => new MesosTask(stack, "Web", { cluster: importedCluster(stack), taskName: "web", image: TAG }),
);

function pull(listed: Partial<ListedPin>, found: Found = { digest: NEW }) {
  const { services } = tasksOf(resourcesOf(WEB));
  return newDigests(taggedTasks(services, [{ ...LISTED, ...listed }]), new Map([[TAG, found]]));
}

it.each<[string, Partial<ListedPin>, (string | null)[]]>([
  ["the same digest", { digest: NEW, running: [NEW] }, []],
  ["the same digest, not pinned yet", { running: [NEW] }, []],
  ["another digest", { digest: OLD }, [OLD]],
  ["a replica with another digest", { digest: NEW, running: [NEW, OLD] }, [OLD]],
  ["an unknown digest", {}, [null]],
])("a pull decides whether to update a service with %s", (_, listed, from) => {
  const { pulls, replaced } = pull(listed);

  expect([pulls.map((one) => one.from), replaced.length]).toEqual([from, from.length]);
});

it("a pull fails if the registry gives no digest", () => {
  expect(() => pull({ digest: OLD }, { problem: "it needs a login" })).toThrow("web: it needs a login");
});

it("a plan shows both digests of a pull, and does not count an earlier pull as a change", async () => {
  const master = await TestMaster.with(WEB);
  await master.request("set-image", { name: "web", image: `${TAG}@${OLD}`, generation: 20260201000000 });
  const [listed = {}] = (await master.request("pins", {})).result;
  const plan = { ...planOf(WEB, WEB, { replace: /Web/ }), answers: await master.answers() };

  expect(itemsOf(plan, "services")).toEqual(["check web: installed again; running tasks continue"]);
  expect(itemsOf({ ...plan, ...pull(listed) }, "services")).toEqual([
    "restart web: digest from aaaaaaaaaaaa to bbbbbbbbbbbb; rolling",
  ]);
});

it.each([
  ["nginx", "https://registry-1.docker.io/v2/library/nginx/manifests/latest"],
  ["docker.io/org/app:1.2", "https://registry-1.docker.io/v2/org/app/manifests/1.2"],
  ["example.com:5000/app", "https://example.com:5000/v2/app/manifests/latest"],
  ["localhost:5000/a/b/c:1", "http://localhost:5000/v2/a/b/c/manifests/1"],
])("computes the URL of the manifest of %s", (image, url) => {
  expect(manifestUrl(image)).toBe(url);
});

describe("a rollback of a tag", () => {
  const pulled = { ...LISTED, digest: NEW, versions: [{ image: `${TAG}@${OLD}`, generation: "0" }] };
  const pins = [
    { ...pulled, name: "shop-web" },
    { ...pulled, name: "blog" },
    { ...LISTED, name: "db", digest: OLD },
  ];

  it.each([
    [undefined, ["shop-web", "blog"]],
    [TAG, ["shop-web", "blog"]],
    ["web", ["shop-web"]],
  ])("finds the services and versions for the name %s", (typed, users) => {
    const found = chooseImages([], pins, typed).map((one) => [
      one.users.map(({ name }) => name),
      chooseVersion(one).image,
      chooseVersion(one, NEW).image,
    ]);

    expect(found).toEqual([[users, `${TAG}@${OLD}`, `${TAG}@${NEW}`]]);
  });

  it("needs an earlier pull", () => {
    expect(() => chooseImages([], pins, "db")).toThrow("no deploy --pull has changed the image of db");
  });
});
