import * as fs from "node:fs";
import * as path from "node:path";
import { Journal } from "../../../../simulation/rehearsal/systemd/journal";
import type { Service } from "../../../../simulation/rehearsal/systemd/service";
import { Supervisor } from "../../../../simulation/rehearsal/systemd/supervisor";
import { bootTestMachine } from "../support";

describe("Supervisor", () => {
  it("starts nothing once its machine is off, and waits for nothing", async () => {
    const { machine, powerOff } = await bootTestMachine();
    const supervisor = new Supervisor(machine, new Journal(path.join(machine.root, "journal.log")));
    const units = supervisor.onHost("/etc/systemd/system");
    fs.mkdirSync(units, { recursive: true });
    fs.writeFileSync(path.join(units, "late.service"), "[Service]\nExecStart=/bin/sleep 300\n");
    const late = supervisor.load("late.service") as Service;

    await machine.cutPower();

    expect(await late.start()).toBe("canceled");
    await powerOff();
  });
});
