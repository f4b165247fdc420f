import type * as fs from "node:fs";
import type { StoredAccess } from "../../../../lib/contracts/provisioner-access";
import { declaredOf } from "../../../../client/cluster/provisioners/machines";

jest.mock("node:fs", () => {
  const real = jest.requireActual<typeof fs>("node:fs");
  const closed =
    (call: (...args: never[]) => unknown) =>
    (...args: never[]) => {
      if (String(args[0]).startsWith("/home/colleague/"))
        throw Object.assign(new Error(), { code: "EACCES" });
      return call(...args);
    };
  return { ...real, accessSync: closed(real.accessSync), lstatSync: closed(real.lstatSync) };
});

const STORED = { hosts: "", user: "me", port: "22", key_file: "/no/key", bastion: "", bastion_port: "2222" };
const declared = (stored: Partial<typeof STORED>, more: Partial<StoredAccess> = {}) =>
  declaredOf({ ...more, stored: { ...STORED, ...stored } });

describe("the logins in a state", () => {
  it("name machines and a bastion with logins of their own", () => {
    const hosts = "10.0.0.4/i-4 10.0.0.5/nas_2/nas/ops/2201//my%20keys/nas";

    expect(declared({ hosts, bastion: "jump/guest/~/.ssh/jump" })).toMatchObject({
      machines: [
        { host: "10.0.0.4", record: "i-4" },
        {
          host: "10.0.0.5",
          record: "nas_2",
          name: "nas",
          user: "ops",
          port: "2201",
          keyFile: "/my keys/nas",
        },
      ],
      bastion: { host: "jump", port: "2222", user: "guest", keyFile: "~/.ssh/jump" },
    });
  });

  it("give way to the program's key if theirs is on another computer", () => {
    process.env.TF_VAR_test_key = "/of/variable";
    const keyOf = (key_file: string, keyVariable?: string) =>
      declared({ key_file }, { keyFile: "/of/program", keyVariable }).keyFile;

    expect([keyOf(__filename), keyOf("/no/key"), keyOf("/no/key", "TF_VAR_test_key")]).toEqual([
      __filename,
      "/of/program",
      "/of/variable",
    ]);
  });

  it("give way to it if theirs is in a home that this user may not enter", () => {
    const key_file = "/home/colleague/.ssh/key";

    expect(declared({ key_file }, { keyFile: "/of/program" }).keyFile).toBe("/of/program");
  });
});
