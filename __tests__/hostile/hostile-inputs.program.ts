import { NUMBERS, TEXTS } from "./cases";
import { checkTexts } from "./check-inputs";
import { publicInputs } from "./public-inputs";
import { runByBash } from "./run-by-bash";

describe("every string or number input of the library", () => {
  it("has a case", () => {
    const ways = [...Object.keys(TEXTS), ...Object.keys(NUMBERS)].map((name) => name.replace(/ .*/, ""));

    expect([...new Set(ways)].sort()).toEqual(publicInputs());
  });

  it.each(Object.entries(TEXTS))(
    "refuses a hostile text, or passes it on as data: %s",
    async (name, place) => {
      runByBash(place, await checkTexts(name, place, 2));
    },
  );
});
