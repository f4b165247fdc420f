import { EventEmitter } from "node:events";
import * as zookeeper from "node-zookeeper-client";
import { detectLeader } from "../../../../../simulation/lab/programs/zookeeper/leader-detector";
import { MASTER_NODE } from "../../../../../simulation/lab/programs/zookeeper/master-info";
import { parseZkUrl } from "../../../../../simulation/lab/programs/zookeeper/zk-url";

jest.mock("node-zookeeper-client", () => ({
  ...jest.requireActual<object>("node-zookeeper-client"),
  createClient: jest.fn(),
}));
jest.mock("../../../../../simulation/lab/programs/zookeeper/delay-line");

type Done = (error: unknown, answer?: unknown) => void;

/** The first leader that is detected, if a request fails once with this code. */
function detectedAfter(code: number, request: "exists" | "getData" = "getData"): Promise<unknown> {
  const errors = [Object.assign(Object.create(zookeeper.Exception.prototype) as object, { code })];
  const client = Object.assign(new EventEmitter(), {
    connect: () => void Promise.resolve().then(() => client.emit("connected")),
    exists: (_path: string, done: Done) => done(request === "exists" && errors.pop(), {}),
    getChildren: (_path: string, _watch: unknown, done: Done) =>
      done(undefined, [`${MASTER_NODE}0000000001`]),
    getData: (_path: string, done: Done) => done(errors.pop(), '{"hostname":"10.0.0.4"}'),
  });
  jest.mocked(zookeeper.createClient).mockReturnValue(client as unknown as zookeeper.Client);
  return new Promise((resolve, reject) =>
    detectLeader(parseZkUrl("zk://10.0.0.4:2181/mesos"), resolve, reject),
  );
}

describe("the detector of the leading master", () => {
  // the pulse of a session never ends
  beforeAll(() => void jest.spyOn(global, "setInterval").mockImplementation());
  afterAll(() => void jest.restoreAllMocks());

  it("finds the leader although the connection breaks while it reads its address", async () => {
    expect(await detectedAfter(zookeeper.Exception.CONNECTION_LOSS)).toEqual({ hostname: "10.0.0.4" });
  });

  it("finds the leader although the connection breaks just after the session has begun", async () => {
    expect(await detectedAfter(zookeeper.Exception.CONNECTION_LOSS, "exists")).toEqual({
      hostname: "10.0.0.4",
    });
  });

  it("finds none if the leader's node is gone", async () => {
    expect(await detectedAfter(zookeeper.Exception.NO_NODE)).toBeUndefined();
  });
});
