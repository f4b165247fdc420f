// @ts-check
// V8 optimizes code for one sandbox, so with a new one for each file, most of a quick test ran in slow code. The quick tests of a worker
// therefore share a sandbox. Each file still gets its own mocks, globals, `process`, and modules outside `lib`.
const vm = require("node:vm");
const { installCommonGlobals } = require("jest-util");
const LimitingEnvironment = require("./jest-environment");

/** `expect` keeps its matchers and counters in this global, which cannot be deleted. */
const EXPECT = Symbol.for("$$jest-matchers-object");

/**
 * Returns a function that gives an object its present properties again.
 *
 * @param {object} object
 */
function restorer(object) {
  const properties = Object.getOwnPropertyDescriptors(object);
  return () => {
    for (const key of Reflect.ownKeys(object))
      if (!Object.hasOwn(properties, key)) Reflect.deleteProperty(object, key);
    Object.defineProperties(object, properties);
  };
}

class SharedSandbox extends LimitingEnvironment {
  /** For `jest-runtime.js`. */
  isShared = true;
  restorers = [this.global, this.global.Error].map(restorer);

  /** @override */
  async teardown() {
    this.fakeTimers?.dispose();
    this.fakeTimersModern?.dispose();
    for (const restore of this.restorers) restore();
    const expect = /** @type {any} */ (this.global)[EXPECT];
    if (expect) Object.assign(expect, { matchers: Object.create(null), customEqualityTesters: [] });
    this.global.process = installCommonGlobals(/** @type {any} */ ({ Symbol, Date }), {}).process;
  }
}

/** @type {SharedSandbox | undefined} */
let shared;

/** @param {ConstructorParameters<typeof SharedSandbox>} args */
module.exports = function sharedSandbox(...args) {
  const { createContext } = vm;
  // In Jest's kind of context, each use of a global such as `Object` calls into C++ and through a proxy.
  vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
  try {
    return (shared ??= new SharedSandbox(...args));
  } finally {
    vm.createContext = createContext;
  }
};
