import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { shellWord } from "../../../lib/contracts/shell-word";
import { servesApi } from "../../support/fake-launcher";
import { SimulatedShop } from "../../simulation/rehearsal/simulated-shop";
import { BEGINS } from "../../support/login-shells";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const TOOLS = join(__dirname, "../../../tools");
const IMAGE = join(TOOLS, "../simulation/images/weaveworksdemos/load-test");

const FAILED = "load-test: TASK_FAILED after 1s\n";

const OUTPUTS = {
  cluster: { value: { ssh_user: "ubuntu", masters: [{ host: "192.0.2.1" }] } },
  agent_addresses: { value: ["192.0.2.7"] },
  exports: { value: "export KEY=key SSH_PORT=22" },
};

const { directory, remove } = temporaryDirectory();
let shop: SimulatedShop;
/** How many the test makes: 9 a visit, of which the first wants socks that are too expensive. */
let requests = 18;
beforeAll(async () => {
  jest.spyOn(console, "error").mockImplementation();
  shop = await SimulatedShop.open();
  const program = (file: string, text: string) =>
    writeFileSync(join(directory, file), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  program("terraform", `echo '${JSON.stringify(OUTPUTS)}'`);
  // on the master, the simulated Locust takes the place of the task
  const locust = `bash ${shellWord(IMAGE)}/usr/local/bin/locust --host=http://${shop.address("front-end")}`;
  const test = `${locust} --num-request=$REQUESTS ${shellWord(IMAGE)}/config/locustfile.py`;
  const run = `${test} >output 2>&1 && state=FINISHED || state=FAILED
    event "$(jq -cRs '{kind: "stdout", text: .}' output)"
    jq -cn --arg state "TASK_$state" '{kind: "ended", task: "load-test", seconds: 1, hasRun: true, $state}'`;
  program("ssh", `${BEGINS}; ${servesApi(`run-once*) ${run} ;;`)}`);
});
afterAll(() => {
  shop.close();
  jest.restoreAllMocks();
  remove();
});

async function loadTest() {
  const child = spawn(process.execPath, [join(TOOLS, "bin/sock-shop.js"), "load-test", "--on-cluster"], {
    cwd: directory,
    env: {
      ...process.env,
      HOME: directory,
      PATH: `${directory}:${process.env.PATH}`,
      REQUESTS: `${requests}`,
    },
  });
  let [stdout, stderr] = ["", ""];
  child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  const [code] = (await once(child, "close")) as [number];
  return { code, stdout, stderr };
}

describe("the load test on the cluster", () => {
  it("passes though the shop declines an order, and fails if it declines all, without payment or a catalogue", async () => {
    const healthy = await loadTest();
    requests = 9;
    const declined = await loadTest();
    requests = 18;
    shop.close("payment");
    const unpaid = await loadTest();
    shop.close("catalogue-db");
    const empty = await loadTest();

    expect(healthy).toEqual({
      code: 0,
      stdout: expect.stringMatching(
        /^ Total +17 +1\(5\.88%\)\n(.*\n){3} 1 +POST \/orders: .*406 Client Error/m,
      ),
      stderr: expect.stringMatching(/^sock-shop: passed: only orders above \$100 failed \(1\)/m),
    });
    expect(declined).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/^sock-shop: no order succeeded: the shop answered 406 to all 1, /m),
    });
    expect(unpaid).toEqual({
      code: 1,
      stdout: expect.stringMatching(/ 2 +POST \/orders: .*500 Server Error/),
      stderr: FAILED,
    });
    expect(empty).toEqual({
      code: 1,
      stdout: expect.stringMatching(/\n Total +18 +0\(0\.00%\)\n\n$/),
      stderr: `sock-shop: 18 visits ended early, the last with "KeyError: 0"; see 'sock-shop health'\n`,
    });
  });
});
