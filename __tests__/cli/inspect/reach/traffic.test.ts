import {
  commonTraffic,
  coversTraffic,
  readTraffic,
  type Traffic,
  trafficText,
} from "../../../../cli/inspect/reach/traffic";

function tcp(from: number | string, to = from): Traffic {
  return readTraffic({ protocol: "tcp", from_port: from, to_port: to });
}

const all = readTraffic({ protocol: "-1" });
const named = tcp("${var.port}");

describe("trafficText", () => {
  it.each([
    [{ protocol: "tcp", from_port: 80, to_port: 80 }, "tcp 80"],
    [{ protocol: "17", from_port: 6783, to_port: 6784 }, "udp 6783-6784"],
    [{ protocol: "50" }, "esp"],
    [{ protocol: 50 }, "esp"],
    [{ protocol: "-1", from_port: 0, to_port: 0 }, "all"],
    [{ protocol: "47" }, "47"],
    [{ protocol: "icmp", from_port: -1, to_port: -1 }, "icmp"],
    [{ protocol: "tcp", from_port: "${var.port}", to_port: "${var.port}" }, "tcp var.port"],
  ])("formats %j as %s", (fields, text) => {
    expect(trafficText(readTraffic(fields))).toBe(text);
  });
});

describe("commonTraffic", () => {
  it.each<[Traffic, Traffic, string | undefined]>([
    [tcp(80), tcp(80), "tcp 80"],
    [tcp(80), tcp(443), undefined],
    [tcp(0, 1023), tcp(80, 8080), "tcp 80-1023"],
    [tcp(80), readTraffic({ protocol: "udp", from_port: 80, to_port: 80 }), undefined],
    [all, tcp(80), "tcp 80"],
    [all, all, "all"],
    // which port it is, only Terraform knows: it may be any
    [named, tcp(80), "tcp 80"],
    [named, named, "tcp var.port"],
    [named, tcp(0, 65_535), "tcp var.port"],
  ])("of %j and %j is %s", (a, b, common) => {
    expect([commonTraffic(a, b), commonTraffic(b, a)].map((one) => one && trafficText(one))).toEqual([
      common,
      common,
    ]);
  });
});

describe("coversTraffic", () => {
  it.each([
    [all, tcp(80), true],
    [tcp(80), all, false],
    [tcp(0, 1023), tcp(80), true],
    [tcp(80), tcp(80, 81), false],
  ])("of %j over %j is %s", (outer, inner, covers) => {
    expect(coversTraffic(outer, inner)).toBe(covers);
  });
});
