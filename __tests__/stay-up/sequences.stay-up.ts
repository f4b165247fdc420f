import { seedsOr } from "../support/seeds";
import { CLUSTER_EVENTS, type Round, roundOf, SERVICE_EVENTS, toCluster, toService } from "./random-events";
import { service, type Service } from "./service";
import { StayUpCluster } from "./stay-up-cluster";

const SERVICES = 26;

/** Each is a round of as many sequences as there are services. No fewer rounds have every event. */
const SEEDS = [1, 3, 17];

describe(`whatever happens to ${SERVICES} services at once on three masters, they are as declared in the end`, () => {
  it.each(seedsOr(SEEDS))("seed %i", async (seed) => {
    const round = roundOf(seed, SERVICES);
    const cluster = await StayUpCluster.boot(3);
    try {
      await playAll(cluster, round);
      await cluster.converges();
      cluster.livedOnce();
    } catch (error) {
      throw new Error(`seed ${seed}: ${JSON.stringify(round)}`, { cause: error });
    } finally {
      await cluster.close();
    }
  });
});

it("each event is in some of these rounds", () => {
  const rounds = SEEDS.map((seed) => roundOf(seed, SERVICES));

  expect(new Set(rounds.flatMap(({ cluster }) => cluster))).toEqual(new Set(CLUSTER_EVENTS));
  expect(new Set(rounds.flatMap(({ sequences }) => sequences.flat()))).toEqual(new Set(SERVICE_EVENTS));
});

async function playAll(cluster: StayUpCluster, round: Round): Promise<void> {
  const services = round.stopFirst.map((stopFirst, index) => service(`s${index}`, { cpus: 0.02, stopFirst }));
  await Promise.all(services.map((each) => cluster.apply(each)));
  const sequences = services.map(async (each: Service, index) => {
    let declared = each;
    for (const event of round.sequences[index] ?? []) declared = await toService(cluster, event, declared);
  });
  const meanwhile = async () => {
    for (const event of round.cluster) await toCluster(cluster, event);
  };
  await Promise.all([...sequences, meanwhile()]);
  await cluster.applyWhatFailed();
}
