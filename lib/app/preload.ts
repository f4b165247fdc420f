/**
 * Makes a synth faster. A program loads this file before cdktf: with its first `import`, or with
 * `node --require tsx/cjs --require cdktf-mesos/lib/app/preload main.ts`.
 */
import "./stack-traces";
import "./plain-packages";
