import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Testing } from "cdktf";
import { MesosJob, MesosTask } from "../../lib";
import { testCluster, testStack } from "../support/stacks";
import { declare, inspect, web } from "./application";

const BY_NAME = readFileSync(join(__dirname, "cases/jobs-by-name/compose.yaml"), "utf8");

const said = (yaml: string) => JSON.stringify(inspect(yaml));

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
  ])("%j decides whether a task may complete", (keys, mayComplete) => {
    expect(declare(web(keys)).spec("web").mayComplete).toBe(mayComplete);
  });

  it("does not treat a service as a job because of its name", () => {
    const { spec } = declare(BY_NAME);

    expect([spec("collectstatic").mayComplete, spec("migration-worker").mayComplete]).toEqual([true, true]);
  });

  it("warns that an open input keeps nothing running", () => {
    expect(said(web("stdin_open: true"))).toContain("waits for input exits, and stays ended");
  });

  test.each(["{condition: sometimes}", "{condition: {toString: 1}}", "never"])(
    "refuses the policy %s",
    (policy) => {
      const yaml = web(`deploy: {restart_policy: ${policy}}`);

      expect(() => declare(yaml)).toThrow("its condition must be none, on-failure or any");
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
    const text = Testing.synth(declare(chain(db)).stack);
    return text.match(/"spec\.follows\.[\w-]+": "\$\{sha256\(jsonencode.*/g) ?? [];
  }

  it("changes a definition with that of the followed service, and not with its replicas", () => {
    const [proxy, first] = versions("image: db:1");

    expect(proxy).toMatch(/null_resource\.Blog_web\w*\.triggers\[\\"spec\.follows\.blog-db/);
    expect(versions("image: db:2")[1]).not.toBe(first);
    expect(versions("image: db:1, scale: 2")).toEqual([proxy, first]);
  });

  it("names the followed services", () => {
    expect(declare(chain("image: db")).spec("web").restartWith).toEqual(["blog-db"]);
  });

  it("needs a start order", () => {
    const stack = testStack();
    const props = { cluster: testCluster(stack), image: "app", restartWith: ["db"] };
    const error = `'restartWith' must name tasks or jobs that this one starts after, got "db"`;

    expect(() => new MesosTask(stack, "Web", { ...props, taskName: "web" })).toThrow(error);
    expect(() => new MesosJob(stack, "Job", { ...props, jobName: "job" })).toThrow(error);
  });
});
