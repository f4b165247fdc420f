import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { programs, synthesizes } from "./documented";

/** The paths of a release that hold projects. */
export const PROJECT_SOURCES = ["README.md", "examples", "tools/new-project/template"] as const;

/**
 * Writes the projects that a release gave its users: the program of its README, its examples, and the templates of `new`.
 *
 * @param checkout has the `PROJECT_SOURCES` of the release
 * @param program the file that a project must have, which decides the language
 * @returns their folders, which are in `target`
 */
export function writeReleasedProjects(
  checkout: string,
  target: string,
  program: "main.ts" | "main.py",
): string[] {
  const [examples, template] = [join(checkout, "examples"), join(checkout, "tools/new-project/template")];
  const projectsIn = (folder: string): string[] =>
    existsSync(folder) ? readdirSync(folder).filter((name) => existsSync(join(folder, name, program))) : [];
  const copy = (name: string, ...parts: string[]): string => {
    const folder = join(target, name);
    mkdirSync(folder, { recursive: true });
    for (const part of parts.filter((one) => existsSync(one))) cpSync(part, folder, { recursive: true });
    return folder;
  };
  const readme = program === "main.ts" ? programs(readFileSync(join(checkout, "README.md"), "utf8")) : [];
  return [
    ...readme.filter(synthesizes).map((text, index) => {
      const folder = copy(`readme-${index + 1}`);
      writeFileSync(join(folder, program), text);
      writeFileSync(join(folder, "cdktf.json"), '{ "language": "typescript", "app": "npx tsx main.ts" }');
      return folder;
    }),
    ...projectsIn(examples).map((name) => copy(name, join(examples, name))),
    ...projectsIn(template).map((name) => {
      const application = name.startsWith("compose") ? join(examples, "compose") : join(template, "example");
      const folder = copy(`new-${name}`, application, join(template, "common"), join(template, name));
      // `new` replaces this type by one that fits the application.
      const text = readFileSync(join(folder, program), "utf8");
      writeFileSync(join(folder, program), text.replace('masterType: "t3.small"', 'masterType: "t3.xlarge"'));
      return folder;
    }),
  ];
}
