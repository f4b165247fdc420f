import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { Duplex } from "node:stream";
import { acceleratorOf } from "../../../simulation/lab/virtual/accelerator";
import { GuestAgent } from "../../../simulation/lab/virtual/guest-agent";

it.each([
  [true, "flags\t\t: fpu vmx sse", "kvm"],
  [true, "flags\t\t: fpu svm", "kvm"],
  [true, "flags\t\t: fpu hypervisor svm_lock", "tcg"],
  [false, "flags\t\t: fpu vmx", "tcg"],
])("with /dev/kvm: %s and %j, qemu uses %s", (hasDevice, cpuinfo, accelerator) => {
  expect(acceleratorOf(hasDevice, `processor: 0\n${cpuinfo}\n`)).toBe(accelerator);
});

describe("the guest agent of a virtual machine", () => {
  let consoleLog: string;
  const boot = () => fs.appendFileSync(consoleLog, "lab: the kernel has booted\r\n");

  beforeEach(() => (consoleLog = path.join(fs.mkdtempSync(path.join(os.tmpdir(), "guest-")), "console.log")));
  afterEach(() => fs.rmSync(path.dirname(consoleLog), { recursive: true }));

  /** @param answer returns undefined for no answer */
  function agentWith(answer: (request: string) => object | undefined, before = ""): GuestAgent {
    const port = new Duplex({
      read: () => undefined,
      write(line: Buffer, _, done) {
        const { id, execute } = JSON.parse(String(line)) as { id: number; execute: string };
        const result = answer(execute);
        if (result !== undefined) this.push(`${JSON.stringify({ return: result, id })}\n`);
        done();
      },
    });
    port.push(before);
    return new GuestAgent(port, consoleLog);
  }

  it("counts only the boots since it was switched on", () => {
    boot();
    const agent = agentWith(() => ({}));
    expect(agent.boot()).toBeUndefined();

    boot();
    expect(agent.boot()).toBe(2);
  });

  it("returns exit code and output, also after half an answer of the boot before", async () => {
    const status = { exited: true, exitcode: 3, "out-data": btoa("out"), "err-data": btoa("err") };
    const agent = agentWith((request) => (request === "guest-exec-status" ? status : {}), '{"return": {"exi');
    boot();

    expect(await agent.run(["false"])).toEqual({ code: 3, stdout: "out", stderr: "err" });
  });

  it("sends no command to a machine that reboots instead of answering", async () => {
    const requests: string[] = [];
    const agent = agentWith((request) => void (requests.push(request), boot()));
    boot();

    expect(await agent.run(["reboot"])).toMatchObject({
      code: undefined,
      stderr: "the machine has shut down",
    });
    expect(requests).toEqual(["guest-ping"]);
  });
});
