import { oneAtATime } from "../../../machines/runtime/system/one-at-a-time";
import { SimulatedClock } from "../support/simulated-clock";

let clock: SimulatedClock;
let asked: string[];
let ask: (key: string) => Promise<number>;

/** An answer takes 2 s, and is the time at which its request began. */
beforeEach(() => {
  [clock, asked] = [new SimulatedClock(), []];
  ask = oneAtATime(async (key) => {
    const began = clock.elapsed();
    asked.push(key);
    await clock.sleep(2);
    if (key === "broken") throw new Error(`at ${began}`);
    return began;
  });
});

const askAt = (key: string, ...times: number[]) =>
  times.map((time) => clock.sleep(time).then(() => ask(key)));

it("answers all callers that arrive during a request with the next request's result", async () => {
  const answers = await clock.until(Promise.all(askAt("a", 0, 0.5, 1, 1.5, 3, 10)));

  expect(answers).toEqual([0, 2, 2, 2, 4, 10]);
  expect(asked).toHaveLength(4);
});

it("lets no key wait for another", async () => {
  expect(await clock.until(Promise.all([...askAt("a", 0), ...askAt("b", 1)]))).toEqual([0, 1]);
});

it("asks again after a failure", async () => {
  const results = await clock.until(Promise.allSettled(askAt("broken", 0, 1, 10)));

  expect(results).toMatchObject([0, 2, 10].map((time) => ({ reason: { message: `at ${time}` } })));
});
