import type { Clock } from "./ports";

/** Node runs a timer of more than 24 days at once, and warns of a negative one. */
const LONGEST_MS = 2 ** 31 - 1;

export const nodeClock: Clock = {
  now: () => Date.now() / 1000,
  elapsed: () => process.uptime(),
  after(seconds, action) {
    const timer = setTimeout(action, Math.min(Math.max(seconds * 1000, 0), LONGEST_MS));
    return () => clearTimeout(timer);
  },
  sleep: (seconds) => new Promise((done) => nodeClock.after(seconds, done)),
};
