import { nextNumber, type Sample, type Situation } from "../../../machines/launcher/scaling/rule";
import type { LoadPolicy } from "../../../lib/contracts/task-spec";
import { Random } from "../simulation/world/random";

const POLICY: LoadPolicy = { minReplicas: 2, cpuPercent: 100, upSec: 20, downSec: 30 };

/** A sample of ten seconds. A number is the processor use. */
function sampleOf(load: number | Partial<Sample>, index: number): Sample {
  const given = typeof load === "number" ? { cpuPercent: load } : load;
  return {
    from: 10 * index,
    to: 10 * index + 10,
    cpuPercent: 0,
    requestsPerSec: 0,
    isComplete: true,
    ...given,
  };
}

function verdict(loads: (number | Partial<Sample>)[], more: Partial<Situation> = {}) {
  return nextNumber({
    policy: POLICY,
    maxReplicas: 10,
    replicas: 4,
    healthy: 4,
    samples: loads.map(sampleOf),
    ...more,
  });
}

const partly = (cpuPercent: number) => ({ cpuPercent, isComplete: false });
const BOTH = { policy: { ...POLICY, requestsPerSec: 10 } };
const BUSY = { cpuPercent: 100, requestsPerSec: 50 };

test.each<[string, Parameters<typeof verdict>[0], Partial<Situation>, number | undefined]>([
  ["nothing is measured yet", [], {}, undefined],
  ["the load is high only briefly", [900], {}, undefined],
  ["it was high for the whole period", [0, 700, 550], {}, 6],
  ["it has dipped in that period", [900, 400, 900], {}, undefined],
  ["it is a tenth above the target", [440, 440], {}, undefined],
  ["it is just above that", [441, 441], {}, 5],
  ["it is many times the target", [5000, 5000], {}, 8],
  ["the maximum is near", [900, 900], { maxReplicas: 5 }, 5],
  ["the maximum is reached", [900, 900], { maxReplicas: 4 }, undefined],
  ["the measured part alone is too high", [partly(500), partly(500)], {}, 5],
  ["the load is low only briefly", [0, 0], {}, undefined],
  ["it was low for the whole period", [900, 0, 260, 0], {}, 3],
  ["fewer would be close to the target", [280, 280, 280], {}, undefined],
  ["there is no load", [0, 0, 0], {}, 2],
  ["a measurement is missing", [0, partly(0), 0], {}, undefined],
  ["one was missing before the period", [partly(0), 0, 0, 0], {}, 2],
  ["a replica that would stay is unhealthy", [0, 0, 0], { healthy: 1 }, undefined],
  ["only one that would go is unhealthy", [0, 0, 0], { healthy: 2 }, 2],
  ["requests are high, and no target", [BUSY, BUSY], {}, undefined],
  ["requests are high, and a target", [BUSY, BUSY], BOTH, 5],
  ["only one of two loads is low", [400, 400, 400], BOTH, undefined],
])("chooses the right number for four replicas when %s", (_, loads, more, expected) => {
  expect(verdict(loads, more)?.replicas).toBe(expected);
});

test("the reason names the period, the load and the target", () => {
  expect([verdict([BUSY, BUSY], BOTH)?.why, verdict([10, 101, 50])?.why]).toEqual([
    "for 20 s, the average replica had at least 12.5 requests a second, and the target is 10",
    "for 30 s, the average replica had at most 25.3 % of its CPUs in use, and the target is 100",
  ]);
});

test("with noise, missing measurements and changes of leader, the number reaches each load and never turns back", () => {
  for (let seed = 0; seed < 100; seed++) {
    const random = new Random(seed);
    const policy = {
      ...POLICY,
      minReplicas: random.pick([1, 3]),
      upSec: random.pick([10, 30]),
      downSec: random.pick([10, 60]),
    };
    const maxReplicas = random.pick([4, 20, 200]);
    let replicas = policy.minReplicas;
    for (let phase = 0; phase < 3; phase++) {
      const need = random.period(0.2, 2 * maxReplicas);
      const directions = new Set<number>();
      let samples: Sample[] = [];
      for (let step = 0; step < 70; step++) {
        const hasFaults = step < 40;
        if (hasFaults && random.chance(0.1)) samples = [];
        const load = 100 * need * random.between(0.95, 1.05);
        samples.push(
          sampleOf(hasFaults && random.chance(0.2) ? partly(random.between(0, load)) : load, step),
        );
        const next = nextNumber({ policy, maxReplicas, replicas, healthy: replicas, samples });
        if (next === undefined) continue;
        directions.add(Math.sign(next.replicas - replicas));
        [replicas, samples] = [next.replicas, []];
      }
      const limited = (count: number) => Math.min(Math.max(count, policy.minReplicas), maxReplicas);
      const fits = replicas >= limited(need / 1.16) && replicas <= limited(Math.ceil(need / 0.85));

      expect({ seed, turns: directions.size > 1, fits }).toEqual({ seed, turns: false, fits: true });
    }
  }
});
