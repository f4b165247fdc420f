// @ts-check
// Jest loads and compiles every module again for each test file, which took longer than most tests do. This keeps that work for
// as long as a worker lives. JavaScript, because Jest does not transform it.
const { Script } = require("node:vm");
const { default: Runtime } = require("jest-runtime");

/**
 * Packages that run outside the sandbox of a test file, where they are loaded once and stay optimized. They see the worker's
 * `process.env`, not the test's. `jest.mock` still works for them, but not for what they import.
 */
const SHARED = /^(?:cdktf|constructs|typescript|@cdktf\/provider-[a-z]+)(?:\/|$)/;

/** It hashes all sources of the machines' programs to find their bundles. No test changes those. */
const BUNDLER = require.resolve("../../machines/bundle.js");
/** @type {string | undefined} */
let builtFolder;

// first, because its modules import each other in circles
require("cdktf");
// cdktf notes for every value where it was created, and Jest looks up each line of that in source maps: more than half the time
// of a synth. Only cdktf's own errors about values print it.
require("cdktf/lib/tokens/private/stack-trace").captureStackTrace = () => [];

/** @type {Map<string, { source: string, script: Script }>} compiled modules by file */
const compiled = new Map();

/**
 * Compiles a module once for all sandboxes. Each still runs it by itself, so test files share no state through it.
 *
 * @param {string} source
 * @param {string} filename
 * @param {readonly string[]} parameters of the function around it
 * @returns {Script}
 */
function compileOnce(source, filename, parameters) {
  const known = compiled.get(filename);
  if (known?.source === source) return known.script;
  const wrapped = `(function (${parameters.join(", ")}) {\n${source.replace(/^#!/, "//")}\n})`;
  const script = new Script(wrapped, { filename, lineOffset: -1 });
  compiled.set(filename, { source, script });
  return script;
}

/** Frees the stacks of the previous test file, which cdktf's table of tokens refers to. */
function forgetTokens() {
  const tokens = /** @type {any} */ (require("cdktf/lib/tokens/private/token-map").TokenMap.instance());
  tokens.stringTokenMap.clear();
  tokens.numberTokenMap.clear();
}

module.exports = class SharingRuntime extends Runtime {
  /** @param {ConstructorParameters<typeof Runtime>} args */
  constructor(...args) {
    super(...args);
    forgetTokens();
    const [, environment] = args;
    // private in Jest, whose version is therefore pinned
    const { executor } = /** @type {any} */ (this);
    executor.compile = (/** @type {string} */ source, /** @type {string} */ filename) => {
      const sandbox = environment.getVmContext();
      return (
        sandbox && compileOnce(source, filename, executor.injectedModuleParameters).runInContext(sandbox)
      );
    };
  }

  /**
   * @override
   * @type {Runtime["requireModule"]}
   */
  requireModule(from, name, ...rest) {
    if (name === BUNDLER) return { builtFolder: () => (builtFolder ??= require(BUNDLER).builtFolder()) };
    return name !== undefined && SHARED.test(name) ? require(name) : super.requireModule(from, name, ...rest);
  }
};
