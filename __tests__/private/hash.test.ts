import { sha256 } from "../../lib/contracts/hash";

describe("sha256", () => {
  it("matches the standard digest", () => {
    expect(sha256("abc")).toBe("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  });
});
