/**
 * Required before the CLI of cdktf or cdktn: loads its converter of HCL only when a command uses it. `deploy`, `destroy` and `synth`
 * never do, but would spend half of their processor time on loading it.
 */
"use strict";
const Module = require("node:module");

const LATE = /^@(?:cdktf|cdktn)\/(?:hcl2cdk|hcl2json|hcl-tools)$/;

const load = Module._load;

Module._load = function (request, ...others) {
  if (!LATE.test(request)) return load.call(this, request, ...others);
  let loaded;
  const late = new Proxy(
    {},
    {
      get: (_target, name) => {
        // the CLI's bundler reads this at once, and then uses the proxy as the prototype of its own object
        if (name === "__esModule") return true;
        loaded ??= load.call(this, request, ...others);
        return loaded[name];
      },
      getPrototypeOf: () => late,
    },
  );
  return late;
};
