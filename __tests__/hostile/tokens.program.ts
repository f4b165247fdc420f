/** Puts tokens into every text that enters the library. `hostile-inputs.program.ts` ensures that the cases cover all of them. */
// cdktf runs outside the sandbox of a test, so it does not use the global console.
import console from "node:console";
import { constants, gunzipSync } from "node:zlib";

import { type TerraformStack, TerraformVariable, Testing } from "cdktf";
import * as fc from "fast-check";

import { provisionerInput } from "../../client/stacks/template";
import { seedsOr } from "../support/seeds";
import { testStack } from "../support/stacks";
import type { Block } from "../support/template";
import { describeTerraform } from "../support/terraform";
import { type Case, TEXTS } from "./cases";
import { Evaluation } from "./evaluation";
import { type Pieces, TOKEN_KINDS, type TokenKind } from "./token-kinds";

/** Endings that many properties take, and that each need another escape beside a token. */
const HARD = [
  'first line\n\t"second" \\n \\ line 7\n',
  "/home/${aws:userid}/* ${ %{ if } $${a} 100% 7$",
  "cafe\u0301 e\u0301 ü 🧦 7$",
];

/** Too long for one expression. Terraform is slow to read it, so only tasks get it. */
const LONG = `${"a long line\n".repeat(1000)}7`;

/** Texts that Terraform may know under another type. */
const TYPED = ["77", "true"];

/** The synth of a cluster is slow, so a text that is not of a task gets only so many kinds of tokens, unless `SEEDS` is set. */
const FEW_KINDS = process.env.SEEDS ? Infinity : 2;

/** The value of a header that is a token is a secret, which the spec leaves out. */
const BECOMES_SECRET = /Headers$/;

/** These texts stay in the program. */
const UNUSED = /^SecurityGuard\./;

/** In these cases no resource uses the text, or only in an expression that needs AWS. Terraform must still be able to read it. */
const UNSEEN =
  /^NetworkAttributes\.public|\.portCidrs |\.\w+RoleArns? |^StoredSecretOptions\.keyArn|^CostReportProps\./;

const PLACEHOLDER = /TfToken|Map Token Value|\de\+2[89]\d/i;

/** A token in a place. Once Terraform has run, it returns its problem, if any. */
type Trial = () => string | undefined;

class Trials {
  public readonly evaluation = new Evaluation();

  constructor(private readonly random: number[]) {}

  public of(name: string, place: Case<string>): Trial[] {
    const like = place.like[0] ?? "a secret 7";
    const plains = new Map<string, Block>();
    const plain = (text: string): Block => {
      if (!plains.has(text)) plains.set(text, synthesize(place, () => text).configuration);
      return plains.get(text);
    };
    const takes = (text: string) => text === like || place.like.length === 0 || plain(text) !== undefined;
    const kinds = Object.entries(TOKEN_KINDS);
    // A secret must not be plain, so it is compared with another variable.
    const other =
      plain(like) ??
      synthesize(place, (stack) => new TerraformVariable(stack, "other", {}).stringValue).configuration;
    const isOfTask = other === undefined || specsIn(other).length > 0;
    const endings = isOfTask && place.like.length > 0 ? [...HARD, LONG] : HARD;
    const hard = `${like}${endings[this.pick(endings.length)]}`;
    while (!isOfTask && kinds.length > FEW_KINDS) kinds.splice(this.pick(kinds.length), 1);
    return kinds.flatMap(([kindName, kind]) => {
      const text = [hard, like, ...TYPED].find((one) => (kind.fits?.(one) ?? true) && takes(one));
      if (text === undefined) return [];
      const { configuration, error } = synthesize(place, (stack) => kind.make(stack, this.cut(text)));
      const label = `${name} with ${kindName}`;
      const trial = configuration
        ? this.arrival(label, {
            text,
            kind,
            configuration,
            plain: BECOMES_SECRET.test(name) ? {} : (plain(text) ?? other),
          })
        : () => (isRefusal(name, place, error ?? "") ? undefined : `bad refusal: ${error}`);
      return () => trial()?.replace(/^/, `${label}: `);
    });
  }

  /** Compares a configuration with the one for the plain text. */
  private arrival(
    label: string,
    {
      text,
      kind,
      configuration,
      plain = {},
    }: { text: string; kind: TokenKind; configuration: Block; plain: Block },
  ): Trial {
    if (deepTexts(configuration).some((one) => PLACEHOLDER.test(one))) return () => "a placeholder is left";
    const same = new Set(textsIn(plain));
    const evaluated = (block: Block, template: string) =>
      /[$%]\{/.test(template) ? this.evaluation.add(label, block, template) : () => template;
    const values = [...new Set(textsIn({ ...configuration, variable: undefined }))].map((one) =>
      same.has(one) ? () => one : evaluated(configuration, one),
    );
    const specsOf = (block: Block) => {
      const specs = specsIn(block).map((parts) => parts.map((part) => evaluated(block, part)));
      return () => specs.map((parts) => parts.map((part) => part()).join(""));
    };
    const [got, wanted] = [specsOf(configuration), specsOf(plain)];
    const form = (one: string) => (kind.isExact ? one : one.normalize("NFC"));
    const canonical = (specs: string[]) => form(JSON.stringify(specs.map(parsed)));
    const has = (texts: string[]) =>
      texts.some((one) => (TYPED.includes(text) ? one === text : form(one).includes(form(text))));
    return () => {
      if (has(stringsIn(wanted().map(parsed))))
        return canonical(got()) === canonical(wanted()) ? undefined : `wrong spec: ${got().join("\n")}`;
      const all = deepTexts([got(), values.map((value) => value())]);
      const arrives = all.some((one) => one.normalize("NFC").includes(text.normalize("NFC")));
      // Most texts of a cluster are in expressions that need a resource or a key file.
      const isHidden = got().length === 0 && values.some((value) => value() === null);
      return arrives || isHidden || UNSEEN.test(label) ? undefined : "the value does not arrive";
    };
  }

  /** The middle is a random piece of ASCII. */
  private cut(text: string): Pieces {
    const runs = [...text.matchAll(/[ -~]+(?!\p{Mark})/gu)];
    const { 0: run, index } = runs[this.pick(runs.length)] as RegExpExecArray;
    const start = this.pick(run.length);
    const [from, to] = [index + start, index + start + 1 + this.pick(run.length - start)];
    return [text.slice(0, from), text.slice(from, to), text.slice(to)];
  }

  private pick(count: number): number {
    return (this.random.pop() as number) % count;
  }
}

function synthesize(
  { put }: Case<string>,
  make: (stack: TerraformStack) => string,
): { configuration?: Block; error?: string } {
  const stack = testStack();
  const value = make(stack);
  // cdktf warns where it mishandles the argument of a function.
  const warn = jest.spyOn(console, "warn").mockImplementation((text) => {
    throw new Error(text);
  });
  try {
    put(stack, value);
    return { configuration: JSON.parse(Testing.synth(stack, true)) };
  } catch (error) {
    return { error: (error as Error).message };
  } finally {
    warn.mockRestore();
  }
}

/** Whether an error has the path, the property, the value and a fix. */
function isRefusal(name: string, { named }: Case<string>, error: string): boolean {
  const words = [
    named,
    name.replace(/ .*/, "").replace(/.*\./, ""),
    /^MachineImage/.test(name) ? "image" : undefined,
  ].flatMap((one) => one?.match(/\w+/)?.[0] ?? []);
  const form = new RegExp(`\\btest[\\w/ -]*[:\\]] [^]*'[^' ]*(?:${words.join("|")})[^]* got [^]+; \\S`);
  return form.test(error) && !PLACEHOLDER.test(error);
}

/** The parts of each spec that the masters get. */
function specsIn(configuration: Block): (readonly string[])[] {
  return Object.values<Block>(configuration.resource?.null_resource ?? {}).flatMap((block) => {
    const parts = provisionerInput(block, "install-service", "install-job")?.spec;
    return parts === undefined ? [] : [parts];
  });
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function leavesOf(value: unknown): unknown[] {
  if (typeof value !== "object" || value === null) return [value];
  return Object.entries(value).flatMap(([key, member]) => (key === "//" ? [] : [key, ...leavesOf(member)]));
}

function stringsIn(value: unknown): string[] {
  return leavesOf(value).filter((one) => typeof one === "string");
}

function textsIn(value: unknown): string[] {
  return leavesOf(value).map(String);
}

/** The texts in a value, also those in the JSON, base64 and gzip that it holds. */
function deepTexts(value: unknown): string[] {
  return textsIn(value).flatMap((text) => {
    if (text.startsWith("H4sI"))
      return [gunzipSync(Buffer.from(text, "base64"), { finishFlush: constants.Z_SYNC_FLUSH }).toString()];
    if (/^[\w+/]+=*$/.test(text)) return [text, Buffer.from(text, "base64").toString()];
    return /^["[{]/.test(text) ? [text, ...deepTexts(parsed(text))] : [text];
  });
}

describeTerraform("each kind of token in each text of the library", () => {
  describe.each(seedsOr([118]))("seed %d", (seed) => {
    const cases = Object.entries(TEXTS).filter(([name]) => !UNUSED.test(name));
    const made = new Map<string, Trial[]>();

    beforeAll(async () => {
      const trials = new Trials(await fc.sample(fc.nat(), { seed, numRuns: 20_000 }));
      for (const [name, place] of cases) made.set(name, trials.of(name, place));
      await trials.evaluation.run();
    }, 20 * 60_000);

    it.each(cases)("arrives, or is refused at synth with its fix: %s", (name) => {
      expect(made.get(name)?.flatMap((trial) => trial() ?? [])).toEqual([]);
    });
  });
});
