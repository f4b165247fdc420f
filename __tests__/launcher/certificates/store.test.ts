import { createPublicKey } from "node:crypto";
import { deriveKeys } from "../../../machines/runtime/router/keys";
import {
  formatCertificates,
  mergeCertificates,
  parseCertificates,
} from "../../../machines/runtime/router/certificates";

describe("the keys of routes", () => {
  // Recorded with openssl; stored certificates must stay in use.
  it.each([
    [{}, "ce79e755ef1a5906", "zUN6DMKo3z5YkcBwOtO8_z5Ic5Eg_ArG7GP0vTk7q7Y"],
    [
      { acmeServer: "https://ca.test/dir", keyVersion: "2" },
      "40d84197d07fe744",
      "6YAC2rUFZQKJVb4qaxtef_QxX0dlSM5tib5in_kLGu0",
    ],
  ])("never change for %j", (settings, keyId, thumbprint) => {
    const keys = deriveKeys("the secret", settings);
    const publicKey = createPublicKey(keys.privateKey).export({ type: "spki", format: "pem" });

    expect(keys).toMatchObject({ keyId, thumbprint, publicKey });
  });
});

describe("a merge of certificates", () => {
  const chain = (...parts: string[]) => btoa(parts.map((part) => `-----BEGIN ${part}\n`).join(""));
  const merge = (lines: string[]) =>
    formatCertificates(mergeCertificates(parseCertificates(lines.join("\n")), "key", 100));

  it.each([
    [
      "sorts by name",
      ["b key 10 300 YQ==", "*.a key 10 200 YWJj"],
      ["*.a key 10 200 YWJj", "b key 10 300 YQ=="],
    ],
    ["keeps the one that expires last", ["a key 20 999 YQ==", "a key 10 1000 Yg=="], ["a key 10 1000 Yg=="]],
    [
      "chooses the same of two with one end",
      ["a key 10 200 Yg==", "a key 10 200 YQ=="],
      ["a key 10 200 YQ=="],
    ],
    ["drops those for another key", ["a old 10 300 YQ==", "a key 10 200 Yg=="], ["a key 10 200 Yg=="]],
    ["drops those that have expired", ["a key 10 100 YQ==", "b key 10 101 YQ=="], ["b key 10 101 YQ=="]],
    [
      "skips damaged lines",
      ["", "a key 10 200", "a key x 200 YQ==", "../a key 10 200 YQ==", "a key 10 200 YQ== b"],
      [],
    ],
    [
      "removes repeated intermediates",
      [`a key 10 200 ${chain("1", "2", "3", "2", "3")}`],
      [`a key 10 200 ${chain("1", "2", "3")}`],
    ],
  ])("%s", (_, lines, kept) => {
    const text = kept.map((line) => `${line}\n`).join("");

    expect([merge(lines), merge([...lines].reverse())]).toEqual([text, text]);
  });
});
