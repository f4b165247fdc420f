import { plural } from "../../lib/contracts/plural";

test("plural uses the singular only for 1", () => {
  expect([0, 1, 3].map((count) => plural(count, "master"))).toEqual(["0 masters", "1 master", "3 masters"]);
  expect([1, 2].map((count) => plural(count, "is left", "are left"))).toEqual(["1 is left", "2 are left"]);
});
