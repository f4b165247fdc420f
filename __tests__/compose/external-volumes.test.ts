import type { FilledMount, FillRequest } from "../../lib/contracts/fill-request";
import { fillDefinition, volumeRefusal } from "../../machines/launcher/services/volume-mounts";
import type { TaskId } from "../../machines/runtime/model/ids";
import { type ComposeApplicationProps, ComposeMount } from "../../lib";
import { taskInfo } from "../support/task-info";
import { declare } from "./application";

/** The definition of the service `db`, which shares the volume `rows` with another one. */
function definition(external: string, props: Partial<ComposeApplicationProps> = {}) {
  const service = '{ image: app:1, volumes: ["rows:/data"] }';
  const yaml = `services: { db: ${service}, other: ${service} }\nvolumes: { rows: { external: ${external} } }`;
  return taskInfo(declare(yaml, {}, props).spec("db"), "db-1");
}

function filled(info: ReturnType<typeof definition>): FilledMount | undefined {
  const words = fillDefinition({ id: "db-1-1", replica: "db-1" } as TaskId, info).command?.arguments;
  return (JSON.parse(words?.at(-1) ?? "") as FillRequest).mounts.at(-1);
}
const ROWS = { path: "/data", subPath: "volumes/rows", fill: "own" };

describe("an external volume", () => {
  it.each(["true", '"true"', "{ name: old }"])("must exist on the agent with external: %s", (external) => {
    expect(filled(definition(external))).toEqual({ ...ROWS, mustExist: true });
  });

  it.each(["false", '"false"'])("is an ordinary one with external: %s", (external) => {
    expect(filled(definition(external))).toEqual(ROWS);
  });

  it("may start empty for all services if one has consent", () => {
    const services = { other: { mounts: { "/data": ComposeMount.VOLUME } } };

    expect(filled(definition("true", { services }))).toEqual(ROWS);
  });

  it("fails the deploy with the command that copies its data", () => {
    expect(volumeRefusal(definition("true"), "Command exited with status 33")).toContain(
      "npx cdktf-mesos cp --archive --volume FOLDER blog-data:/volumes/rows",
    );
  });
});

describe("a folder of the host", () => {
  const mounting = (source: string, props: Partial<ComposeApplicationProps> = {}) =>
    taskInfo(
      declare(`services: { db: { image: app:1, volumes: ["${source}:/data"] } }`, {}, props).spec("db"),
      "db-1",
    );

  it.each([
    ["/srv/pgdata", "'sudo tar -cC / ./srv/pgdata/.'", "blog-data:/host"],
    ["~/pgdata", "'sudo tar -cC ~ ./pgdata/.'", "blog-data:/host/~"],
  ])("like %s must be copied if the agent has files there", (source, pack, target) => {
    const info = mounting(source);

    expect(filled(info)?.replaces).toBe(source);
    expect(volumeRefusal(info, "Command exited with status 33")).toContain(
      `npx cdktf-mesos ssh AGENT ${pack} | npx cdktf-mesos cp --archive --volume - ${target}`,
    );
  });

  it("may start empty with consent, as a folder of the application may", () => {
    const services = { db: { mounts: { "/data": ComposeMount.VOLUME } } };

    expect(
      [mounting("/srv/pgdata", { services }), mounting("./host/x")].map((one) => filled(one)?.replaces),
    ).toEqual([undefined, undefined]);
  });
});
