import { dependentsFirst } from "../../../cli/deploy/declared-services";

const DECLARED = Object.entries({ web: ["migrate"], migrate: ["db"], worker: ["db"], db: [] }).map(
  ([service, needs]) => ({ service, needs: needs.map((one) => ({ service: one, isAwaited: false })) }),
);

it.each([
  ["db web worker", "web worker db"],
  ["db web", "web db"],
  ["worker unknown web", "worker unknown web"],
  ["db", "db"],
])("stop %s stops them in the order %s", (typed, wanted) => {
  expect(dependentsFirst(typed.split(" "), DECLARED).join(" ")).toBe(wanted);
});
