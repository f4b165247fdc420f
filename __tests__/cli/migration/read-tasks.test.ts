import { type Files, readTasks } from "../../../cli/migration/read-tasks";
import { tagKey } from "../../../machines/protocol/pin-format";

const ROOT = "/opt/cdktf-mesos/launcher";
const [TAG, DIGEST] = ["example/step:1", `sha256:${"a".repeat(64)}`];

function master(generation: number, digest?: string): Files {
  const id = `step-1-${generation}`;
  const container = { type: "MESOS", mesos: { image: { type: "DOCKER", docker: { name: TAG } } } };
  return {
    [`${ROOT}/tasks/step-1.wanted`]: `${id} hash ${generation}`,
    [`${ROOT}/tasks/${id}.json`]: JSON.stringify({ name: "step", container, command: {} }),
    [`${ROOT}/pins/step/${tagKey(TAG)}`]: digest,
  };
}

const digestAmong = (...masters: Files[]) => readTasks(masters, new Set()).map(({ pin }) => pin?.digest);

test("a digest that only one master knows is kept", () => {
  expect(digestAmong(master(20260101000000, DIGEST), master(20260101000000))).toEqual([DIGEST]);
});

test("the digest of an earlier deploy is not", () => {
  expect(digestAmong(master(20260101000000, DIGEST), master(20260202000000))).toEqual([undefined]);
});
