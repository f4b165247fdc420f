// @ts-check
// Jest loads and compiles every module again for each test file, which took longer than most tests do. This keeps that work for
// as long as a worker lives. JavaScript, because Jest does not transform it.
const { join } = require("node:path");
const { Script } = require("node:vm");
const { default: Runtime } = require("jest-runtime");

/**
 * Packages that run outside the sandbox of a test file, where they are loaded once and stay optimized. They see the worker's
 * `process.env`, not the test's. `jest.mock` still works for them, but not for what they import.
 */
const SHARED = /^(?:cdktf|constructs|typescript|@cdktf\/provider-[a-z]+)(?:\/|$)/;

const REPOSITORY = join(__dirname, "../../");
/** Matches Jest's ids of mocks in folders that `lib` never imports, without `REPOSITORY`. */
const MOCK_BESIDE_LIBRARY = /^user:(?:cli|client|development|machines|simulation)\//;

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
 * Compiles a module once for all test files. Each still runs it by itself, so they share no state through it, except for `lib`.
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

/** @type {WeakMap<object, Map<Script, Function>>} */
const functions = new WeakMap();

/**
 * The function around a module. V8 keeps its optimized code with it, for the next file in a shared sandbox.
 *
 * @param {Script} script
 * @param {import("node:vm").Context} sandbox
 */
function functionOf(script, sandbox) {
  const known = functions.get(sandbox) ?? new Map();
  functions.set(sandbox, known);
  if (!known.has(script)) known.set(script, script.runInContext(sandbox));
  return known.get(script);
}

/** Frees the stacks of the previous test file, which cdktf's table of tokens refers to. */
function forgetTokens() {
  const tokens = /** @type {any} */ (require("cdktf/lib/tokens/private/token-map").TokenMap.instance());
  tokens.stringTokenMap.clear();
  tokens.numberTokenMap.clear();
}

/** Uses private members of Jest, whose version is therefore pinned. */
class CompilingRuntime extends Runtime {
  /** @param {ConstructorParameters<typeof Runtime>} args */
  constructor(...args) {
    super(...args);
    const [, environment] = args;
    const { executor } = /** @type {any} */ (this);
    executor.compile = (/** @type {string} */ source, /** @type {string} */ filename) => {
      const sandbox = environment.getVmContext();
      return sandbox && functionOf(compileOnce(source, filename, executor.injectedModuleParameters), sandbox);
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
}

/** @type {any} the runtime that holds `lib` in a shared sandbox. It is never torn down. */
let library;

/**
 * In a shared sandbox, `lib` is loaded once for all test files. A file gets a copy of its own if it has mocked a part of `lib`, of Node
 * or of a package before it imports `lib`, and after it has reset or isolated its modules.
 */
module.exports = class SharingRuntime extends CompilingRuntime {
  /** @type {boolean | undefined} undecided until the file imports `lib` */
  #sharesLibrary;

  /** @param {ConstructorParameters<typeof Runtime>} args */
  constructor(...args) {
    super(...args);
    forgetTokens();
    const [config, environment, , , , { collectCoverage }, , { watch, watchAll }] = args;
    // Coverage is counted for each file, and a watcher must see edits.
    if (!("isShared" in environment) || collectCoverage || watch || watchAll) {
      this.#sharesLibrary = false;
      return;
    }
    if (library === undefined) {
      library = new CompilingRuntime(...args);
      for (const file of config.setupFilesAfterEnv) library.requireModule(file);
    }
    /** @type {any} */ (this).transformCache.sourceMaps = library.getSourceMaps();
  }

  /** @override */
  resetModules() {
    // Jest's constructor calls this too.
    if (#sharesLibrary in this) this.#sharesLibrary = false;
    super.resetModules();
  }

  /**
   * @override
   * @type {Runtime["isolateModules"]}
   */
  isolateModules(load) {
    this.#sharesLibrary = false;
    super.isolateModules(load);
  }

  /**
   * @override
   * @type {Runtime["requireModule"]}
   */
  requireModule(from, name, ...rest) {
    const { _resolution, mockState } = /** @type {any} */ (this);
    if (name?.startsWith(".") && _resolution.resolveCjs(from, name).startsWith(`${REPOSITORY}lib/`)) {
      this.#sharesLibrary ??= [...mockState.explicitCjsMock].every(
        ([id, isMocked]) =>
          MOCK_BESIDE_LIBRARY.test(id.replace(REPOSITORY, "")) ||
          // A mock of the set-up file, unless this file has replaced it.
          (library.mockState.explicitCjsMock.get(id) === isMocked &&
            `${library.mockState.cjsFactories.get(id)}` === `${mockState.cjsFactories.get(id)}`),
      );
      if (this.#sharesLibrary) return library.requireModule(from, name, ...rest);
    }
    return super.requireModule(from, name, ...rest);
  }
};
