import { utils } from "ssh2";

import { readPrivateKey } from "../../../client/ssh-keys/private-key";
import { KEY_FORMS, makeKeys } from "../../support/key-forms";

describe("readPrivateKey", () => {
  const keys = makeKeys();

  it.each(Object.entries(keys))("reads a key in every form: %s", (_, key) => {
    const read = Object.values(KEY_FORMS).map(({ save }) => readPrivateKey(Buffer.from(save(key) as string)));

    expect(new Set(read)).toEqual(new Set([expect.stringMatching(/^-----BEGIN [^]*-----\n$/)]));
  });

  it("gives ssh an Ed25519 key in its own form", () => {
    const parsed = utils.parseKey(readPrivateKey(Buffer.from(keys["Ed25519, PKCS #8"] as string)) ?? "");

    expect(parsed).toMatchObject({ type: "ssh-ed25519" });
  });

  it.each(["", "ssh-ed25519 AAAA", "PuTTY-User-Key-File-3: ssh-ed25519"])("finds no key in %j", (text) => {
    expect(readPrivateKey(Buffer.from(text))).toBeUndefined();
  });
});
