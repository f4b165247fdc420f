// @ts-check
const { readFileSync, statSync } = require("node:fs");
const { dirname, relative, resolve } = require("node:path");
const ts = require("typescript");

/** @type {Map<string, { modified: number, files: string[] }>} */
const cache = new Map();

/**
 * The files that a source imports by relative paths, in any form, each with the offset of its path in the text.
 *
 * @param {string} file
 * @param {string} text
 */
function importsIn(file, text) {
  return ts.preProcessFile(text, true, true).importedFiles.flatMap(({ fileName, pos }) => {
    if (!fileName.startsWith(".")) return [];
    const target = [".ts", ".js", "/index.ts", "/index.js", ""]
      .map((ending) => resolve(dirname(file), fileName) + ending)
      .find((path) => ts.sys.fileExists(path));
    return target === undefined ? [] : [{ target, pos }];
  });
}

/** @param {string} file */
function importedBy(file) {
  // An editor keeps ESLint running while files change.
  const modified = statSync(file).mtimeMs;
  const known = cache.get(file);
  if (known?.modified === modified) return known.files;
  const files = importsIn(file, readFileSync(file, "utf8")).map(({ target }) => target);
  cache.set(file, { modified, files });
  return files;
}

/**
 * A chain of imports from one file to another, with both ends.
 *
 * @param {string} from
 * @param {string} to
 * @param {Set<string>} seen
 * @returns {string[] | undefined}
 */
function chain(from, to, seen) {
  if (from === to) return [to];
  if (seen.has(from)) return undefined;
  seen.add(from);
  for (const next of importedBy(from)) {
    const rest = chain(next, to, seen);
    if (rest !== undefined) return [from, ...rest];
  }
  return undefined;
}

/**
 * ESLint rule that refuses import cycles. Unlike `import/no-cycle`, it counts imports of types.
 *
 * @type {import("eslint").Rule.RuleModule}
 */
module.exports = {
  create: ({ cwd, filename, report, sourceCode }) => ({
    Program() {
      const seen = new Set();
      for (const { target, pos } of importsIn(filename, sourceCode.text)) {
        const cycle = chain(target, filename, seen)?.map((file) => relative(cwd, file));
        if (cycle !== undefined)
          report({ loc: sourceCode.getLocFromIndex(pos), message: `import cycle: ${cycle.join(" -> ")}` });
      }
    },
  }),
};
