import { readdirSync } from "node:fs";
import { join } from "node:path";
import { startLab } from "../../../simulation/lab";
import { inLab } from "../../../simulation/lab/run-lab";
import { standInArtifacts } from "../../../simulation/lab/stand-in-artifacts";
import { temporaryDirectory } from "../rehearsal/support";

jest.mock("../../../simulation/lab", () => ({ startLab: jest.fn() }));
jest.mock("../../../simulation/lab/cache", () => ({ prepareCache: jest.fn(() => ({})) }));
jest.mock("../../../simulation/lab/host", () => ({ prepareHost: jest.fn() }));
jest.mock("../../../simulation/lab/stand-in-artifacts", () => ({ standInArtifacts: jest.fn() }));

/** A lab that is being made for a project. */
describe("an interrupt during the setup of a lab", () => {
  const { directory: source, remove } = temporaryDirectory();
  const close = jest.fn();
  const use = jest.fn();

  afterEach(() => jest.resetAllMocks());
  afterAll(remove);

  function interrupt(): void {
    process.emit("SIGINT");
  }

  it("ends it before anything is done in it", async () => {
    jest.mocked(standInArtifacts).mockImplementation(() => {
      interrupt();
      return Promise.resolve({} as Awaited<ReturnType<typeof standInArtifacts>>);
    });
    jest
      .mocked(startLab)
      .mockResolvedValue({ close, sshPort: 1 } as unknown as Awaited<ReturnType<typeof startLab>>);

    expect(await inLab({ source, print: () => undefined }, use)).toBe(false);

    expect(use).not.toHaveBeenCalled();
    expect(close).toHaveBeenCalledTimes(1);
    expect(readdirSync(join(source, ".lab"))).toEqual([]);
  });

  it("leaves no folder when it kills the setup", async () => {
    jest.mocked(standInArtifacts).mockImplementation(() => {
      interrupt();
      return Promise.reject(new Error("The service was stopped"));
    });

    await expect(inLab({ source, print: () => undefined }, use)).rejects.toThrow("The service was stopped");

    expect(readdirSync(join(source, ".lab"))).toEqual([]);
    expect(process.listenerCount("SIGINT")).toBe(0);
  });
});
