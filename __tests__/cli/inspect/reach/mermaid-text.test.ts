import { mermaidText } from "../../../../cli/inspect/reach/mermaid";

describe("mermaidText", () => {
  it.each([
    ["sock-shop-agents", "sock-shop-agents"],
    ["Größe 日本語, 10.0.0.0/16", "Größe 日本語, 10.0.0.0/16"],
    ['a "b" [c] | <d>', "a #34;b#34; #91;c#93; #124; #60;d#62;"],
    ["#34; `${x}` 😀", "#35;34#59; #96;#36;#123;x#125;#96; #128512;"],
    ["two\r\nlines", "two lines"],
    ["", "#160;"],
  ])("writes %j as %j", (text, expected) => expect(mermaidText(text)).toBe(expected));
});
