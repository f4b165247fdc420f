import { visiting } from "../../client/cluster/visits";

/** Settings of the load test's task. */
export interface LoadTestTask {
  readonly image: string;
  readonly clients: number;
  /** Total of all clients. */
  readonly requests: number;
}

/** Load test image of Sock Shop's authors, in the version that they run themselves. */
export const LOAD_TEST_IMAGE = "weaveworksdemos/load-test:0.1.1";

const SHOP = "http://front-end.mesos-executeinstance.weave.local:8079";

/**
 * Definition of the task. It runs Locust, which exits with an error if a request failed.
 *
 * @param id unique id of the task
 * @see https://github.com/microservices-demo/microservices-demo/blob/master/deploy/kubernetes/manifests-loadtest/loadtest-dep.yaml
 */
export function loadTestTask(id: string, { image, clients, requests }: LoadTestTask): object {
  const load = `--clients=${clients} --hatch-rate=5 --num-request=${requests}`;
  const scalar = (name: string, value: number) => ({ name, type: "SCALAR", scalar: { value } });
  return {
    name: "load-test",
    task_id: { value: id },
    agent_id: { value: "" },
    resources: [scalar("cpus", 0.2), scalar("mem", 256)],
    command: {
      shell: true,
      value: `exec locust --host=${SHOP} -f /config/locustfile.py ${load} --no-web 2>&1`,
      user: "root",
    },
    container: {
      type: "MESOS",
      hostname: "load-test",
      mesos: { image: { type: "DOCKER", docker: { name: image } } },
      network_infos: [{ name: "weave" }],
    },
    labels: visiting("front-end"),
  };
}
