import { Fn, Lazy, type TerraformStack, TerraformVariable, Token } from "cdktf";

/** A text in three parts. The second is never empty. */
export type Pieces = readonly [string, string, string];

/** One way of writing a text with tokens. */
export interface TokenKind {
  make(stack: TerraformStack, pieces: Pieces): string;
  /** Whether it can stand for a text; by default it can for all. */
  fits?(text: string): boolean;
  /** Whether decomposed letters arrive as they are. Terraform composes those of a token. */
  readonly isExact?: true;
}

/** Its default is in base64, so that the test itself needs no escapes. */
function textOf(stack: TerraformStack, text: string): string {
  return Fn.base64decode(variable(stack, Buffer.from(text).toString("base64")).stringValue);
}

function variable(stack: TerraformStack, value: unknown): TerraformVariable {
  return new TerraformVariable(stack, "given", { default: value });
}

/** Puts a token in place of the first number of the text. */
function withNumber(token: (stack: TerraformStack, value: number) => unknown): TokenKind {
  return {
    fits: (text) => /[1-9]/.test(text),
    make: (stack, pieces) =>
      pieces.join("").replace(/[1-9]\d{0,4}/, (digits) => `${token(stack, Number(digits))}`),
  };
}

const lazy = (text: string) => Lazy.stringValue({ produce: () => text });

export const TOKEN_KINDS: Record<string, TokenKind> = {
  "a text": { make: (stack, pieces) => textOf(stack, pieces.join("")) },
  "text around a token": {
    make: (stack, [before, text, after]) => `${before}${textOf(stack, text)}${after}`,
    isExact: true,
  },
  "a Lazy": { make: (_, pieces) => lazy(pieces.join("")) },
  "a Lazy with a token, in a text": {
    make: (stack, [before, text, after]) => `${before}${lazy(`${textOf(stack, text)}${lazy(after)}`)}`,
  },
  "an untyped token": {
    make: (stack, pieces) => Token.asAny(textOf(stack, pieces.join(""))) as unknown as string,
  },
  "a number in a text": withNumber((stack, value) => variable(stack, value).numberValue),
  "a lazy number in a text": withNumber((_, value) => Lazy.numberValue({ produce: () => value })),
  "a number as a text": {
    fits: (text) => text === "77",
    make: (stack) => Token.asString(variable(stack, 77).numberValue),
  },
  "a boolean as a text": {
    fits: (text) => text === "true",
    make: (stack) => Token.asString(variable(stack, true).booleanValue),
  },
  // Where a case puts its text into a list, or uses it as a name, these two are the tokens of the whole list or map.
  "a list": { make: (stack, pieces) => variable(stack, [pieces.join("")]).listValue[0] as string },
  "a map": { make: (stack) => Object.keys(Token.asStringMap(variable(stack, {}).value))[0] as string },
  "an encoded token": { make: (stack) => encodeURIComponent(textOf(stack, "a")) },
};
