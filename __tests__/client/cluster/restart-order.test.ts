import type { ReplicaStatus } from "../../../client/cluster/replicas";
import { restartOrder } from "../../../client/cluster/restart-order";

const replica = (service: string, followed: string[], more: Partial<ReplicaStatus> = {}) =>
  ({ service, unit: "active", restarts_with: followed, ...more }) as ReplicaStatus;

it("restarts each follower once, after all that it follows, unless it is stopped", () => {
  const replicas = [
    replica("web", ["db", "migrate"]),
    replica("web", ["db", "migrate"]),
    replica("migrate", ["db"], { unit: "inactive", completed: "F1" }),
    replica("worker", ["db"], { unit: "inactive" }),
    replica("proxy", ["web"]),
    replica("mail", ["queue"]),
  ];

  expect(restartOrder(replicas, "db")).toEqual(["db", "migrate", "web", "proxy"]);
});
