import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { guidePolicy } from "../../development/real-provider/guide-policy";
import {
  type ContextName,
  envName,
  SCHEMA,
  SETTING_VARIABLES,
  settingEnvName,
  type SettingName,
  variableName,
} from "../../lib/app/settings/schema";
import { ARTIFACTS } from "../../lib/machine/artifacts";
import { appStacks } from "../support/app";
import { GUIDE_FILE, POLICY_BLOCK } from "../support/documented-permissions";
import { type Block, configurationOf } from "../support/template";

const DOCS = join(__dirname, "../../docs");
const PAGE = readFileSync(join(DOCS, "reference/settings.md"), "utf8");

/** Cells of the rows about settings and variables, which have at least four, by the name in the first one. */
const ROWS = new Map(
  [...PAGE.matchAll(/^\| `(\w+)` \|((?:[^|\n]*\|){3,})$/gm)].map(
    ([, name = "", cells = ""]): [string, string[]] => [name, cells.split("|").map((cell) => cell.trim())],
  ),
);

const SETTINGS = Object.keys(SETTING_VARIABLES) as SettingName[];

/** Types of resources whose permissions are in docs/reference/aws-permissions.md, and not in the guide. */
const OF_SETTINGS = /^aws_(?:autoscaling|cloudwatch|iam_role_policy|lb|route53|secretsmanager)/;

describe("docs/reference/settings.md", () => {
  it.each(SETTINGS)("has the variable and default of the setting %s", (name) => {
    const value = SETTING_VARIABLES[name].default;

    expect(ROWS.get(name)?.slice(0, 2)).toEqual([
      `\`${settingEnvName(name)}\``,
      value === "" ? "none" : `\`${value}\``,
    ]);
  });

  it("has the type and default of each Terraform variable", () => {
    const ofSettings = SETTINGS.map((name) => variableName(name));
    const variables = configurationOf(appStacks().mesos).variable as Record<string, Block>;
    const others = Object.entries(variables).filter(([name]) => !ofSettings.includes(name));

    expect(others.length).toBeGreaterThan(10);
    // Terraform is not told the type of lists, so that they need no brackets.
    for (const [name, { type = "list(string)", default: value }] of others) {
      const [shownType, shownDefault = ""] = ROWS.get(name) ?? [];
      expect([name, shownType]).toEqual([name, type]);
      if (value === undefined) expect([name, shownDefault]).toEqual([name, "required"]);
      else if (!["", "[]", "{}"].includes(typeof value === "object" ? JSON.stringify(value) : String(value)))
        expect([name, shownDefault]).toEqual([name, `\`${value}\``]);
      else expect([name, shownDefault]).not.toEqual([name, "required"]);
    }
  });

  it("has all keys of context in one table, with their environment variables", () => {
    const table = /\n\| in `context` \|[^]*?\n\n/.exec(PAGE)?.[0] ?? "";

    for (const name of Object.keys(SCHEMA) as ContextName[]) {
      const variable = envName(name);
      const cell = variable === undefined ? "" : `\`${variable}\` `;
      expect(table).toMatch(new RegExp(`^\\|[^|]*\`${name}\`[^|]*\\| ${cell}\\|`, "m"));
    }
  });

  it("names all components whose source can be set", () => {
    for (const name of Object.keys(ARTIFACTS)) expect(PAGE).toContain(`\`${name}\``);
  });
});

describe("the IAM policy of the guide", () => {
  it("allows the recorded calls of the real provider, and the commands of the manual", () => {
    const manual = readdirSync(DOCS).filter((name) => name.endsWith(".md"));
    const text = manual.map((name) => readFileSync(join(DOCS, name), "utf8")).join("\n");
    const policy = `${JSON.stringify(guidePolicy(text), undefined, 2)}\n`;
    if (process.env.UPDATE_GOLDEN === "1") {
      writeFileSync(
        GUIDE_FILE,
        readFileSync(GUIDE_FILE, "utf8").replace(POLICY_BLOCK, () => policy),
      );
    }

    expect(POLICY_BLOCK.exec(readFileSync(GUIDE_FILE, "utf8"))?.[0]).toBe(policy);
  });

  // __tests__/real-provider/deploy.cluster.ts deploys all settings with both
  it("is enough for the default settings", () => {
    const types = Object.keys(configurationOf(appStacks().mesos).resource as Block);

    expect(types).toContain("aws_iam_role");
    expect(types.filter((type) => OF_SETTINGS.test(type))).toEqual([]);
  });
});
