import { createHash } from "node:crypto";
import { existsSync } from "node:fs";

import type { StoredAccess } from "../../../../lib/contracts/provisioner-access";
import { makeKeyPair } from "../../../../simulation/aws/account/key-pair";
import { Sandbox } from "../../../rootfs/sandbox";
import { runProvisioner } from "./support";

const [KEY, OLD, NEW] = [makeKeyPair(""), makeKeyPair(""), makeKeyPair("")];
const RECORDS = ".cdktf-mesos/known_hosts.d";
const HEADING = "# all host keys, as the machine told them at";

const NO_ROUTE = "192.168.1.12 could not be reached at 192.168.1.12: No route to host\n";
const STAYS = `Mesos was not removed from 192.168.1.12. Run this again once the host can be reached.
If it does not come back, add it to 'gone' of the cluster, and run this again. In cdktf.json, that is a key of "hosts":
  "gone": ["192.168.1.12"]
If it has only moved to another address, keep its name: { "name": "192.168.1.12", "host": "NEW_ADDRESS" }
`;

describe("clean-host", () => {
  let sandbox: Sandbox;

  beforeEach(() => {
    sandbox = new Sandbox();
    sandbox.command("sleep", "");
    // spare-docker would look at this machine
    sandbox.command("sudo", '[[ $1 == bash ]] || exec "$@"');
    sandbox.write(`${RECORDS}/192.168.1.12`, `${HEADING} 192.168.1.12\n192.168.1.12 ${OLD.public}\n`);
  });
  afterEach(() => sandbox.remove());

  function clean(
    gone = "",
    { list = "192.168.1.12/192.168.1.12", clusters = "", hosts = [] as StoredAccess["hosts"] } = {},
  ) {
    const key_file = sandbox.write("key", KEY.private, 0o600);
    const stored = { hosts: list, user: "me", port: "22", key_file, bastion: "", bastion_port: "22" };
    const access = { stored, hosts, gone: gone.split(" ") };
    return runProvisioner(sandbox, "clean-host", { access, root: sandbox.path("node"), clusters });
  }
  const isRecorded = () => existsSync(sandbox.path(`${RECORDS}/192.168.1.12`));

  /** A host that shows this key and runs commands here. ssh refuses another key than the recorded one. */
  function hostShows(key: string): void {
    const print = createHash("sha256").update(Buffer.from(key.split(" ")[1] as string, "base64"));
    const said = [
      `SHA256:${print.digest("base64").replace(/=$/, "")}.`,
      "Host key for 192.168.1.12 has changed and you have requested strict checking.",
      "Host key verification failed.",
    ].join("\n");
    sandbox.command(
      "ssh",
      `for option; do case $option in UserKnownHostsFile=*) file=\${option#*\\"} ;; esac; done
      if [[ -s \${file%\\"} ]] && ! grep -qF '${key}' "\${file%\\"}"; then echo '${said}' >>"$4"; exit 255; fi
      cd '${sandbox.directory}' && exec bash -c "$option"`,
    );
  }

  it("removes the node, and forgets the host's keys", async () => {
    hostShows(OLD.public);
    sandbox.write("node/bin/remove-node", "#!/usr/bin/env bash\necho removed >&2\n", 0o755);

    expect(await clean()).toEqual({ code: 0, stdout: "", stderr: "removed\n" });
    expect(isRecorded()).toBe(false);
  });

  it("protects the owner's packages and Docker, before an earlier release's script can remove them", async () => {
    hostShows(OLD.public);
    sandbox.command("sudo", 'if [[ $1 == bash ]]; then cat >"$HOME/sent"; else exec "$@"; fi');
    sandbox.write("node/bin/remove-node", '#!/usr/bin/env bash\ncat "$HOME/sent" >&2\n', 0o755);

    expect((await clean()).stderr).toMatch(
      /# Corrects the notes .*# Takes everything off the list .*# Leaves a Docker that/s,
    );
  });

  it("fails when the node cannot be removed, also on a host that does not come back", async () => {
    hostShows(OLD.public);
    sandbox.write("node/bin/remove-node", "#!/usr/bin/env bash\nexit 1\n", 0o755);

    expect(await clean("192.168.1.12")).toEqual({
      code: 1,
      stdout: "",
      stderr: "Mesos could not be removed from 192.168.1.12, see above; run this again\n",
    });
    expect(isRecorded()).toBe(true);
  });

  it("leaves a host alone that cannot be reached, only if it does not come back", async () => {
    sandbox.command("ssh", `echo 'No route to host' >>"$4"; exit 255`);

    expect(await clean("192.168.1.11")).toEqual({
      code: 1,
      stdout: "",
      stderr: `${NO_ROUTE}${STAYS}`,
    });
    expect(await clean("192.168.1.11 192.168.1.12")).toMatchObject({
      code: 0,
      stderr: `${NO_ROUTE}192.168.1.12 does not come back, so Mesos is not removed from it\n`,
    });
  });

  it.each(["Connection refused", "Connection reset"])(
    "tries a host in 'gone' only once after %s",
    async (error) => {
      sandbox.command("ssh", `echo '${error}' >>"$4"; exit 255`);

      expect(await clean("192.168.1.12")).toMatchObject({ code: 0 });
      expect(sandbox.calls("ssh")).toHaveLength(1);
    },
  );

  it("spares the node of another cluster, but not one that has this cluster's former name", async () => {
    sandbox.command("ssh", 'cd && exec sh -c "$(sed "s#/etc/cdktf-mesos/#$HOME/#" <<<"${!#}")"');
    sandbox.write("node.env", 'CLUSTER_NAME="blog"\n');
    sandbox.write("node/bin/remove-node", "#!/usr/bin/env bash\necho removed >&2\n", 0o755);

    expect(await clean("", { clusters: "blog-2 " })).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/^192.168.1.12 belongs to the cluster blog\n.* stays as it is.\n$/),
    });
    expect([sandbox.calls("sudo"), isRecorded()]).toEqual([[], true]);
    expect(await clean("", { clusters: "blog-2 blog" })).toMatchObject({ code: 0, stderr: "removed\n" });
  });

  it.each(["", "etc/systemd/system/mesos-task@.service", "etc/cdktf-mesos/secrets/cluster", "proc/7/comm"])(
    "removes a node whose name no release has recorded, unless it is in use: %j",
    async (sign) => {
      sandbox.command("ssh", 'cd && exec sh -c "$(sed -E "s# /(etc|proc)/# $HOME/\\1/#g" <<<"${!#}")"');
      sandbox.write("etc/cdktf-mesos/node.env", 'CLUSTER_NAME="blog"\n');
      sandbox.write("node/bin/remove-node", "#!/usr/bin/env bash\necho removed >&2\n", 0o755);
      if (sign) sandbox.write(sign, "mesos-executor\n");

      expect(await clean("", { clusters: "blog-2 UNKNOWN" })).toMatchObject({
        code: 0,
        stderr: sign ? expect.stringContaining("A renamed cluster") : "removed\n",
      });
    },
  );

  it("finds a host that has moved and got another login since the last deploy", async () => {
    hostShows(OLD.public);

    expect(
      await clean("", {
        hosts: [
          { name: "nas", host: "10.0.0.1" },
          { name: "192.168.1.12", host: "10.0.0.2", user: "ops", port: "2222" },
        ],
      }),
    ).toMatchObject({ code: 0 });
    expect(sandbox.calls("ssh")).toEqual([
      expect.arrayContaining(["2222", "ops@10.0.0.2", "HostKeyAlias=192.168.1.12"]),
    ]);
  });

  it("knows a host that does not come back by its name, as others may have its address", async () => {
    sandbox.command("ssh", `echo 'No route to host' >>"$4"; exit 255`);
    const list = "203.0.113.7/nas_2/nas//2202/";

    expect(await clean("203.0.113.7", { list })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('"gone": ["nas"]'),
    });
    expect(await clean("nas", { list })).toMatchObject({ code: 0 });
  });

  it("touches nothing when two hosts at one address have exchanged their ports", async () => {
    sandbox.write(`${RECORDS}/nas`, `${HEADING} 203.0.113.7 port 2202\nnas ${NEW.public}\n`);
    hostShows(NEW.public);

    expect(await clean("", { list: "203.0.113.7/192.168.1.12/192.168.1.12//2201/" })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("The key is that of nas"),
    });
  });

  it("treats a host with new keys and without a node as reinstalled", async () => {
    hostShows(NEW.public);

    expect(await clean()).toMatchObject({
      code: 0,
      stderr: "192.168.1.12 was reinstalled: it has new host keys, and no Mesos\n",
    });
    expect(isRecorded()).toBe(false);
  });

  it.each([
    [
      "another host of the cluster",
      () => sandbox.write(`${RECORDS}/192.168.1.13`, `192.168.1.13 ${NEW.public}\n`),
    ],
    ["a node with unknown keys", () => sandbox.write("node/bin/remove-node", "#!/usr/bin/env bash\n", 0o755)],
  ])("touches nothing when %s has the address", async (_, prepare) => {
    prepare();
    hostShows(NEW.public);
    const { code, stderr } = await clean();

    expect(code).toBe(1);
    expect(stderr).toMatch(/^192\.168\.1\.12 has a different host key than the recorded one/);
    expect(stderr.endsWith(STAYS)).toBe(true);
    expect(sandbox.calls("sudo")).toEqual([]);
    expect(isRecorded()).toBe(true);
  });
});
