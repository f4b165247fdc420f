import { spawnSync } from "node:child_process";

import { settingTexts } from "../setting-texts";
import { nodeEnv } from "../../../lib/machine/setup/machine-user-data";

describe("nodeEnv", () => {
  it("has one line for each value, sorted by key", () => {
    expect(nodeEnv({ MASTERS: "10.0.0.4 10.0.0.20", CLUSTER_NAME: "demo", EMPTY: "" })).toBe(
      'CLUSTER_NAME="demo"\nEMPTY=""\nMASTERS="10.0.0.4 10.0.0.20"\n',
    );
  });

  it("does not depend on the order of the values", () => {
    expect(nodeEnv({ A: "1", B: "2", A_B: "3" })).toBe(nodeEnv({ A_B: "3", B: "2", A: "1" }));
  });

  it("reaches a shell as it was", async () => {
    const settings = await settingTexts();
    const words = Object.keys(settings).map((key) => `"$${key}"`);
    const script = `set -eu\n${nodeEnv(settings)}\nprintf '%s\\0' ${words.join(" ")}`;

    const { stdout } = spawnSync("bash", ["-c", script], { encoding: "utf8" });

    expect(stdout.split("\0").slice(0, -1)).toEqual(Object.values(settings));
  });

  test.each(["", "key", "1KEY", "KEY-1", "KEY\n"])("fails when a key is %j", (key) => {
    expect(() => nodeEnv({ [key]: "" })).toThrow(
      new Error(`node.env: a key must be upper case, got ${JSON.stringify(key)}`),
    );
  });

  test.each(['"', "$HOME", "`id`", "a\\b", "a\nb", "a'b", "é", "a!b", "a*", "~"])(
    "fails when a value is %j, which bash and systemd may read differently",
    (value) => {
      expect(() => nodeEnv({ KEY: value })).toThrow(
        new Error(
          `node.env: 'KEY' must hold only letters, digits, spaces and _.,:;/@+=[]()-, got ${JSON.stringify(value)}`,
        ),
      );
    },
  );
});
