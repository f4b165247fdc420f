import { copyFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { join } from "node:path";

import { launcherFolder } from "../../lib/deployment/launcher-folder";
import { CURL, curlConfig, LOGIN, nodePreload } from "../support/aws-api";
import { SecretStore } from "../support/secret-store";
import { Sandbox, shipped } from "./sandbox";

const TASK = "web-1-20260201000000";
const ODD = 'two\nlines, "quotes", \\ é 雪 $(id) %s\n';

const variable = (name: string, reference: string, key?: string) => ({
  name,
  type: "SECRET",
  secret: { type: "REFERENCE", reference: { name: reference, key } },
});

/** A variable as Mesos is given it. */
interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly secret?: { readonly type: string; readonly value: { readonly data: string } };
}

async function listen(): Promise<Server> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return server;
}

describe("fetch-secrets", () => {
  let sandbox: Sandbox;
  let root: string;
  let store: SecretStore;
  let listeners: [Server, Server];

  beforeEach(async () => {
    sandbox = new Sandbox();
    root = sandbox.launcher();
    copyFileSync(join(launcherFolder(), "launcher.js"), join(root, "launcher.js"));
    store = new SecretStore(sandbox.directory);
    listeners = [await listen(), await listen()];
    store.serve(...listeners);
    const preload = sandbox.write("preload.js", nodePreload(...listeners, store.authority));
    const script = "launcher/bin/fetch-secrets";
    sandbox.write(script, sandbox.read(script).replace("@NODE@", `${process.execPath} --require ${preload}`));
  });

  afterEach(() => {
    for (const listener of listeners) listener.close();
    sandbox.remove();
  });

  function fetch(...variables: object[]) {
    const definition = { task_id: { value: TASK }, command: { environment: { variables } } };
    sandbox.write(`launcher/tasks/${TASK}.json`, JSON.stringify(definition));
    return sandbox.run(join(root, "bin/fetch-secrets"), [TASK]);
  }

  /** Names and values in what was printed. */
  function values(printed: string): Record<string, unknown> {
    const { variables } = JSON.parse(printed).command.environment;
    return Object.fromEntries(
      variables.map(({ name, value, secret }: Variable) => [
        name,
        secret?.type === "VALUE" ? Buffer.from(secret.value.data, "base64").toString() : value,
      ]),
    );
  }

  it("inserts the values from both AWS services unchanged", async () => {
    store.kept["ssm:/payments/password"] = ODD;
    store.kept["secretsmanager:payments/db"] = '{"user":"me","port":5432,"password":"with \\"quotes\\""}';
    const rds = "secretsmanager:arn:aws:secretsmanager:eu-west-1:123456789012:secret:rds!db-0a1b-AbCdEf";
    store.kept[rds] = '{"password":"a\\"1","id":12345678901234567891}';
    const given = {
      name: "GIVEN",
      type: "SECRET",
      secret: { type: "VALUE", value: { data: "aHVudGVyMg==" } },
    };

    const { code, stdout, stderr } = await fetch(
      { name: "PLAIN", value: "1" },
      given,
      variable("A", "ssm:/payments/password"),
      variable("B", "secretsmanager:payments/db", "password"),
      variable("C", "secretsmanager:payments/db", "port"),
      variable("D", "secretsmanager:payments/db"),
      variable("E", rds, "password"),
      variable("F", rds, "id"),
    );

    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(values(stdout)).toEqual({
      PLAIN: "1",
      GIVEN: "hunter2",
      A: ODD,
      B: 'with "quotes"',
      C: "5432",
      D: store.kept["secretsmanager:payments/db"],
      E: 'a"1',
      F: "12345678901234567891",
    });
  });

  it("is not needed at boot, where a script signs with nothing secret in an argument", async () => {
    store.kept["secretsmanager:a"] = "hunter2";
    sandbox.command("curl", CURL);
    sandbox.write(".curlrc", curlConfig(...listeners, sandbox.write("ca.pem", store.authority)));
    const script = `source "$1"; aws_json secretsmanager secretsmanager.GetSecretValue <<<'{"SecretId":"a"}'`;
    const library = shipped("machines/rootfs/cloud/opt/cdktf-mesos/lib/aws.sh");

    const { stdout } = await sandbox.run(sandbox.write("call", script), [library], {
      AWS_ACCESS_END: "999",
      AWS_REGION: "eu-west-1",
      AWS_DOMAIN: "amazonaws.com",
      AWS_CREDENTIALS: Object.values(LOGIN).join(" "),
    });

    expect(JSON.parse(stdout).SecretString).toBe("hunter2");
    for (const secret of Object.values(LOGIN)) expect(String(sandbox.calls("curl"))).not.toContain(secret);
  });

  const DENIED = "User: demo is not authorized to perform: ssm:GetParameter";

  it.each([
    [
      "is denied",
      { __type: "AccessDeniedException", Message: DENIED },
      `AccessDeniedException, ${DENIED}; let the role demo-node-1 read it, and decrypt by its key`,
    ],
    ["is missing", { __type: "ParameterNotFound" }, "ParameterNotFound; create it there, or name another"],
    [
      "has a wrong signature",
      { __type: "InvalidSignatureException", message: `wrong\nx-amz-security-token:${LOGIN.Token}` },
      "InvalidSignatureException, wrong",
    ],
    ["lacks the field", '{"other":"hunter2"}', 'it has no field "password"; name another'],
    ["is not JSON", "hunter2", 'it has no field "password"; name another'],
  ])("reports which secret %s, with the fix", async (_, kept, told) => {
    store.kept["ssm:/payments/db"] = kept;

    expect(await fetch(variable("A", "ssm:/payments/db", "password"))).toEqual({
      code: 1,
      stdout: "",
      stderr: `fetch-secrets: no value for A of /payments/db (ssm, eu-west-1): ${told}\n`,
    });
  });

  it("reports that a machine has no role", async () => {
    store.metadata = { "placement/region": "eu-west-1", "services/domain": "amazonaws.com" };

    expect(await fetch(variable("A", "ssm:a"))).toEqual({
      code: 1,
      stdout: "",
      stderr: "fetch-secrets: this machine has no role in AWS; give it an instance profile\n",
    });
  });

  it("reports that there is no metadata service", async () => {
    listeners[0].close();

    expect(await fetch(variable("A", "ssm:a"))).toEqual({
      code: 1,
      stdout: "",
      stderr:
        "fetch-secrets: the metadata service at 169.254.169.254 does not answer; only a machine of EC2 reads secrets that AWS keeps, or assumes roles\n",
    });
  });

  it("reports that AWS does not answer", async () => {
    listeners[1].close();

    const { code, stderr } = await fetch(variable("A", "ssm:a"));

    expect(code).toBe(1);
    expect(stderr).toMatch(
      /^fetch-secrets: no value for A of a \(ssm, eu-west-1\): https:\/\/ssm\.eu-west-1\.amazonaws\.com\/: connect ECONNREFUSED/,
    );
  });

  it("prints its usage", async () => {
    expect(await sandbox.run(join(root, "bin/fetch-secrets"), [])).toEqual({
      code: 2,
      stdout: "",
      stderr: "usage: fetch-secrets TASK [DEFINITION]\n",
    });
  });
});
