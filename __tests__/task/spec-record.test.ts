import { TerraformVariable } from "cdktf";

import { HealthCheck } from "../../lib";
import type { TaskSettings } from "../../lib/task/properties/task-rules";
import { markedSpec, specTriggers } from "../../lib/task/definition/spec-record";
import { renderServiceSpec } from "../../lib/task/definition/render-spec";
import { specIn, UNKNOWN } from "../../cli/deploy/summary/changes";
import { testStack } from "../support/stacks";
import { testTask } from "../support/task-spec";

type Props = Partial<TaskSettings>;

const specOf = (props: Props) => renderServiceSpec(testTask(props));
const triggersOf = (props: Props) => specTriggers(specOf(props), "cluster");
const variable = () => new TerraformVariable(testStack(), "a", {}).stringValue;

test("the state has the image, the replicas and the names of variables as they are", () => {
  const props = { image: "nginx:1.28", replicas: 3 };

  expect(JSON.parse(triggersOf({ ...props, environment: { LOG: "debug" } }).spec ?? "")).toMatchObject({
    ...props,
    environment: { LOG: "(hidden)" },
  });
});

test("no text can be guessed without all others", () => {
  const recordOf = (A: string, B: string) => JSON.parse(triggersOf({ environment: { A, B } }).spec ?? "");
  const records = [recordOf("a", "b"), recordOf("a", "c"), recordOf("c", "b"), recordOf("b", "a")];

  expect(new Set(records.map(({ textsHash }) => textsHash)).size).toBe(4);
  for (const record of records)
    expect(record).toEqual({ ...records[0], textsHash: expect.stringMatching(/^[0-9a-f]{6}$/) });
});

test("the texts of routes are no part of the version", () => {
  const [one, other] = ["/a", "/b"].map((path) =>
    JSON.parse(triggersOf({ routes: [{ port: 80, path }] }).spec ?? ""),
  );

  expect({ ...one, routing: undefined }).toEqual({ ...other, routing: undefined });
});

test.each<[string, (text: string) => Props]>([
  ["a variable", (text) => ({ environment: { DB_PASSWORD: text } })],
  ["a variable with any name", (text) => ({ environment: { DB: text } })],
  ["the path of a route", (text) => ({ routes: [{ port: 80, path: `/${text}` }] })],
  ["a redirect", (text) => ({ routes: [{ redirectTo: `https://example.com/${text}` }] })],
  ["a URL", (text) => ({ environment: { DB: `db://me:${text}@db` } })],
  ["a label", (text) => ({ labels: { token: text } })],
  ["an argument", (text) => ({ args: ["--requirepass", text] })],
  ["a command with a Terraform value", (text) => ({ command: ["db", "-p", text, variable()] })],
  ["a shell command", (text) => ({ shellCommand: `login ${text}` })],
  ["a version", (text) => ({ secretsVersion: text })],
  ["a check", (text) => ({ healthCheck: HealthCheck.exec(["ping", "-a", text]) })],
  ["the path of a check", (text) => ({ healthCheck: HealthCheck.http(80, `/?key=${text}`) })],
  ["a header", (text) => ({ routes: [{ port: 80, requestHeaders: { Authorization: text } }] })],
])("the state has only a hash of %s", (_, props) => {
  const [one, other] = ["sesame", "simsim"].map((text) => triggersOf(props(text)).spec);

  expect(one).not.toContain("sesame");
  expect(one).not.toBe(other);
  expect(one).toBe(triggersOf(props("sesame")).spec);
});

test("a plan reads each Terraform value back from its own trigger", () => {
  const value = variable();
  const spec = specOf({ args: ["a", value], labels: { é: value, è: value, [value]: "u\u0308 ${x}" } });
  const { json, values } = markedSpec(spec);
  const known = Object.fromEntries(Object.keys(values).map((trigger, at) => [trigger, `"${at}"`]));

  expect(Object.keys(triggersOf({ args: ["a", value] }))).toEqual(["spec", "spec.args.1"]);
  expect(json).toMatch(/^[ -~]*$/);
  expect(specIn(json, known)).toMatchObject({
    args: ["a", '"0"'],
    labels: { '"1"': "u\u0308 ${x}", è: '"2"', é: '"3"' },
  });
  expect(specIn(json, {})?.args).toEqual(["a", UNKNOWN]);
});

test("the state has only a hash of the text around a Terraform value, and a plan joins them again", () => {
  const value = variable();
  const props = (password: string): Props => ({
    environment: { URL: `db://app:${password}@${value}/${value}` },
    args: [`"${password}${value}`],
  });
  const { json, values } = markedSpec(specOf(props("sesame")));
  const known = Object.fromEntries(Object.keys(values).map((trigger) => [trigger, '"x"']));

  expect(JSON.stringify(triggersOf(props("sesame")))).not.toContain("sesame");
  expect(triggersOf(props("sesame")).spec).not.toBe(triggersOf(props("simsim")).spec);
  expect(specIn(json, known)).toMatchObject({
    environment: { URL: 'db://app:sesame@"x"/"x"' },
    args: ['"sesame"x"'],
  });
});

test("the order of variables and labels changes nothing", () => {
  const [one, other] = [
    { A: "1", B: "2" },
    { B: "2", A: "1" },
  ].map((texts) => triggersOf({ environment: texts, labels: texts }));

  expect(one).toEqual(other);
});
