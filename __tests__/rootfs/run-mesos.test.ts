import { NodeSandbox } from "./node-sandbox";

const LATE =
  "2026-12-23 20:01:02,123:412(0x7f1b2c3d4700):ZOO_WARN@zookeeper_interest@1597: Exceeded deadline by 15ms";
const LOST =
  "2026-12-23 20:01:02,123:412(0x7f1b2c3d4700):ZOO_ERROR@handle_socket_error_msg@1763: Connection refused";

describe("run-mesos", () => {
  it("filters out the ZooKeeper client's lines about delays, and returns the program's exit code after its last line", async () => {
    const sandbox = new NodeSandbox("master");
    const program = `printf '%s\\n' "$*" '${LATE}' '${LOST}' >&2; exit 3`;
    sandbox.command("mesos-master", program);
    const { code, stderr } = await sandbox.node(
      "run-mesos",
      "mesos-master",
      "--attributes=a;b c",
      "--port=5050",
    );
    sandbox.remove();

    expect({ code, stderr }).toEqual({ code: 3, stderr: `--attributes=a;b c --port=5050\n${LOST}\n` });
  });
});
