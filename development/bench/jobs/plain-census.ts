import { largeCluster } from "../large-cluster";

/** As many requests at once as a launcher sends. */
const AT_ONCE = 50;

/**
 * The baseline of a census: the seconds that a plain HTTP client needs to ask each simulated agent for its tasks.
 *
 * @throws Error if an agent refuses the request
 */
export async function plainCensusSec(): Promise<number> {
  const addresses = largeCluster()
    .map(({ agent }) => agent.address)
    .values();
  const queryRemaining = async () => {
    for (const address of addresses) {
      const response = await fetch(`http://${address}:5051/api/v1`, {
        method: "POST",
        headers: { "Content-Type": "application/json", Accept: "application/json", Connection: "close" },
        body: JSON.stringify({ type: "GET_TASKS" }),
      });
      if (!response.ok) throw new Error(`the simulated agent ${address} answered ${response.status}`);
      await response.json();
    }
  };
  const begin = performance.now();
  await Promise.all(Array.from({ length: AT_ONCE }, queryRemaining));
  return (performance.now() - begin) / 1000;
}
