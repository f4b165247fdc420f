import { randomInt } from "node:crypto";
import { LoopbackNetwork } from "../../../../simulation/aws/account/loopback-network";
import { freePort } from "../../../support/free-port";

jest.mock("node:crypto", () => {
  const crypto = jest.requireActual<typeof import("node:crypto")>("node:crypto");
  return { ...crypto, randomInt: jest.fn(crypto.randomInt) };
});

it("gives two rehearsals different ports also in different ranges, so that none reports the other's listeners as left", async () => {
  const port = await freePort();
  for (const drawn of [20, port, 21, port]) jest.mocked(randomInt).mockImplementationOnce(() => drawn);

  const networks = [await LoopbackNetwork.claim(), await LoopbackNetwork.claim()];
  for (const network of networks) network.close();

  expect(networks.map(({ sshPort }) => sshPort === port)).toEqual([true, false]);
});
