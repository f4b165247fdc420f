import { readFileSync } from "node:fs";
import { join } from "node:path";
import { scriptLine } from "../../client/cluster/ssh/stream";
import { SEAL } from "../../machines/protocol/backup-format";
import { VOLUME_CLAIMS } from "../../lib/contracts/claims";
import { TABLE_NAME } from "../../machines/agent/addresses/rules";
import { ROLES_FOLDER } from "../../machines/agent/roles/renew-credentials";
import { NODE_JS_FOLDER, UNWALLED_FILE } from "../../lib/contracts/file-paths";
import { FORMAT } from "../../lib/contracts/format";
import { EXECUTE_ADDRESS, RECORD_SERVERS } from "../../lib/contracts/ports";
import { HTPASSWD_LINE, STATE_PATH } from "../../lib/contracts/router";
import { EXIT_CODES } from "../../machines/protocol/exit-codes";
import { DEFAULT_CAPABILITIES } from "../../lib/task/properties/limit-checks";
import { LOOK_MS, MOST_HELD, RELEASE_MS } from "../../simulation/rehearsal/router/holds";

const ROUTER = "machines/scripts/router/lib";
const AGENT = "machines/rootfs/agent/opt/cdktf-mesos";
const UNITS = "machines/rootfs/agent/etc/systemd/system";

const read = (file: string): string => readFileSync(join(__dirname, "../..", file), "utf8");

/** The first group of a pattern in a file. */
function find(file: string, pattern: RegExp): string {
  const found = pattern.exec(read(file))?.[1];
  if (found === undefined) throw new Error(`${file} must match ${pattern}`);
  return found;
}

describe("a script that repeats a value of the TypeScript code", () => {
  it.each([
    ["machines/rootfs/common/opt/cdktf-mesos/lib/node.sh", `NODE_FORMAT=${FORMAT}\n`],
    [`${ROUTER}/../bin/set-up-router`, `ROUTER_FORMAT=${FORMAT}\n`],
    ["machines/scripts/backups/bin/volume-data", `CUT_OFF=${EXIT_CODES.cutOff}\n`],
    ["machines/scripts/backups/bin/volume-data", `SEAL='${SEAL.trimEnd()}'\n`],
    ["machines/rootfs/common/opt/cdktf-mesos/lib/artifacts.sh", `folder=${NODE_JS_FOLDER} `],
    ["machines/rootfs/host/opt/cdktf-mesos/bin/remove-node", `rm -r ${NODE_JS_FOLDER};`],
    ["machines/scripts/volumes/bin/volumes", VOLUME_CLAIMS.replace("/etc/cdktf-mesos", "CLAIMS=$NODE_ETC")],
    [`${AGENT}/bin/prepare-agent`, `UNWALLED=${UNWALLED_FILE}\n`],
    ["client/cluster/bin/enter-task", `"${ROLES_FOLDER}/`],
    [`${UNITS}/mesos-network.service`, ROLES_FOLDER.replace("/run/", " ")],
    [`${ROUTER}/router.sh`, `ROUTER_STATE_PATH=${STATE_PATH}\n`],
    [`${ROUTER}/copies.lua`, `MOST_HELD = ${MOST_HELD} `],
    [`${ROUTER}/copies.lua`, `LOOK_MS = ${LOOK_MS} `],
    [`${ROUTER}/copies.lua`, `GAP_MS = { least = ${RELEASE_MS},`],
    [`${AGENT}/lib/master-ports.nft`, `ip daddr ${EXECUTE_ADDRESS} `],
    [`${UNITS}/mesos-dns.service`, RECORD_SERVERS.map((address) => `mesos-dns@${address}.service`).join(" ")],
    [`${UNITS}/mesos-agent.service`, `{"capabilities":${JSON.stringify(DEFAULT_CAPABILITIES)}}`],
  ])("%s has %j", (file, text) => {
    expect(read(file)).toContain(text);
  });

  it("accepts the same lines of an htpasswd file", () => {
    const inJq = HTPASSWD_LINE.source
      .replaceAll("(?:", "(")
      .replaceAll("\\d", "0-9")
      .replace(/\\([${}])/g, "[$1]");

    expect(find(`${ROUTER}/extended.jq`, /def is_user:\s+test\("(.*)"\)/)).toBe(inJq);
  });

  it("deletes the table of fixed addresses", () => {
    const script = "machines/rootfs/common/opt/cdktf-mesos/lib/forget.sh";

    expect(TABLE_NAME).toMatch(new RegExp(find(script, /\^table \\w\+ ([^/]+)/)));
  });

  it("connects to the benchmark's simulated Mesos", () => {
    expect(find("development/bench/launcher/bin/mesos-execute", /127\.0\.0\.1\/(\d+)/)).toBe(
      find("development/bench/launcher/simulated-mesos.ts", /EXECUTE_PORT = (\d+)/),
    );
  });
});

it("sends the longest script in a command line that leaves space for arguments in one packet of SSH", () => {
  expect(scriptLine(join(__dirname, "../../client/cluster/bin/volume-data"), []).length).toBeLessThan(25_000);
});
