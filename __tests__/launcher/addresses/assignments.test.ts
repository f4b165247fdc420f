import {
  assignmentsText,
  derivedAddress,
  merged,
  parseAssignments,
  withNames,
} from "../../../machines/launcher/addresses/assignments";

const at = (name: string, address: string, since = 1) => ({ name, address, since });

it("derives the same addresses in every release", () => {
  expect([derivedAddress("app"), derivedAddress("app", 1)]).toEqual(["241.137.45.32", "241.229.189.162"]);
});

it("gives a name whose address is taken the next one, and changes no other", () => {
  const known = [at("x", derivedAddress("app")), at("y", derivedAddress("app", 1))];

  expect(withNames(known, ["app"], 5)).toEqual([...known, at("app", derivedAddress("app", 2), 5)]);
});

it("resolves a collision of two new names, whatever their order", () => {
  const [first, second] = ["s19043", "s19589"];
  const expected = [at(first, derivedAddress(second)), at(second, derivedAddress(second, 1))];

  expect([withNames([], [first, second], 1), withNames([], [second, first], 1)]).toEqual([
    expected,
    expected,
  ]);
});

it("keeps the later of two choices that conflict, in any order", () => {
  const kept = [at("b", "240.0.0.1", 2), at("c", "240.0.0.3")];
  const all = [at("a", "240.0.0.1"), at("b", "240.0.0.2"), at("d", "240.0.0.3"), ...kept, ...kept];

  expect([merged(all), merged([...all].reverse())]).toEqual([kept, kept]);
});

it("parses its own output", () => {
  const all = withNames(
    [],
    Array.from({ length: 500 }, (_, index) => `s${index}`),
    1700000000,
  );

  expect(parseAssignments(assignmentsText(all))).toEqual(all);
  expect([assignmentsText([]), parseAssignments(undefined)]).toEqual(["\n", []]);
});

it.each([
  "a",
  "a 240.0.0.1",
  "a 240.0.0.1 1x",
  "a 240.0.0.1 x1",
  "A 240.0.0.1 1",
  "a 248.0.0.1 1",
  "a 240.0.0.256 1",
  "a }240.0.0.1 1",
])("ignores the line %j", (line) => expect(parseAssignments(line)).toEqual([]));
