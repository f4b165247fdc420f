/** The steps of a destroy on the masters. */
import { createHash } from "node:crypto";
import { readdirSync } from "node:fs";
import { EXIT_CODES } from "../../../../machines/protocol/exit-codes";
import type { StoredAccess } from "../../../../lib/contracts/provisioner-access";
import type { ProvisionerInputs } from "../../../../lib/contracts/provisioner-inputs";
import { makeKeyPair } from "../../../../simulation/aws/account/key-pair";
import { Sandbox } from "../../../rootfs/sandbox";
import { apiScript } from "../../../support/fake-launcher";
import { inEachLoginShell, sshInto } from "../../../support/login-shells";
import { runProvisioner } from "./support";

const KEY = makeKeyPair("").private;
const [ONE, TWO] = ["10.0.0.4/i-4", "10.0.0.4/i-4 10.0.0.5/i-5"];
const owner = { id: "1", stack: "blog" };

let sandbox: Sandbox;

beforeEach(() => {
  sandbox = new Sandbox();
  sandbox.command("sleep", "");
  sandbox.command("sudo", 'exec "$@"');
  sandbox.write("demo key", KEY, 0o600);
  sandbox.write("there/.cdktf-mesos/launcher/etc/master", "");
  reach();
});

afterEach(() => sandbox.remove());

/** An ssh that runs the command here, after some lines. Its log is `$log`. */
function reach(before = "", ssh = sshInto("sh")): void {
  const log = "for word; do [[ $last != -E ]] || log=$word; last=$word; done";
  sandbox.command(
    "ssh",
    `${log}\nexport HOST=\${*: -2:1}; ${before}\nexport HOME='${sandbox.path("there")}'; cd\n${ssh}`,
  );
}

const refuses = (host: string, why: string) =>
  `[[ $HOST != *${host} ]] || { echo '${why}' >>"$log"; exit 255; }`;

function serve(cases = ""): void {
  sandbox.write(
    "my launcher/bin/api",
    `#!/usr/bin/env bash\n${apiScript(`${cases}\nremove-task*) echo '{}' ;;`)}`,
    0o755,
  );
}

function masters(hosts: string, more: Partial<StoredAccess> = {}) {
  const stored = {
    hosts,
    user: "ubuntu",
    port: "22",
    key_file: sandbox.path("demo key"),
    bastion: "",
    bastion_port: "22",
  };
  return { access: { stored, ...more }, root: sandbox.path("my launcher") };
}

function remove(
  hosts = TWO,
  more: Partial<ProvisionerInputs["remove-task"]> = {},
  env: Record<string, string> = {},
) {
  return runProvisioner(
    sandbox,
    "remove-task",
    {
      ...masters(hosts),
      name: "web",
      owner,
      elsewhere: [],
      stack: "shop",
      sources: { project: ".", folders: {} },
      ...more,
    },
    env,
  );
}

const ELSEWHERE = [
  { name: "web-db", isJob: true, stack: "other" },
  { name: "web", isJob: false, stack: "shop" },
];

describe("the removal of a task", () => {
  it("asks all masters at once, and names its owner and the stack that declares it now", async () => {
    const both = "echo >>~/arrived; until (($(wc -l <~/arrived) == 2)); do :; done";
    serve(`remove-task*) ${both}; echo '{"keptFor":{"stack":"shop","isDeployed":false}}' ;;`);

    const { code, stderr } = await remove(TWO, { elsewhere: ELSEWHERE });

    expect([code, stderr]).toEqual([0, expect.stringContaining("it will belong to the stack shop")]);
    const params = { name: "web", owner, successor: { stack: "shop", kind: "service" } };
    const [first = "", ...others] = sandbox.read("there/requests").trimEnd().split("\n");
    expect(others).toEqual([first]);
    expect(JSON.parse(first.replace("remove-task ", ""))).toEqual({
      ...params,
      by: expect.objectContaining({ stack: "shop" }),
    });
  });

  it("counts each result", async () => {
    serve("remove-task*) [[ $HOST != *.5 ]] && echo '{}' || { echo 'web still runs'; false; } ;;");
    reach(refuses(".4", "No route to host"));

    const { code, stderr } = await remove(`${TWO} 10.0.0.6/i-6`);

    expect(code).toBe(1);
    for (const part of ["web still runs", "not reached: 10.0.0.4;", "failed on 1 of 2"])
      expect(stderr).toContain(part);
  });

  it("succeeds if one master was reached, and sends nothing to one with another host key", async () => {
    serve();
    sandbox.write(".cdktf-mesos/known_hosts.d/i-4", "i-4 ssh-ed25519 AAAAC3\n");
    reach(
      refuses(
        ".4",
        "Host key for i-4 has changed and you have requested strict checking.\nHost key verification failed.",
      ),
    );

    expect(await remove()).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/accept-host-key i-4\n.*not reached: 10.0.0.4;/),
    });
  });

  it.each([
    ["i-9", 0, "i-4 was replaced by i-9"],
    ["10.0.0.9", 1, "if the two have exchanged"],
  ])("asks no machine that has taken the place of a master, and is known as %s", async (id, code, text) => {
    const { public: key } = makeKeyPair("");
    sandbox.write(".cdktf-mesos/known_hosts.d/i-4", `i-4 ${makeKeyPair("").public}\n`);
    sandbox.write(`.cdktf-mesos/known_hosts.d/${id}`, `${id} ${key}\n`);
    const hash = createHash("sha256")
      .update(Buffer.from(key.split(" ")[1] ?? "", "base64"))
      .digest("base64");
    const changed =
      "Host key for i-4 has changed and you have requested strict checking.\nHost key verification failed.";
    reach(refuses(".4", `SHA256:${hash.replace(/=$/, "")}.\n${changed}`));

    expect(await remove(ONE)).toMatchObject({ code, stderr: expect.stringContaining(text) });
  });

  it("fails with the fix if no master was reached, after some tries if sshd turns it away", async () => {
    reach(refuses("", "kex_exchange_identification: read: Connection reset by peer"));

    expect(await remove(ONE)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("CDKTF_MESOS_FORGET_CLUSTER=true"),
    });
    expect(sandbox.calls("ssh")).toHaveLength(5);
  });

  it("tries masters that are gone only once, and needs none of them", async () => {
    reach(refuses("", "Connection refused"));

    const run = await remove(TWO, masters(TWO, { gone: ["10.0.0.4", "10.0.0.5"] }));

    expect(run).toMatchObject({ code: 0, stderr: expect.stringContaining("do not come back") });
    expect(sandbox.calls("ssh")).toHaveLength(2);
  });

  it("fails if a login succeeds, and the command did not run", async () => {
    sandbox.command("ssh", "echo 'fish: Missing end' >&2");

    expect(await remove(ONE)).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/chsh\n.*failed on 1 of 1/),
    });
  });

  it("succeeds on a master without a launcher", async () => {
    expect(await remove(ONE)).toEqual({ code: 0, stdout: "", stderr: "" });
  });

  it("takes the key that the stack declares now if that of the last deploy is on another computer", async () => {
    const key = sandbox.path("demo key");
    const codeWith = async (keyFile: string, env = {}) => {
      const { stored } = masters(ONE).access;
      const access = {
        stored: { ...stored, key_file: "/home/runner/key" },
        keyFile,
        keyVariable: "TF_VAR_key",
      };
      return (await remove(ONE, { access }, env)).code;
    };

    expect([
      await codeWith(key),
      await codeWith("~/default", { TF_VAR_key: key }),
      await codeWith(""),
    ]).toEqual([0, 0, 1]);
  });
});

describe("a master of an older format", () => {
  const install = (...names: string[]): void =>
    names.forEach((name) =>
      sandbox.write(`my launcher/bin/${name}`, `#!/bin/sh\necho ${name} "$@"\n`, 0o755),
    );

  inEachLoginShell("gets the owner and the successor as words", async (ssh) => {
    reach("", ssh);
    install("release-service", "stop-service");

    expect(await remove(ONE, { elsewhere: ELSEWHERE })).toMatchObject({
      code: 0,
      stderr: "release-service web 1/blog service:shop\n",
    });
  });

  it("gets neither if it knows no owners, and loses the uploads of this stack's task only", async () => {
    install("stop-service");
    for (const file of ["web.json", "web.1.secrets", "web.2.secrets", "webs.json"])
      sandbox.write(`there/.cdktf-mesos/${file}`, "");

    expect(await remove(ONE)).toMatchObject({ code: 0, stderr: "stop-service web\n" });
    expect(readdirSync(sandbox.path("there/.cdktf-mesos"))).toEqual([
      "launcher",
      "web.2.secrets",
      "webs.json",
    ]);
  });

  it("is recognized also if sudo prints a warning", async () => {
    sandbox.command(
      "sudo",
      'echo "sudo: unable to resolve host box: Name or service not known" >&2; exec "$@"',
    );
    install("stop-service");

    expect(await remove(ONE)).toMatchObject({ code: 0, stderr: expect.stringContaining("stop-service web") });
  });

  it("uninstalls its launcher", async () => {
    install("uninstall-launcher");

    const { stderr } = await runProvisioner(sandbox, "uninstall-launcher", {
      ...masters(ONE),
      owner,
      declared: ["web"],
    });

    expect([stderr, readdirSync(sandbox.path("there"))]).toEqual(["uninstall-launcher 1/blog web\n", []]);
  });
});

it("the removal of the launcher leaves nothing in the user's home", async () => {
  serve();

  expect(
    await runProvisioner(sandbox, "uninstall-launcher", { ...masters(ONE), owner, declared: [] }),
  ).toMatchObject({
    code: 0,
  });
  expect(readdirSync(sandbox.path("there"))).toEqual(["requests"]);
});

it("an agent is removed even if its tasks cannot be moved", async () => {
  serve("drain-agent*) echo 'no room'; false ;;");

  expect(
    await runProvisioner(sandbox, "drain-agent", { ...masters(ONE), address: "10.0.1.1" }),
  ).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/^no room\n.*\nits tasks end with the machine/),
  });
});

it("the removal of a volume deletes only data that the program allows, and fails only if that deletion fails", async () => {
  const removeVolume = (fate: string, more: Partial<ProvisionerInputs["remove-volume"]> = {}) =>
    runProvisioner(sandbox, "remove-volume", {
      ...masters("nas/nas"),
      root: "/node",
      resource: "volume-db@nas",
      folder: "/volumes/db",
      fate,
      kept: [],
      ...more,
    });
  sandbox.command("sudo", `[[ \${*: -1} != old ]] || exit ${EXIT_CODES.takenVolume}`);
  sandbox.command("ssh", "exit 255");

  expect((await removeVolume("delete", { access: masters("nas/nas", { gone: ["nas"] }).access })).code).toBe(
    0,
  );
  expect(sandbox.calls("ssh")).toEqual([]);
  expect([(await removeVolume("keep")).code, (await removeVolume("delete", { isOnAws: true })).code]).toEqual(
    [0, 0],
  );
  expect(await removeVolume("delete")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("was not deleted"),
  });

  reach();
  expect((await removeVolume("delete", { kept: ["other", "db"] })).stderr).toContain(
    "sudo rm -r /volumes/db\n",
  );
  expect((await removeVolume("delete", { kept: ["db-2"] })).stderr).toContain("is deleted");
  expect((await removeVolume("delete", { owner: "old" })).stderr).toContain(
    "another stack has taken it over",
  );
  expect(sandbox.calls("sudo").map((words) => words.join(" "))).toEqual(
    ["keep", "delete", "delete old"].map(
      (rest) => `/node/bin/volumes release volume-db@nas /volumes/db ${rest}`,
    ),
  );
});

it("the removal of a volume on AWS refuses a move to a stack that would not get its data", async () => {
  const removeVolume = (fate: string, name: string, usesKeptData: boolean) =>
    runProvisioner(sandbox, "remove-volume", {
      ...masters("nas/nas"),
      root: "/node",
      resource: "volume-db@nas",
      folder: "/volumes/db",
      fate,
      kept: [],
      isOnAws: true,
      successors: [{ name, stack: "shop", usesKeptData }],
    });
  sandbox.command("sudo", "");
  reach();

  for (const [fate, usesKeptData, fix] of [
    ["keep", false, "Set 'useKeptData'"],
    ["discard", true, "It has 'deleteOnRemoval'"],
    ["delete", true, "It is a folder"],
  ] as const)
    expect(await removeVolume(fate, "db", usesKeptData)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(fix),
    });
  expect(sandbox.calls("sudo")).toEqual([]);
  expect([
    (await removeVolume("keep", "db", true)).code,
    (await removeVolume("discard", "other", false)).code,
  ]).toEqual([0, 0]);
});
