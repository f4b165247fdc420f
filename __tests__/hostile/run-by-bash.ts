import { spawnSync } from "node:child_process";

import type { TerraformStack } from "cdktf";

import { userDataFiles } from "../../client/stacks/user-data";
import { allResources, type Block } from "../support/template";
import { type Case, stackWith } from "./cases";
import type { Taken } from "./check-inputs";
import { provisionerIn } from "../../lib/contracts/provisioner-format";

/** Finds no program, so that each command only tells its words. */
const TELL = 'enable -n test; command_not_found_handle() { printf "<%s>" "$@"; echo; }\n';

/** Makes bash itself read what it is given of each text, and compares with what it makes of a good one. */
export function runByBash(place: Case<string>, taken: readonly Taken[]): void {
  const [like] = place.like;
  if (like === undefined || taken.length === 0) return;
  const good = wordsOf(stackWith(place, like));
  for (const { text, stack } of taken) {
    const words = wordsOf(stack);
    // what is computed from a text, like addresses, is not the text
    if (good.includes(like)) expect(words).toBe(good.split(like).join(text));
    expect(words.split("\n")).toHaveLength(good.split("\n").length);
  }
}

function wordsOf(stack: TerraformStack): string {
  const blocks = allResources(stack).map(({ block }) => block);
  const scripts = [...blocks.flatMap(inlineScripts), ...blocks.flatMap(settings)];
  const env = { HOME: "/home/demo", PATH: "/nonexistent" };
  const { stdout, stderr } = spawnSync("/bin/bash", ["-c", scripts.map(apart).join("\n")], { env });
  expect(stderr.toString()).toBe("");
  return stdout.toString();
}

/** One script does not touch what another one reads, and one that fails does not end the others. */
function apart(script: string): string {
  return `(\n${TELL}${script}\n)`;
}

function inlineScripts({ provisioner = [] }: Block): string[] {
  const scripts = (provisioner as Block[]).flatMap((each) => {
    const step = provisionerIn(each["local-exec"]?.environment ?? {}, "template");
    const shared = step?.name === "on-node" ? [step.input.before, step.input.after] : [];
    return [each["remote-exec"]?.inline?.join("\n"), ...shared.map((lines) => lines.join("; "))].filter(
      Boolean,
    );
  });
  return scripts.map((script: string) =>
    script
      .replace(
        /\$\{(?:self\.[\w.]+|nonsensitive\([\w.()-]+|terraform_data\.\w+\.id|aws_instance\.\w+\.private_ip)\}/g,
        "COMPUTED",
      )
      // Nothing has created the folder of an upload.
      .replace(/ >(?=\.cdktf-mesos\/)/g, " "),
  );
}

/** A machine's settings, and what became of each; without what is computed from the rest. */
function settings({ user_data_base64: userData }: Block): string[] {
  const file = userDataFiles(userData).find(({ path }) => path.endsWith("/node.env"));
  if (file === undefined) return [];
  const names = [...file.content.matchAll(/^(\w+)=/gm)].map(([, name]) => name);
  const told = names.filter((name) => name !== "NODE_GENERATION");
  return [`${file.content}\nprintf '%s\\n' ${told.map((name) => `"$${name}"`).join(" ")}`];
}
