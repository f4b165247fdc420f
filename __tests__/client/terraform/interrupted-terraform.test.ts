import { spawn } from "node:child_process";
import { text } from "node:stream/consumers";
import { isAlive } from "../../../client/system/is-alive";
import { survivingOurEnd } from "../../../client/terraform/interrupted-terraform";

it("ends the output of an apply with Terraform, also if a step has left a process behind", async () => {
  const terraform = spawn(...survivingOurEnd("sh", ["-c", "sleep 600 </dev/null >/dev/null 2>&1 & echo $!"]));

  const [output] = await Promise.all([text(terraform.stdout), text(terraform.stderr)]);

  expect(isAlive(Number(output))).toBe(true);
  process.kill(Number(output));
});
