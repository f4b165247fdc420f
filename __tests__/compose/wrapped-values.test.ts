import { declare, inspect, web } from "./application";

const yaml = web("env_file: .env");
const wrapped = (rest: string, first = "aB3/".repeat(16)) => ({ ".env": `KEY=${first}\n${rest}\n` });

it.each(["canaryX9ab==", "canaryX9abc="])(
  "keeps the end %s of a wrapped key out of the task and the report",
  (end) => {
    const found = inspect(yaml, wrapped(end));
    const { environment, secrets } = declare(yaml, wrapped(end)).spec("web");

    expect(found.findings.warning.join()).toContain(
      ".env:2: this line looks like the end of the value of KEY",
    );
    expect(JSON.stringify(found)).not.toContain("canary");
    expect(Object.keys({ ...environment, ...secrets })).toEqual(["KEY"]);
  },
);

it.each([wrapped("LICENSE="), wrapped("url=", "ab12".repeat(16))])(
  "leaves the empty variable of %j alone",
  (files) => {
    expect(inspect(yaml, files).findings.warning.join()).not.toContain("this line");
  },
);
