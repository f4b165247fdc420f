import { Received } from "../../../machines/agent/feed/received";
import { History } from "./history";

const [FIRST = 1, COUNT = 25] = process.env.SEEDS?.split(" ").map(Number) ?? [];

async function playAll(prepare: (history: History) => void = () => undefined): Promise<number> {
  let open = 0;
  for (let seed = FIRST; seed < FIRST + COUNT; seed++) {
    const history = new History(seed);
    prepare(history);
    open += await history.play();
  }
  return open;
}

afterEach(() => jest.restoreAllMocks());

describe("histories with lost, late and repeated feeds, crashes and changing leaders", () => {
  it(
    "never open an undeclared connection, and always converge",
    async () => {
      expect(await playAll()).toBeGreaterThan(10 * COUNT);
    },
    5000 * COUNT,
  );

  it("detect an agent that keeps removed rows", async () => {
    const { take } = Received.prototype;
    jest.spyOn(Received.prototype, "take").mockImplementation(function (this: Received, changes) {
      take.call(
        this,
        changes.map((one) => ({ ...one, removed: one.removed && [] })),
      );
    });

    await expect(playAll()).rejects.toThrow("undeclared, but open");
  });

  it("notice rules that only one end of a connection checks", async () => {
    const played = playAll(({ cluster }) => {
      for (const { kernel } of cluster.agents)
        kernel.set = (id, text) =>
          Map.prototype.set.call(kernel, id, text.replace("chain leaving", "chain other"));
    });

    await expect(played).rejects.toThrow("undeclared, but open");
  });
});
