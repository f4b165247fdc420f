import * as fs from "node:fs";
import { ProvisionerSlot } from "../../../../client/cluster/ssh/run-sharing";
import { isAlive } from "../../../../client/system/is-alive";

jest.mock("../../../../client/system/is-alive", () => ({ isAlive: jest.fn() }));
jest.mock("node:fs", () => {
  const real = jest.requireActual<typeof fs>("node:fs");
  return { ...real, writeFileSync: jest.fn(real.writeFileSync) };
});

const FOLDER = `/tmp/cdktf-mesos-ssh-${process.getuid?.()}-${process.pid}`;
const TURN = `${FOLDER}/build.turn`;
const [RIVAL, ENDED] = [1, 2];

let seat: ProvisionerSlot;
const holder = async (): Promise<number> => Number(fs.readdirSync(TURN).join());

function giveTurn(pid: number): void {
  fs.rmSync(TURN, { recursive: true, force: true });
  fs.mkdirSync(TURN);
  fs.appendFileSync(`${TURN}/${pid}`, "");
}

beforeEach(() => {
  jest.mocked(isAlive).mockImplementation((pid) => pid === RIVAL);
  fs.mkdirSync(FOLDER, { recursive: true });
  seat = ProvisionerSlot.take(process.pid) as ProvisionerSlot;
});
afterEach(() => fs.rmSync(FOLDER, { recursive: true }));

/** The rival keeps the turn, and this step gets it afterwards. */
async function expectWait(): Promise<void> {
  const turn = seat.withLock("build", holder);

  expect(await holder()).toBe(RIVAL);
  fs.rmSync(`${TURN}/${RIVAL}`);
  expect(await turn).toBe(process.pid);
}

it("a step takes over the turn of one that was killed", async () => {
  giveTurn(ENDED);

  expect(await seat.withLock("build", holder)).toBe(process.pid);
});

it("a step waits if another takes over first, just after this one has found that the holder has ended", async () => {
  giveTurn(ENDED);
  jest.mocked(isAlive).mockImplementationOnce(() => (giveTurn(RIVAL), false));

  await expectWait();
});

it.each([
  ["was free", undefined],
  ["belonged to a step that was killed", ENDED],
])("a step waits if another takes the turn that %s while it prepares its claim", async (_, before) => {
  if (before !== undefined) giveTurn(before);
  jest.mocked(fs.writeFileSync).mockImplementationOnce((file) => {
    giveTurn(RIVAL);
    fs.appendFileSync(file, "");
  });

  await expectWait();
});
