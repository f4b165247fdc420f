import {
  Link,
  mergePeers,
  Peer,
  reachable,
  undialled,
} from "../../../../../simulation/lab/programs/weave/router/topology";

function peer(name: string, links: readonly string[], version = 1): Peer {
  const linkTo = (other: string): Link => ({
    name: other,
    nick: other,
    address: `address of ${other}`,
    outbound: true,
    established: true,
  });
  return { name, nick: name, elects: true, version, links: links.map(linkTo) };
}

describe("topology", () => {
  it("keeps the latest announcement of each peer", () => {
    const old = [peer("a", ["b"], 1), peer("b", ["a"], 5)];
    expect(mergePeers(old, [peer("a", [], 2), peer("b", [], 4)])).toEqual([
      peer("a", [], 2),
      peer("b", ["a"], 5),
    ]);
  });

  it("reaches peers through a chain of connections", () => {
    const peers = [peer("a", ["b"]), peer("b", ["a", "c"]), peer("c", ["b"]), peer("d", [])];
    expect(reachable(peers, "a").map(({ name }) => name)).toEqual(["a", "b", "c"]);
  });

  it("does not reach a peer whose connection only one side reports", () => {
    expect(reachable([peer("a", []), peer("b", ["a"])], "a").map(({ name }) => name)).toEqual(["a"]);
    expect(reachable([peer("a", ["b"]), peer("b", [])], "a").map(({ name }) => name)).toEqual(["a"]);
  });

  it("finds addresses of peers that only others know", () => {
    const peers = [peer("a", ["b"]), peer("b", ["a", "c"]), peer("c", ["b"])];
    expect(undialled(peers, "a")).toEqual(["address of c"]);
    expect(undialled(peers, "b")).toEqual([]);
  });
});
