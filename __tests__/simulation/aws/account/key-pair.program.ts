import { utils } from "ssh2";
import { works } from "../../../../simulation/aws/account/key-pair";

describe("works", () => {
  // when this fails ssh2 no longer makes malformed keys, and makeKeyPair() has nothing left to do
  it("is needed: ssh2 makes malformed keys", () => {
    let made = 0;
    while (made++ < 20_000 && works(utils.generateKeyPairSync("ed25519")));

    expect(made).toBeLessThan(20_000);
  });
});
