import { createServer, type Server } from "node:net";
import { join } from "node:path";

import { CURL, curlConfig, LOGIN } from "../support/aws-api";
import { SecretStore } from "../support/secret-store";
import { Sandbox } from "./sandbox";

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
    sandbox.command("curl", CURL);
    store = new SecretStore(sandbox.directory);
    listeners = [await listen(), await listen()];
    store.serve(...listeners);
    sandbox.write(".curlrc", curlConfig(...listeners, sandbox.write("ca.pem", store.authority)));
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
    );

    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(values(stdout)).toEqual({
      PLAIN: "1",
      GIVEN: "hunter2",
      A: ODD,
      B: 'with "quotes"',
      C: "5432",
      D: store.kept["secretsmanager:payments/db"],
    });
  });

  it("has nothing secret in an argument", async () => {
    store.kept["ssm:a"] = "hunter2";
    sandbox.command("jq", 'PATH=${PATH#*:} exec jq "$@"');
    await fetch(variable("A", "ssm:a"));

    const words = ["curl", "jq"].flatMap((command) => sandbox.calls(command).flat());
    expect(words).toContain('{\n  "Name": "a",\n  "WithDecryption": true\n}');
    for (const secret of ["hunter2", "aHVudGVyMg==", ...Object.values(LOGIN)]) {
      expect(words.filter((word) => word.includes(secret))).toEqual([]);
    }
  });

  const DENIED = "User: demo is not authorized to perform: ssm:GetParameter";

  it.each([
    [
      "is denied",
      { __type: "AccessDeniedException", Message: DENIED },
      `AccessDeniedException, ${DENIED}; let the role demo-node-1 read it, and decrypt by its key`,
    ],
    ["is missing", { __type: "ParameterNotFound" }, "ParameterNotFound; create it there, or name another"],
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
      stderr:
        "fetch-secrets: the metadata service does not say iam/security-credentials/\n" +
        "fetch-secrets: this machine has no role in AWS; give it an instance profile\n",
    });
  });

  it("reports that there is no metadata service", async () => {
    listeners[0].close();

    expect(await fetch(variable("A", "ssm:a"))).toEqual({
      code: 1,
      stdout: "",
      stderr:
        "fetch-secrets: the metadata service at 169.254.169.254 does not answer; only a machine of EC2 reads secrets that AWS keeps\n",
    });
  });

  it("reports that AWS does not answer", async () => {
    listeners[1].close();

    const { code, stderr } = await fetch(variable("A", "ssm:a"));

    expect(code).toBe(1);
    expect(stderr).toMatch(
      /^curl: \(7\) .*\nfetch-secrets: no value for A of a: https:\/\/ssm\.eu-west-1\.amazonaws\.com\/ does not answer as it should\n$/,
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
