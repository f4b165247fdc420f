import { Fn, Lazy, TerraformStack, TerraformVariable, Testing, Token } from "cdktf";

import { MesosTask, type MesosTaskProps, TaskSecret } from "../../lib";
import { checkedProps } from "../../lib/private/checked-props";
import { PROPERTY_NAMES } from "../../lib/private/property-names";
import { importedCluster, testStack } from "../support/stacks";

function task(stack: TerraformStack, props: Partial<MesosTaskProps>): MesosTask {
  return new MesosTask(stack, "Web", {
    cluster: importedCluster(stack),
    taskName: "web",
    image: "app:1",
    ...props,
  });
}

/** Every public property whose type matches. */
function propertiesOf(type: RegExp): (readonly [keyof typeof PROPERTY_NAMES, string])[] {
  return Object.entries(PROPERTY_NAMES).flatMap(([struct, all]) =>
    all
      .split(" ")
      .filter((one) => type.test(one))
      .map((one) => [struct as keyof typeof PROPERTY_NAMES, one.replace(/:.*/, "")] as const),
  );
}

const variable = (stack: TerraformStack) => new TerraformVariable(stack, "given", {});

describe("a token that the synth would have to read", () => {
  it.each<[string, RegExp, (given: TerraformVariable) => unknown]>([
    ["a map", /\{\}$/, ({ value }) => Token.asStringMap(value)],
    ["a map that is spread", /\{\}$/, ({ value }) => ({ A: "1", ...Token.asStringMap(value) })],
    ["a lazy map", /\{\}$/, () => Lazy.anyValue({ produce: () => ({}) })],
    ["a boolean", /:boolean$/, ({ booleanValue }) => booleanValue],
    ["a list of anything but texts", /\w\[\]$/, ({ value }) => value],
    ["a list in place of a text", /^\w+$/, ({ listValue }) => listValue],
  ])("is refused in every property: %s", (_, type, token) => {
    const stack = testStack();
    const value = token(variable(stack));
    const properties = propertiesOf(type);

    expect(properties.length).toBeGreaterThan(20);
    for (const [struct, name] of properties)
      expect(() => checkedProps(stack, struct, { [name]: value })).toThrow(
        new RegExp(`^test: '${name}' must .*, got a token; \\w`),
      );
  });

  it.each(["environment", "labels"])("is refused by a task, with a way to use its values: %s", (name) => {
    const stack = testStack();

    expect(() => task(stack, { [name]: Token.asStringMap(variable(stack).value) })).toThrow(
      new RegExp(`^test/Web: '${name}' must be an object known at synth, got a token; .*Fn.lookup`),
    );
  });
});

describe("an entry of a map without a value", () => {
  it.each([undefined, null])("is refused by its name in every property: %s", (value) => {
    const stack = testStack();

    for (const [struct, name] of propertiesOf(/(?<!IVolume|SockShopServiceOptions)\{\}$/))
      expect(() => checkedProps(stack, struct, { [name]: { A: value } })).toThrow(
        `test: '${name}["A"]' must have a value, got ${value}`,
      );
  });

  it("leaves a service of the shop as it is", () => {
    const props = { services: { carts: undefined }, volumes: { "carts-db": undefined } };

    expect(checkedProps(testStack(), "SockShopProps", props)).toEqual(props);
  });
});

describe("the result of a Lazy", () => {
  const lazy = (produce: () => string) => Lazy.stringValue({ produce });

  it("is refused as a secret if it is a literal, or of another stack", () => {
    const [one, two] = [testStack(), testStack()];
    const foreign = variable(new TerraformStack(two.node.root, "other")).stringValue;
    task(one, { secrets: { A: TaskSecret.fromTerraform(lazy(() => "sesame")) } });
    task(two, { secrets: { A: TaskSecret.fromTerraform(lazy(() => Fn.upper(foreign))) } });

    expect(() => Testing.synth(one, true)).toThrow("[test/Web] 'secrets.A' must be a Terraform value");
    expect(() => Testing.synth(two, true)).toThrow(`[test/Web] 'secrets.A' must come from the stack "test"`);
  });

  it("is refused by the last check if it has a placeholder", () => {
    const stack = testStack();
    const map = Token.asStringMap(variable(stack).value);
    task(stack, { environment: { A: lazy(() => JSON.stringify(map)) } });

    expect(() => Testing.synth(stack)).toThrow(
      /^test\/Web\/Resource: ".+" in the configuration .*got the token of a map/,
    );
  });
});
