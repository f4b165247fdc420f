import * as fs from "node:fs";
import { join } from "node:path";
import { App } from "cdktf";
import { ComposeMount } from "../../lib";
import { HiddenValues } from "../../lib/compose/reading/hidden-values";
import { declare, inspect, web } from "./application";

it.each([
  ["#p@ss-W0rd!", 'got "app:#p@ss-W0rd!"', 'got "app:${A}"'],
  ["one\ncanary", 'got "one\\ncanary"', 'got "${A}"'],
  ["canary", "a task cannot get CANARY; remove it", "a task cannot get ${A}; remove it"],
  ["canary:other", "must give canary an address", "must give ${A} an address"],
  ["canary0123456789", 'they begin with "canary01"', 'they begin with "${A}"'],
  ["./canary", 'there is no file "/app/canary"', 'there is no file "/app/${A}"'],
  ["./data", "./data is data, so it is kept", "${A} is data, so it is kept"],
  ["mail.example.com", "to send mail, add its port", undefined],
  ["1", "must be at least 1, got 0", undefined],
  ["db", "it waits for db", "it waits for ${A}"],
  ["q7", "a task cannot get Q7; remove it", "a task cannot get ${A}; remove it"],
  ["q:z", "must give q an address", "must give ${A} an address"],
  ["7", "must be at least 8, got 7", "must be at least 8, got ${A}"],
  ["a b", 'must be a user, got "a b/x"', 'must be a user, got "${A}/x"'],
  ["./a", 'there is a file "/app/a"', 'there is a file "/app/${A}"'],
  ["1000", 'must be a user like "app", "1000" or "app:web"', undefined],
])("with the value %j, %j is shown as %j", (value, message, expected) => {
  const [hidden, path] = [new HiddenValues(), ["services", "web", "user"]];
  hidden.add(path, ["A"], value);

  expect(hidden.hide(message, path)).toBe(expected ?? message);
});

it.each([
  ["x${A}y", "canary\ncanary", '"${A}\\n${A}"'],
  ["x${A}y", "canary\u0001canary", '"${A}\\u0001${A}"'],
  ["x\t${A}", "top-canary", '"x\\t${A}"'],
  ["${A}${B}", "canary\n", '"${A}${B}"'],
  ["${A}\necho", "canary", '"${A}\\necho"'],
  ["x\n${A}", "nothing.example.com", '"x\\n${A}"'],
])("%j with the value %j is shown as %s, although an escape joins a word", (template, value, expected) => {
  const [hidden, path] = [new HiddenValues(), ["services", "web", "user"]];
  const text = template.replace("${A}", value).replace("${B}", "secret");
  const values = Object.entries({ A: value, B: "secret" }).filter(([name]) => template.includes(name));
  hidden.allow(template);
  hidden.addCompleted(path, new Map(values), text);

  expect(hidden.hide(`nothing is at ${JSON.stringify(text)}`, path)).toBe(`nothing is at ${expected}`);
});

it("a value is hidden although the match before it has ended inside it", () => {
  const [hidden, path] = [new HiddenValues(), ["services", "web", "user"]];
  hidden.add(path, ["A"], "first-season");
  hidden.add(path, ["B"], "secret");

  expect(hidden.hide('got "first-secret"', path)).toBe('got "${A}${B}"');
});

it("a short value is hidden in a message about another key, and although the file has the same word", () => {
  const hidden = new HiddenValues();
  hidden.allow("web");
  hidden.add(["services", "web", "image"], ["A"], "q");
  hidden.add(["services", "web", "user"], ["B"], "web");
  hidden.add(["include"], ["C"], "73");

  expect(hidden.hide('there is no "/app/q/x" in q/x')).toBe('there is no "/app/${A}/x" in ${A}/x');
  expect(hidden.hide("/app/73")).toBe("/app/${C}");
  expect(hidden.hide('web: got "web"', ["services", "web", "user"])).toBe('web: got "${B}"');
});

it("values that are only passed on change no message about another key", () => {
  const yaml = web("env_file: .env\nprivileged: true\ncap_add: [NET_ADMIN]\nvolumes: [postgres:/data]");

  expect(inspect(yaml, { ".env": "A=admin\nB=postgres\nC=remove it" }).findings).toEqual(
    inspect(yaml, { ".env": "" }).findings,
  );
});

it.each(["ab$canary", '"ab${canary}"', "ab${canary", "ab${canary:?canary}", "ab${canary!}"])(
  "for the password %s, a message names file, line and key, and advises single quotes",
  (value) => {
    for (const file of [".env", "more.env"]) {
      const found = inspect(web(`env_file: ${file}`), { [file]: `A=a\nDB_PASSWORD=${value}` });

      expect([...found.findings.warning, ...found.findings.refused][0]).toMatch(
        new RegExp(`^${file}:2: .*DB_PASSWORD.*single quotes`),
      );
      expect(JSON.stringify(found)).not.toContain("canary");
    }
  },
);

it("the manifest has the warnings of tasks without values", () => {
  const files = {
    ".env": "FOLDER=canary",
    "canary/Dockerfile": "FROM scratch",
    "canary/run": "#!/bin/sh\r\n",
  };
  const app = App.of(declare("services: { web: { build: $FOLDER } }", files).stack);

  app.synth();

  const manifest = fs.readFileSync(join(app.outdir, "manifest.json"), "utf8");
  expect(manifest).toContain("${FOLDER}/run");
  expect(manifest).not.toContain("canary");
});

it("a wrong property lists the paths of the file without values", () => {
  const services = { web: { mounts: { "/other": ComposeMount.NONE } } };

  expect(() => declare(web("volumes: [/$A]"), { ".env": "A=canary" }, { services })).toThrow(
    "there are /${A}",
  );
});

it("the text that the Compose file has around a variable stays", () => {
  const { refused } = inspect(web("env_file: [$A/web, $A/storage/web]"), { ".env": "A=/canary" }).findings;

  expect(refused).toEqual(
    ['"${A}/web"', '"${A}/storage/web"'].map((path) => expect.stringContaining(path) as string),
  );
});
