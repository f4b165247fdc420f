/** Runs a program's main function. If that fails, prints the message after the program's name, and sets the exit code to 1. */
export function runMain(name: string, main: () => unknown): void {
  new Promise((resolve) => resolve(main())).catch((error: Error) => {
    process.stderr.write(`${name}: ${error.message}\n`);
    process.exitCode = 1;
  });
}
