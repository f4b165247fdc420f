import { execFileSync } from "node:child_process";
import { cpSync, readdirSync } from "node:fs";
import { Sandbox, shipped } from "../sandbox";

const ROOT = "opt/cdktf-mesos/router";
const NODE_LIBRARY = "opt/cdktf-mesos/lib/node.sh";
const PATHS = /\/(?:(?:opt|etc|run)\/cdktf-mesos|run\/mesos-router|etc\/systemd|proc\/net)/g;
const EARLIER = ["bin/follow-routes", "lib/copies.lua", "lib/haproxy.jq"];

describe("set-up-router on an agent that has another version of the router", () => {
  let box: Sandbox;
  const install = () => box.run(box.path("upload/bin/set-up-router"), ["install"]);
  const installed = () =>
    ["bin", "lib"].flatMap((folder) =>
      readdirSync(box.path(ROOT, folder)).map((name) => `${folder}/${name}`),
    );

  beforeEach(() => {
    box = new Sandbox();
    cpSync(shipped("machines/scripts/router"), box.path("upload"), { recursive: true });
    cpSync(shipped(`machines/rootfs/common/${NODE_LIBRARY}`), box.path(NODE_LIBRARY));
    for (const file of ["upload/bin/set-up-router", "upload/lib/router.sh", NODE_LIBRARY])
      box.write(file, box.read(file).replace(PATHS, `${box.directory}$&`), 0o755);
    for (const file of ["agent.js", "settings.json", "secrets.json"]) box.write(`upload/${file}`, "{}");
    for (const file of EARLIER) box.write(`${ROOT}/${file}`, "earlier");
    for (const file of ["etc/systemd/system/mesos-router.service", "run/mesos-router/private/routes"])
      box.write(file, "");
    box.write("etc/cdktf-mesos/node.env", "NODE_ROLE=agent\n");
    for (const command of ["ss", "haproxy", "sync"]) box.command(command, "");
    box.command("systemctl", `echo "$* $(head -c 7 ~/${ROOT}/lib/copies.lua)" >>~/steps`);
  });
  afterEach(() => box.remove());

  it("replaces the follower and its files, and leaves HAProxy running", async () => {
    execFileSync("mkfifo", [box.path("run/mesos-router/private/log")]);

    expect(await install()).toMatchObject({ code: 0, stderr: "" });
    expect(installed()).toContain("lib/agent.js");
    expect(installed().filter((file) => EARLIER.includes(file))).toEqual(["lib/copies.lua"]);
    expect(box.read("steps").match(/.*(?:stop|start).*/g)).toEqual([
      "restart mesos-router-follow.service -- Part",
    ]);
  });

  it.each([
    ["{}", ["try-restart mesos-router.service"]],
    ['{ "requestLog": false }', []],
  ])("restarts a HAProxy without the pipe only if the settings %s have a log", async (settings, first) => {
    box.write("upload/settings.json", settings);

    expect(await install()).toMatchObject({ code: 0, stderr: "" });
    expect(box.read("steps").match(/.*start \S+/g)).toEqual([
      ...first,
      "restart mesos-router-follow.service",
    ]);
  });

  it("writes its files to the disk although another program's draft vanishes", async () => {
    box.write("etc/systemd/system/other.service.new", "");
    box.command("sync", 'rm -f ~/etc/systemd/system/*.new; stat "$@" >/dev/null && echo "$1" >~/synced');

    expect(await install()).toMatchObject({ code: 0, stderr: "" });
    expect(box.read("synced")).toBe("--file-system\n");
  });

  it("installs a router with IPv6 networks on a kernel without IPv6, and says what it serves", async () => {
    box.write("upload/settings.json", '{ "ipv6Cidrs": ["192.0.2.0/24", "::/0"] }');

    expect(await install()).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/IPv6 turned off.*only the IPv4/),
    });
    expect(installed()).toContain("lib/agent.js");
  });

  it.each([
    ["check", 0],
    ["check-ipv6", 1],
  ])("%s exits with %i for a program at port 80 of an IPv6 address", async (verb, code) => {
    box.command("ss", `echo 'LISTEN 0 511 [2001:db8::1]:80 *:* users:(("nginx",pid=9999999,fd=3))'`);

    expect((await box.run(box.path("upload/bin/set-up-router"), [verb])).code).toBe(code);
  });

  it("keeps the machine's own connections on IPv4 if it is told to", async () => {
    box.command("nft", "");

    expect((await box.run(box.path("upload/bin/set-up-router"), ["install", "--only-ipv4-out"])).code).toBe(
      0,
    );
    expect(installed()).toContain("lib/only-ipv4.nft");
    expect(box.read("steps")).toContain("restart mesos-router-only-ipv4.service");
  });

  it.each([
    ["{}", 0],
    ['{ "ipv6Cidrs": ["::/0"] }', 1],
  ])(
    "with the settings %s and a program at port 80 of an IPv6 address, exits with %i",
    async (settings, code) => {
      box.write("proc/net/if_inet6", "");
      box.write("upload/settings.json", settings);
      box.command("ss", `echo 'LISTEN 0 511 [2001:db8::1]:80 *:* users:(("nginx",pid=9999999,fd=3))'`);

      expect((await install()).code).toBe(code);
    },
  );

  it.each([
    ["", true],
    ["00000000000000000000000000000001 01 80 10 80 lo\n", false],
  ])("with the IPv6 addresses %j, says that IPv6 is off: %s", async (addresses, isOff) => {
    box.write("proc/net/if_inet6", addresses);
    box.write("upload/settings.json", '{ "ipv6Cidrs": ["::/0"] }');
    const { code, stderr } = await install();

    expect([code, stderr.includes("IPv6 turned off")]).toEqual([0, isOff]);
  });

  it.each(["check", "install"])("refuses to %s while another program has port 443", async (verb) => {
    box.command("ss", `echo 'LISTEN 0 511 *:443 *:* users:(("nginx",pid=9999999,fd=3))'`);

    expect(await box.run(box.path("upload/bin/set-up-router"), [verb])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("nginx (process 9999999) listens on *:443"),
    });
    expect([installed(), box.calls("systemctl")]).toEqual([EARLIER, []]);
  });
});
