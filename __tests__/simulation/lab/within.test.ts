import { within } from "../../../simulation/lab/within";
import { pauseAfter } from "../../../simulation/aws/account/eventually";

describe("within", () => {
  it("retries until nothing is thrown, and returns the result", async () => {
    let looks = 0;
    const look = () => {
      looks += 1;
      if (looks < 3) throw new Error("not yet");
      return Promise.resolve(looks);
    };

    expect(await within(30, "leader", look)).toBe(3);
  });

  it("fails with the error of the last attempt", async () => {
    const look = () => Promise.reject(new Error("2 masters lead"));

    await expect(within(0, "leader", look)).rejects.toThrow(
      "leader: still failing after 0 s: 2 masters lead",
    );
  });
});

describe("the pause between two attempts", () => {
  it.each([
    ["is short after a quick one", 1, 100],
    ["leaves the processors to others after a slow one", 500, 2000],
    ["does not use up the time after one that has waited itself", 30_000, 5000],
  ])("%s", (_, took, pause) => expect(pauseAfter(took, 100)).toBe(pause));
});
