import * as fc from "fast-check";

import { Lazy, TerraformOutput, type TerraformStack, TerraformVariable, Testing } from "cdktf";

import { definitionText } from "../../lib/task/definition/task-definition";
import { anyText } from "../support/any-text";
import { testStack } from "../support/stacks";
import { taskInfo } from "../support/task-info";
import { testTask } from "../support/task-spec";
import { configurationOf } from "../support/template";
import { readTemplate } from "../support/terraform-template";

function variable(stack: TerraformStack, name: string): string {
  return new TerraformVariable(stack, name, { type: "string" }).stringValue;
}

function synthesized(stack: TerraformStack, text: string): string {
  new TerraformOutput(stack, "text", { value: text });
  return configurationOf(stack).output.text.value;
}

const name = fc.stringMatching(/^[A-Za-z_][A-Za-z0-9_]{0,8}$/).filter((text) => text !== "__proto__");

const TASK = testTask();

const taskInfos = fc
  .record(
    {
      environment: fc.dictionary(name, anyText),
      shellCommand: anyText,
      command: fc.array(anyText, { minLength: 1 }),
      args: fc.array(anyText),
    },
    { requiredKeys: ["environment"] },
  )
  .map((spec) => taskInfo({ ...TASK, ...spec }, "web"));

describe("definitionText", () => {
  it("is JSON without the members that are not set", () => {
    expect(definitionText({ a: 1.5, b: [true, null, "x"], c: undefined, d: {}, e: [] })).toBe(
      '{"a":1.5,"b":[true,null,"x"],"d":{},"e":[]}',
    );
  });

  test.each([
    ["${HOME} %{if}", '"\\u0024{HOME} \\u0025{if}"'],
    ["#{TfToken[TOKEN.1]} &{TfToken[TOKEN.1]}", '"\\u0023{TfToken[TOKEN.1]} \\u0026{TfToken[TOKEN.1]}"'],
    ["$ % # & {} 1e5 -1.5e+300", '"$ % # & {} 1e5 -1.5e+300"'],
    ['"quoted" \\n\n', '"\\"quoted\\" \\\\n\\n"'],
    ["e\u0301 ü 🧦", '"e\\u0301 \\u00fc \\ud83e\\udde6"'],
    ["\u0000\u001f\u007f\u2028", '"\\u0000\\u001f\\u007f\\u2028"'],
    ["\ud83e", '"\\ud83e"'],
  ])("writes %j in ASCII, without template sequences", (text, expected) => {
    expect(definitionText(text)).toBe(expected);
  });

  it("writes every value of a task to the file unchanged", async () => {
    await fc.assert(
      fc.property(taskInfos, (info) => {
        const text = definitionText(info);

        expect(text).toMatch(/^[ -~]*$/);
        expect(JSON.parse(readTemplate(text))).toEqual(JSON.parse(JSON.stringify(info)));
      }),
      { seed: 1, numRuns: 500 },
    );
  });

  it("passes through cdktf unchanged too", async () => {
    const infos = await fc.sample(taskInfos, { numRuns: 100, seed: 20261123 });
    const stack = testStack();
    new TerraformOutput(stack, "texts", { value: infos.map((info) => definitionText(info)) });

    const written: string[] = configurationOf(stack).output.texts.value;

    expect(written.map((text) => JSON.parse(readTemplate(text)))).toEqual(
      infos.map((info) => JSON.parse(JSON.stringify(info))),
    );
  });

  it("lets Terraform quote its own values", () => {
    const stack = testStack();
    const text = definitionText({ alone: variable(stack, "password"), plain: "$${x}" });

    expect(synthesized(stack, text)).toBe('{"alone":${jsonencode(var.password)},"plain":"$\\u0024{x}"}');
  });

  it("lets Terraform quote a value with plain text around it", () => {
    const stack = testStack();
    const text = definitionText([`http://${variable(stack, "host")}:${variable(stack, "port")}/é`]);

    expect(synthesized(stack, text)).toBe('[${jsonencode("http://${var.host}:${var.port}/é")}]');
  });

  it("keeps a Terraform value apart from text that looks like an open template before it", () => {
    const stack = testStack();
    const text = definitionText(["${", variable(stack, "a"), "}", variable(stack, "b")]);

    expect(synthesized(stack, text)).toBe('["\\u0024{",${jsonencode(var.a)},"}",${jsonencode(var.b)}]');
  });

  it("makes a text of a number that only Terraform knows", () => {
    const stack = testStack();
    const port = new TerraformVariable(stack, "port", { type: "number" }).numberValue;
    new TerraformOutput(stack, "text", { value: definitionText([`${port}`, `:${port}`]) });

    expect(JSON.parse(Testing.synth(stack)).output.text.value).toBe(
      '[${jsonencode(tostring(var.port))},${jsonencode(":${var.port}")}]',
    );
  });

  it("keeps the types of lists and of single tokens where it is asked to", () => {
    const stack = testStack();
    const any = variable(stack, "any");
    const list = Lazy.listValue({ produce: () => ['"', any] });
    new TerraformOutput(stack, "text", { value: definitionText([list, any], { preservesTypes: true }) });

    expect(JSON.parse(Testing.synth(stack)).output.text.value).toBe(
      '[${jsonencode(["\\"", var.any])},${jsonencode(var.any)}]',
    );
  });
});
