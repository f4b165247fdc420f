import {
  modesFor,
  namespaceMode,
  refusalMessage,
  requireLinux,
} from "../../../../simulation/aws/account/namespace";
import { namespaceFix } from "../../../../client/system/namespaces";

describe("namespaceMode", () => {
  it("finds a way on this host, without a user namespace for root where it can", async () => {
    const mode = await namespaceMode();

    expect(modesFor(process.getuid?.())).toContain(mode);
  });
});

describe("modesFor", () => {
  it.each([
    [0, ["namespaces as root", "user namespaces"]],
    [1000, ["user namespaces with subordinate ids", "user namespaces"]],
    [undefined, ["user namespaces with subordinate ids", "user namespaces"]],
  ])("user %p tries %p", (uid, names) => {
    expect(modesFor(uid).map((mode) => mode.name)).toEqual(names);
  });
});

describe("requireLinux", () => {
  it("accepts Linux", () => {
    expect(() => requireLinux("linux")).not.toThrow();
  });

  it("fails on other systems, with the fix", () => {
    expect(() => requireLinux("darwin")).toThrow('Linux namespaces, got platform "darwin"');
  });
});

describe("refusalMessage", () => {
  it("lists each method with its error, and the fix", () => {
    expect(refusalMessage(['user namespaces: "unshare: unshare failed: Operation not permitted"'])).toBe(
      "rehearsal: this host does not allow isolated machines, " +
        'got user namespaces: "unshare: unshare failed: Operation not permitted"; ' +
        namespaceFix(),
    );
  });
});
