import { spawnSync } from "node:child_process";

import { bastionLogin } from "../../../../client/cluster/ssh/login";
import { proxyOption } from "../../../../client/cluster/ssh/ssh-args";

describe("bastionLogin", () => {
  it("has the same user and key, and the bastion's own port and record of host keys", () => {
    const bastion = { host: "203.0.113.20", port: 2222 };
    const cluster = { user: "ubuntu", privateKeyFile: "/key" };

    expect(bastionLogin(cluster, bastion)).toEqual({
      user: "ubuntu",
      keyFile: "/key",
      address: "203.0.113.20",
      port: "2222",
      record: "203.0.113.20:2222",
    });
  });
});

describe("proxyOption", () => {
  it("passes every argument on as it is", () => {
    const args = ["-i", "/my key's $HOME/100%", "-o", 'IdentityAgent="/tmp/a b"', "ubuntu@203.0.113.20"];
    const option = proxyOption(args);

    expect(option).toMatch(/^ProxyCommand=ssh -W %h:%p /);
    // ssh replaces what follows a percent sign, and runs the rest in a shell.
    const command = option.replace("ProxyCommand=ssh -W %h:%p", "printf '%s\\n'").replaceAll("%%", "%");
    expect(spawnSync("sh", ["-c", command], { encoding: "utf8" }).stdout.split("\n")).toEqual([...args, ""]);
  });
});
