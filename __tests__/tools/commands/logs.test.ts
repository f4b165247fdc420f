import { mergeByTime } from "../../../tools/commands/logs/search-by-time";
import { localTime } from "../../../tools/terminal/past-time";

describe("kept logs", () => {
  it("of several agents are sorted by time, and lines of one moment stay in their order", () => {
    const outputs = [
      "1766311200.100000 carts-1 stdout | one\n1766311202.000000 carts-1 stdout | four\n",
      "",
      "1766311200.200000 carts-2 stdout | two\n1766311200.200000 carts-2 stderr |   three\n",
    ];

    expect(mergeByTime(outputs)).toEqual([
      `${localTime(1766311200)} carts-1 stdout | one`,
      `${localTime(1766311200)} carts-2 stdout | two`,
      `${localTime(1766311200)} carts-2 stderr |   three`,
      `${localTime(1766311202)} carts-1 stdout | four`,
    ]);
  });
});
