import * as fs from "node:fs";
import { Seat } from "../../../../client/cluster/ssh/run-sharing";
import { isAlive } from "../../../../client/terraform/interrupted-terraform";

jest.mock("../../../../client/terraform/interrupted-terraform", () => ({ isAlive: jest.fn() }));
jest.mock("node:fs", () => {
  const real = jest.requireActual<typeof fs>("node:fs");
  return { ...real, writeFileSync: jest.fn(real.writeFileSync) };
});

const FOLDER = `/tmp/cdktf-mesos-ssh-${process.getuid?.()}-${process.pid}`;
const TURN = `${FOLDER}/build.turn`;
const [RIVAL, ENDED] = [1, 2];

let seat: Seat;
const holder = async (): Promise<number> => Number(fs.readFileSync(TURN, "utf8"));

beforeEach(() => {
  jest.mocked(isAlive).mockImplementation((pid) => pid === RIVAL);
  fs.mkdirSync(FOLDER, { recursive: true });
  seat = Seat.take(process.pid) as Seat;
});
afterEach(() => fs.rmSync(FOLDER, { recursive: true }));

/** The rival keeps the turn, and this step gets it afterwards. */
async function expectWait(): Promise<void> {
  const turn = seat.inTurn("build", holder);

  expect(await holder()).toBe(RIVAL);
  fs.rmSync(TURN);
  expect(await turn).toBe(process.pid);
}

it("a step takes over the turn of one that was killed", async () => {
  fs.writeFileSync(TURN, `${ENDED}\n`);

  expect(await seat.inTurn("build", holder)).toBe(process.pid);
});

it.each([
  ["was free", undefined],
  ["belonged to a step that has ended", ENDED],
])("a step waits if another has just taken the turn that %s", async (_, before) => {
  if (before !== undefined) fs.writeFileSync(TURN, `${before}\n`);
  // The rival comes between this step's look at the file and its claim.
  jest.mocked(isAlive).mockImplementationOnce(() => (fs.writeFileSync(TURN, `${RIVAL}\n`), false));

  await expectWait();
});

it("a step waits if another takes the free turn while it prepares its claim", async () => {
  const { writeFileSync } = jest.requireActual<typeof fs>("node:fs");
  jest.mocked(fs.writeFileSync).mockImplementationOnce((...args) => {
    writeFileSync(TURN, `${RIVAL}\n`);
    writeFileSync(...args);
  });

  await expectWait();
});
