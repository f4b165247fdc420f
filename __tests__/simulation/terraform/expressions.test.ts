import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { evaluate } from "../../../simulation/terraform/expressions";
import { describeTerraform } from "../../support/terraform";
import { temporaryDirectory } from "../rehearsal/support";

describeTerraform("texts of a stack", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(remove);

  it("are evaluated with the locals that they need, directly or by others", async () => {
    const stack = {
      variable: { name: { default: "mine.pem" } },
      locals: { file: "${local.folder}/${var.name}", folder: "/keys" },
    };
    const options = { stack, env: process.env, terraform: "terraform", directory };

    expect(await evaluate(["${upper(local.file)}", "${aws_instance.one.public_ip}"], options)).toEqual([
      "/KEYS/MINE.PEM",
      undefined,
    ]);
  });

  it("are evaluated again only if a variable has changed, or they read a file", async () => {
    const [terraform, calls, file] = [
      join(directory, "counted"),
      join(directory, "calls"),
      join(directory, "text"),
    ];
    writeFileSync(terraform, `#!/bin/sh\nprintf x >>'${calls}'\nexec terraform "$@"\n`, { mode: 0o755 });
    const valueOf = async (text: string, name: string) => {
      writeFileSync(file, name);
      const env = { ...process.env, TF_VAR_name: text.includes("var.") ? name : "" };
      return (await evaluate([text], { stack: { variable: { name: {} } }, env, terraform, directory }))[0];
    };

    for (const name of "aab") expect(await valueOf("${upper(var.name)}", name)).toBe(name.toUpperCase());
    expect(readFileSync(calls, "utf8")).toBe("xx");
    for (const name of "ab") expect(await valueOf(`\${file("${file}")}`, name)).toBe(name);
  });

  it("are all evaluated when there are many", async () => {
    const options = { stack: {}, env: process.env, terraform: "terraform", directory };
    const texts = [..."abcdef"].map((letter) => `\${upper("${letter}")}`);

    expect(await evaluate(texts, options)).toEqual([..."ABCDEF"]);
  });

  it("are evaluated in a stack without variables, also between words that look like references", async () => {
    const options = { stack: {}, env: process.env, terraform: "terraform", directory };

    expect(await evaluate(['A="a.example ${upper("b.c")}" B="weave.local"'], options)).toEqual([
      'A="a.example B.C" B="weave.local"',
    ]);
  });
});
