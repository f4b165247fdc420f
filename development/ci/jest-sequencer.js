// @ts-check
const { default: Sequencer } = require("@jest/test-sequencer");

/** Starts files in the order in which they are named. Jest's own order depends on a cache, which a fresh clone lacks. */
module.exports = class NamedOrder extends Sequencer {
  /** @type {Sequencer["sort"]} */
  sort(tests) {
    return tests;
  }
};
