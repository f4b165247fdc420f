import { readFileSync } from "node:fs";

import { MESOS_MASTER_PORT } from "../../lib/contracts/ports";
import { Sandbox, shipped } from "./sandbox";

describe("run-once's requests to Mesos", () => {
  let sandbox: Sandbox;
  let root: string;

  beforeEach(() => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
  });

  afterEach(() => sandbox.remove());

  function call(expression: string) {
    const script = sandbox.write(
      "call",
      `set -euo pipefail\nsource '${root}/lib/launcher.sh'\nsource '${root}/lib/mesos.sh'\n${expression}\n`,
    );
    return sandbox.run(script, []);
  }

  it("go to the port of the table", () => {
    expect(readFileSync(shipped("mesos/launcher/lib/mesos.sh"), "utf8")).toContain(
      `\nMESOS_MASTER_PORT=${MESOS_MASTER_PORT}\n`,
    );
  });

  it.each([
    ["zk://10.0.0.4:2181/mesos", ["10.0.0.4:5050"]],
    [
      "zk://10.0.0.20:2181,10.0.0.36:2181,10.0.0.52:2181/mesos",
      ["10.0.0.4:5050", "10.0.0.20:5050", "10.0.0.36:5050", "10.0.0.52:5050"],
    ],
    ["zk://mesos:se@cret@zoo.internal:2181/a/b", ["10.0.0.4:5050", "zoo.internal:5050"]],
    ["10.0.0.7:15050", ["10.0.0.7:15050"]],
    ["master@10.0.0.7:5050", ["10.0.0.7:5050"]],
  ])("go, for %s, to this host and to each host of it", async (url, masters) => {
    sandbox.write("launcher/etc/master", url);

    expect(await call("mesos_masters")).toEqual({
      code: 0,
      stdout: masters.map((master) => `${master}\n`).join(""),
      stderr: "",
    });
  });

  it("go to this host, then to others until one answers, each with a time limit", async () => {
    sandbox.write("launcher/etc/master", "zk://10.0.0.20:2181,10.0.0.36:2181,10.0.0.52:2181/mesos");
    sandbox.command("curl", `[[ $* == *10.0.0.36* ]] && echo '{"answer":1}' || exit 28`);

    expect(await call("mesos_ask /state")).toMatchObject({ code: 0, stdout: '{"answer":1}\n' });
    const limits = ["--connect-timeout", "2", "--max-time", "5"];
    expect(sandbox.calls("curl")).toEqual(
      ["10.0.0.4", "10.0.0.20", "10.0.0.36"].map((host) => [
        "--fail",
        "--silent",
        ...["--noproxy", "*"],
        "--location-trusted",
        ...limits,
        `${host}:5050/state`,
      ]),
    );
  });

  it("pass the login in a file, if there is one", async () => {
    const config = sandbox.write("secrets/curl", 'user = "operator:secret"\n');
    sandbox.command("curl", "echo {}");
    await call("mesos_ask /state; mesos_read 10.0.1.5:5051/files/read .");

    const calls = sandbox.calls("curl").map((args) => args.slice(args.indexOf("--config"), -1));
    expect(calls).toEqual([
      ["--config", config],
      ["--config", config],
    ]);
  });

  it("use the operator's login to read and the launcher's to change, and keep logins out of arguments", async () => {
    const config = sandbox.write("secrets/curl", 'user = "operator:secret"\n');
    sandbox.write("secrets/launcher-secret", "other");
    // of several the last one counts
    const last = "while (($# > 1)); do [[ $1 != --config ]] || file=$2; shift; done";
    sandbox.command("curl", `${last}; cat "$file"; echo " $1"`);
    const end = "mesos_end_frameworks it F1 2>/dev/null";
    const asked = await call(`mesos_ask /state; ${end}; mesos_ask /slaves`);

    expect(asked.stdout.replace(/ [^ /]*:5050/g, " ")).toBe(
      [
        'user = "operator:secret"\n /state\n',
        'user = "launcher:other"\n /teardown\n',
        'user = "operator:secret"\n /slaves\n',
      ].join(""),
    );
    expect(sandbox.calls("curl").filter((args) => args.join().includes("other"))).toEqual([]);
    expect(sandbox.calls("curl")[2]).toContain(config);
  });

  it("use the operator's login for changes too if the launcher has no password of its own", async () => {
    const config = sandbox.write("secrets/curl", 'user = "operator:secret"\n');
    sandbox.command("curl", "echo {}");
    await call("mesos_end_frameworks it F1");

    expect(sandbox.calls("curl")[0]).toEqual(expect.arrayContaining(["--config", config]));
  });

  it("fail when no master answers", async () => {
    expect(await call("mesos_ask /state")).toMatchObject({ code: 1, stdout: "" });
  });
});
