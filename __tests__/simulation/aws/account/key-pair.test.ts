import { makeKeyPair, works } from "../../../../simulation/aws/account/key-pair";

describe("makeKeyPair", () => {
  it("makes keys that work, with their comment", () => {
    const pairs = Array.from({ length: 50 }, () => makeKeyPair("me"));

    expect(pairs.every(works)).toBe(true);
    expect(pairs[0]?.public).toMatch(/^ssh-ed25519 \S{68} me$/);
  });
});

describe("works", () => {
  it("detects a malformed or mismatched half of a key pair", () => {
    const [one, other] = [makeKeyPair("a"), makeKeyPair("b")];

    expect(works({ ...one, private: one.private.replace(/[A-Za-z0-9+/]{40}\n/, "\n") })).toBe(false);
    expect(works({ ...one, public: other.public })).toBe(false);
    expect(works({ ...one, public: "ssh-ed25519 AAAA" })).toBe(false);
  });
});
