import { uploadLocation } from "../../../../cli/commands/upload";
import { summarize, summaryLines } from "../../../../cli/deploy/summary";
import type { QueriedUpload } from "../../../../cli/deploy/summary/uploads";

const ADDRESS = "null_resource.Upload";

describe("the plan of an upload", () => {
  it.each<[string, QueriedUpload["answer"], RegExp]>([
    ["create", "new", /^s:\n +Files +upload +.\/app +3 files$/],
    ["create", "unanswered", /at most 3 files\n +Note +the agent with .\/app did not answer/],
    ["create", { changes: "1 new file", conflicts: [] }, /upload +.\/app +1 new file$/],
    ["no-op", { changes: "", conflicts: ["a"] }, /^s: no changes\n +Conflict +a$/],
    ["no-op", { changes: "1 new file", conflicts: [] }, /WARNING +.\/app is out of date on the cluster/],
  ])("describes the action %s with the agent's answer %j", (action, answer, expected) => {
    const plan = {
      resource_changes: [{ address: ADDRESS, type: "null_resource", change: { actions: [action] } }],
    };
    const asked = {
      address: ADDRESS,
      asset: "assets/a/1",
      manifest: { name: "./app", total: "3 files" },
      answer,
    };

    const summary = summarize({ name: "s", folder: "", template: {}, lines: [], plan }, new Map(), [asked]);

    expect(summaryLines("s", summary).join("\n")).toMatch(expected);
  });

  it("names paths as upload --overwrite takes them, unless two applications have one", () => {
    const upload = (folder: string) => ({
      name: "./app",
      source: `/${folder}/app`,
      root: "folders/app",
      folder,
    });
    const [blog, shop] = [upload("blog"), upload("shop")];

    expect(uploadLocation("./app/a b", [blog]).inVolume).toBe("folders/app/a b");
    expect(uploadLocation("/shop/app/", [blog, shop])).toEqual({ upload: shop, inVolume: "folders/app" });
    for (const path of ["./app/a", "/shop/apple"])
      expect(() => uploadLocation(path, [blog, shop])).toThrow(
        "--overwrite must be a path in exactly one of",
      );
  });
});
