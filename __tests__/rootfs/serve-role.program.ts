import { once } from "node:events";
import { existsSync, mkdirSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { ROLES_FOLDER } from "../../machines/agent/roles/renew-credentials";
import { LOGIN } from "../support/aws-api";
import { NodeSandbox } from "./node-sandbox";
import { eventually, type Run, shipped } from "./sandbox";

const SCRIPT = "opt/cdktf-mesos/bin/serve-role";
const FOLDER = `${ROLES_FOLDER}/c-1`;
const CREDENTIALS = JSON.stringify({ ...LOGIN, Expiration: "2099-01-01T00:00:00Z" });

describe("serve-role", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
    mkdirSync(sandbox.path(ROLES_FOLDER));
    sandbox.write("proc/self/cgroup", "0::/mesos/c-1/leaf\n");
    sandbox.relocate(SCRIPT, "/proc/self/cgroup");
    // The server ends soon after the sandbox.
    sandbox.write(SCRIPT, sandbox.read(SCRIPT).replace("(90, 5,", "(90, 0.05,"));
  });
  afterEach(() => sandbox.remove());

  const startTask = (): Promise<Run> =>
    sandbox.run(sandbox.write("start", `exec perl '${sandbox.path(SCRIPT)}'`), []);

  it("holds a task until it has credentials, and serves the current ones for its token only", async () => {
    const started = startTask();
    await eventually(() => existsSync(sandbox.path(FOLDER)));
    sandbox.write(`${FOLDER}/credentials`, CREDENTIALS);
    const { stdout, stderr } = await started;
    const [, url = "", token] =
      /^AWS_CONTAINER_CREDENTIALS_FULL_URI=(.+)\nAWS_CONTAINER_AUTHORIZATION_TOKEN=(.+)\n$/.exec(stdout) ??
      [];
    const get = async (authorization?: string): Promise<string> => {
      const response = await fetch(url, { headers: authorization ? { authorization } : {} });
      return `${response.status} ${await response.text()}`;
    };
    const silent = connect(Number(new URL(url).port), "127.0.0.1");
    await once(silent, "connect");

    expect([stderr, sandbox.mode(FOLDER)]).toEqual(["", "700"]);
    expect(sandbox.read(`${FOLDER}/variables`)).toBe(stdout);
    expect(await get(token)).toBe(`200 ${CREDENTIALS}`);
    for (const wrong of [undefined, "0".repeat(64)]) expect(await get(wrong)).toMatch(/^403 send/);
    sandbox.write(`${FOLDER}/credentials`, "{}");
    expect(await get(token)).toBe("200 {}");
    rmSync(sandbox.path(FOLDER, "credentials"));
    sandbox.write(`${FOLDER}/problem`, "STS is down");
    expect(await get(token)).toBe("503 STS is down");

    rmSync(sandbox.path(FOLDER), { recursive: true });
    await once(silent, "close");
  });

  it("fails a task that gets none, with the cause", async () => {
    sandbox.write(SCRIPT, sandbox.read(SCRIPT).replace("(90,", "(0,"));
    sandbox.write(`${FOLDER}/problem`, "AccessDenied");

    expect(await startTask()).toEqual({
      code: 1,
      stdout: "",
      stderr: "no credentials for the IAM role: AccessDenied\n",
    });
  });

  it("gives them to the restic of a restore", async () => {
    const tokens = new Set<unknown>();
    const s3 = createServer((request, response) => {
      tokens.add(request.headers["x-amz-security-token"]);
      response.writeHead(404).end();
    });
    await once(s3.listen(0, "127.0.0.1"), "listening");
    const variables = [
      "CDKTF_MESOS_BACKUP_JOB=backup",
      "RESTIC_PASSWORD=a",
      `RESTIC_REPOSITORY=s3:http://127.0.0.1:${(s3.address() as AddressInfo).port}/bucket`,
    ];
    sandbox.write("variables", `${variables.join("\0")}\0`);
    sandbox.write("fetched/credentials", CREDENTIALS);
    // Without the variable, restic would try the metadata service.
    sandbox.command(
      "restic",
      '[[ $AWS_CONTAINER_CREDENTIALS_FULL_URI ]] && PATH=${PATH#*:} exec restic "$@"',
    );
    const script = `cd; sed "s|=/opt/|=$HOME/opt/|" "$1" >volume-data; mv fetched ".${ROLES_FOLDER}/backup.$$"
      exec bash volume-data restic --no-cache cat config <variables`;

    await sandbox.run(sandbox.write("call", script), [shipped("machines/scripts/backups/bin/volume-data")]);
    s3.close();

    expect([...tokens]).toEqual([LOGIN.Token]);
  });
});
