import { readService } from "../../../machines/launcher/model/declared";
import { writeApplication } from "../../../machines/launcher/updates/records";
import { FIRST, Master, SECOND, SILENT, uploaded, withReplicas } from "./master";

let master: Master;
beforeEach(() => (master = new Master()));

const create = (generation: string, version = "1") =>
  master.command(
    "install-service",
    ["web", "-", generation, "--application=shop", "--no-start"],
    withReplicas(uploaded(version)),
  );

describe("install-service --no-start", () => {
  it("installs a stopped service, which the next deploy starts", async () => {
    expect(await create(FIRST)).toEqual(SILENT);
    expect(readService(master, "web")).toMatchObject({ isStopped: true, wanted: [{ replica: "web-1" }] });

    await master.deploy(SECOND, uploaded());

    expect(master.names().sort()).toEqual([`web-1-${FIRST}.json`, "web-1.wanted"]);
  });

  it("refuses a service that was started after the plan", async () => {
    await master.deploy(FIRST, uploaded());
    const before = readService(master, "web");

    expect(await create(SECOND, "2")).toMatchObject({ code: 1 });
    expect(readService(master, "web")).toEqual(before);
  });

  it("installs the fix for a stopped service after a deploy that has failed", async () => {
    await master.deploy(FIRST, uploaded());
    master.put("web.paused", "");
    writeApplication(master, "shop", { deploy: "1", versions: {}, removed: [], jobs: [], failed: "web" });

    expect(await create(SECOND, "2")).toMatchObject({ code: 0 });
  });

  it("leaves no version for a rollback, because it has never served", async () => {
    await create(FIRST);
    await master.deploy(SECOND, uploaded("2"));

    expect(master.names()).not.toContain("web.previous");
  });

  it("leaves the routes to the start", async () => {
    await create(FIRST);
    master.put("web.unstarted", "web {}");

    await master.request("start", { name: "web" });

    expect([master.read("web.routes"), master.read("web.unstarted")]).toEqual(["web {}\n", ""]);
  });

  it("leaves no file after a removal", async () => {
    master.serveSharedFile();
    await create(FIRST);
    await master.command("stop-service", ["web"]);

    expect(master.names()).toEqual([]);
  });
});
