import { evaluate } from "../../../../tools/simulation/terraform/expressions";
import { describeTerraform } from "../../../support/terraform";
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
