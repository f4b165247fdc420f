import "./lib/app/preload";
import { App } from "cdktf";
import { HostsStack, MesosStack, readContext, SockShopStack, StateLocation } from "./lib/app";

function main(): void {
  const app = new App();
  const context = app.node.getAllContext() as Record<string, unknown>;
  const { settings, hosts, artifacts, ...options } = readContext(process.env, context);
  const state = StateLocation.from(__dirname, context.state, process.env);
  const mesos =
    hosts === undefined
      ? new MesosStack(app, "mesos", settings, state, artifacts, options)
      : new HostsStack(app, "mesos", settings, state, hosts, artifacts);
  const sockShop = new SockShopStack(app, "sock-shop", settings, state, options.groups, options);
  sockShop.addDependency(mesos);
  app.synth();
}

try {
  main();
} catch (error) {
  // Errors that the user can fix need no stack trace; set CDKTF_LOG_LEVEL=debug to see where one was thrown.
  const { stack, message } = error as Error;
  process.stderr.write(`${process.env.CDKTF_LOG_LEVEL === "debug" ? stack : message}\n`);
  process.exitCode = 1;
}
