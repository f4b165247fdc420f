const broken: string[] = [];

/** Throws in a fake if a command breaks a safety rule. The test fails even if the command catches that error. */
export function rule(name: string, holds: boolean): void {
  if (holds) return;
  broken.push(name);
  throw new Error(`broken rule: ${name}`);
}

afterEach(() => expect(broken.splice(0)).toEqual([]));
