import type { ReplicaStatus } from "../../../../client/cluster/replicas";
import { composeVolumes, endsOf, stoppedView, volumeView } from "../../../../cli/commands/cp/places";

function replica(volumes: ReplicaStatus["volumes"]): ReplicaStatus {
  return {
    task: "web-2-20260101000000",
    service: "web",
    image: null,
    unit: "inactive",
    restarts: 0,
    state: "",
    mesos: [],
    volumes,
  };
}

describe("the arguments of cp", () => {
  it("takes a colon after a slash for a part of a name", () => {
    expect(endsOf("./a:b", "web:/c:d")).toEqual({
      isUpload: true,
      local: "./a:b",
      name: "web",
      path: "/c:d",
    });
    expect(endsOf("web:a", "-")).toEqual({ isUpload: false, local: "-", name: "web", path: "a" });
  });

  it.each([
    ["a", "b", "must be SERVICE:PATH"],
    ["web:a", "db:b", "must be local"],
    ["", "web:/", "must not be empty"],
  ])("refuses %j and %j", (source, target, message) => {
    expect(() => endsOf(source, target)).toThrow(message);
  });

  it("finds the volume of a Compose file, unless two applications have it", () => {
    const [blog, shop] = ["blog", "shop"].map((name) =>
      replica([{ name, path: "/m", subPath: "volumes/media/a" }]),
    ) as [ReplicaStatus, ReplicaStatus];
    expect(volumeView("media", [], [blog, blog])).toMatchObject({
      volume: "blog",
      mount: { subPath: "volumes/media" },
    });
    expect(() => volumeView("media", [], [blog, shop])).toThrow("blog:/volumes/media or shop:/volumes/media");
    expect(composeVolumes([blog, shop])).toEqual(["media"]);
  });

  it("finds a stopped replica's path in its innermost volume, or else in those of its image", () => {
    const mounts = [
      { name: "outer", path: "/a" },
      { name: "inner", path: "/a/b" },
    ];
    expect(["a/b", "/a/bc"].map((path) => stoppedView(replica(mounts), path).volume)).toEqual([
      "inner",
      "outer",
    ]);
    expect(() => stoppedView(replica(mounts), "/tmp")).toThrow("web-2 does not run");
    const store = { name: "data", path: "/.image-volumes", subPath: "web" };
    expect(stoppedView(replica([store]), "/x")).toMatchObject({
      isOfImage: true,
      mount: { subPath: "web@2" },
    });
  });
});
