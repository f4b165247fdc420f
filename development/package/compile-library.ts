import { command } from "./command";

/**
 * Compiles a staged library with jsii.
 *
 * @throws Error with the output of jsii, if there is an error or a warning
 */
export function compileLibrary(stage: string): void {
  command(stage, process.execPath, require.resolve("jsii/bin/jsii"), "--fail-on-warnings");
}
