import { textTable } from "../../../client/terminal/text";

describe("textTable", () => {
  it("makes each column as wide as its widest cell, and leaves no blanks at the end", () => {
    expect(
      textTable(
        ["a", "name"],
        [
          ["1", "x"],
          ["22", ""],
        ],
      ),
    ).toEqual(["a   name", "1   x", "22"]);
  });

  it("prints only the header if there are no rows", () => {
    expect(textTable(["a", "b"], [])).toEqual(["a  b"]);
  });
});
