import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Testing } from "cdktf";
import { DefaultsVersion, MesosJob, MesosTask } from "../../lib";
import { testCluster, testStack } from "../support/stacks";
import { declare, inspect, web } from "./application";

const V10 = { defaultsVersion: DefaultsVersion.V10 };
const BY_NAME = readFileSync(join(__dirname, "cases/jobs-by-name/compose.yaml"), "utf8");

const said = (yaml: string, props = { defaultsVersion: DefaultsVersion.V9 }) =>
  JSON.stringify(inspect(yaml, {}, props));

describe("restart", () => {
  test.each([
    ["", true],
    ['restart: "no"', true],
    ["restart: on-failure:3", true],
    ["restart: always", undefined],
    ["restart: unless-stopped", undefined],
    ["restart: always\ndeploy: {restart_policy: {condition: on-failure}}", true],
    ["deploy: {restart_policy: {condition: none}}", true],
    ["deploy: {restart_policy: {delay: 5s}}", undefined],
  ])("%j decides whether a task may complete, since V10", (keys, mayComplete) => {
    expect(declare(web(keys), {}, V10).spec("web").mayComplete).toBe(mayComplete);
    expect(declare(web(keys)).spec("web").mayComplete).toBeUndefined();
  });

  it("does not treat a service as a job because of its name", () => {
    const { spec } = declare(BY_NAME, {}, V10);

    expect([spec("collectstatic").mayComplete, spec("migration-worker").mayComplete]).toEqual([true, true]);
  });

  it("warns that an open input keeps nothing running", () => {
    expect(said(web("stdin_open: true"), V10)).toContain("waits for input exits, and stays ended");
  });

  it("warns of both guesses before V10", () => {
    expect(declare(BY_NAME).spec("migration-worker")).toBeUndefined();
    expect(said(BY_NAME)).toMatch(/by its name, it is a job[^"]*V10/);
    expect(said(BY_NAME)).toMatch(/starts again if it exits with 0[^"]*V10/);
  });

  test.each([
    ['restart: "no"', true],
    ["deploy: {restart_policy: {condition: on-failure, max_attempts: 3}}", true],
    ["restart: on-failure", false],
    ["", false],
  ])("says that failures restart only where the file asks otherwise: %j", (keys, isSaid) => {
    expect(said(web(keys), V10).includes("to run it once, set the property job")).toBe(isSaid);
  });

  test.each(["{condition: sometimes}", "{condition: {toString: 1}}", "never"])(
    "refuses the policy %s only since V10",
    (policy) => {
      const yaml = web(`deploy: {restart_policy: ${policy}}`);

      expect(() => declare(yaml, {}, V10)).toThrow("its condition must be none, on-failure or any");
      expect(() => declare(yaml)).not.toThrow();
    },
  );
});

describe("restart in depends_on", () => {
  const chain = (db: string) => `services:
  proxy: {image: proxy, depends_on: {web: {condition: service_started, restart: true}}}
  web: {image: app, depends_on: {db: {condition: service_started, restart: true}, cache: {condition: service_started}}}
  db: {${db}}
  cache: {image: cache}`;

  /** The expressions for the followed versions: of `proxy`, and of `web`. */
  function versions(db: string): string[] {
    const text = Testing.synth(declare(chain(db), {}, V10).stack);
    return text.match(/"value_\d+": "\$\{sha256\(jsonencode.*/g) ?? [];
  }

  it("changes a definition with that of the followed service, and not with its replicas", () => {
    const [proxy, first] = versions("image: db:1");

    expect(proxy).toMatch(/null_resource\.Blog_web\w*\.triggers\.value_1/);
    expect(versions("image: db:2")[1]).not.toBe(first);
    expect(versions("image: db:1, scale: 2")).toEqual([proxy, first]);
  });

  it("only warns before V10", () => {
    expect(declare(chain("image: db"), {}, V10).spec("web").restartWith).toEqual(["blog-db"]);
    expect(declare(chain("image: db")).spec("web").restartWith).toBeUndefined();
    expect(said(chain("image: db"))).toMatch(/does not restart when db is updated[^"]*V10/);
  });

  it("needs a start order", () => {
    const stack = testStack();
    const props = { cluster: testCluster(stack), image: "app", restartWith: ["db"] };
    const error = `'restartWith' must name tasks or jobs that this one starts after, got "db"`;

    expect(() => new MesosTask(stack, "Web", { ...props, taskName: "web" })).toThrow(error);
    expect(() => new MesosJob(stack, "Job", { ...props, jobName: "job" })).toThrow(error);
  });
});
