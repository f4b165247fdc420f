import { waterfall } from "../../../development/bench/boot/waterfall";

describe("waterfall", () => {
  const spans = [
    { name: "a & b", begin: 0, end: 50 },
    { name: "<short>", begin: 50, end: 51 },
  ];
  const picture = waterfall([{ name: "master 1", spans }]);

  it("draws a bar for each span, as long as it took, with its name as text", () => {
    const widths = [...picture.matchAll(/<rect x="([\d.]+)" .*? width="([\d.]+)"/g)].map(([, x, width]) => [
      Number(x),
      Number(width),
    ]);

    expect(widths).toEqual([
      [130, 852.9],
      [982.9, 17.1],
    ]);
    expect(picture).toContain("<title>a &#38; b: 98.0 %</title>");
    expect(picture).toContain("<title>&#60;short&#62;: 2.0 %</title>");
  });

  it("labels the axis in percent of the whole time", () => {
    expect(picture.match(/\d+(?= %<\/text>)/g)).toEqual(["0", "20", "40", "60", "80"]);
  });
});
