import { withResults } from "../../../development/results/results-page";

const PAGE =
  "# Page\n\n<!-- synth -->\n\nold\n\n<!-- end of synth -->\n\n<!-- launch -->\n<!-- end of launch -->\nrest\n";

describe("withResults", () => {
  it("replaces only the text between the markers of a part", () => {
    const page = withResults(withResults(PAGE, "synth", "new"), "launch", "fast");

    expect(page).toBe(
      "# Page\n\n<!-- synth -->\n\nnew\n\n<!-- end of synth -->\n\n<!-- launch -->\n\nfast\n\n<!-- end of launch -->\nrest\n",
    );
    expect(withResults(page, "synth", "new")).toBe(page);
  });

  it.each(["absent", "turned"])("fails if a part's markers are missing or out of order: %s", (part) => {
    expect(() => withResults("<!-- end of turned --><!-- turned -->", part, "new")).toThrow(
      `the page must hold <!-- ${part} --> and, after it, <!-- end of ${part} -->`,
    );
  });
});
