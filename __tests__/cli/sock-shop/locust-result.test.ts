import { locustResult } from "../../../cli/sock-shop/locust-result";

/** The end of what Locust 0.7.5 prints, with these errors, and this number of orders that succeeded. */
const reportOf = (orders: number, ...errors: string[]) =>
  [
    ` ${"POST /orders".padEnd(60)} ${`${orders}`.padStart(7)}     3(50.00%)     118      80     491  |     110    0.20`,
    " Total                                                             40      3(7.50%)                    10.00",
    "",
    "Error report",
    ` ${"# occurences".padEnd(18)} Error`,
    "-".repeat(140),
    ...errors.map((error) => ` ${"3".padEnd(18)} ${error.padEnd(100)}`),
    "-".repeat(140),
    "",
  ].join("\n");

const report = (...errors: string[]) => reportOf(3, ...errors);

const URL = "http://front-end.mesos-executeinstance.weave.local:8079";
const DECLINED = `POST /orders: "HTTPError(u'406 Client Error: Not Acceptable for url: ${URL}/orders',)"`;
const FAILED = `POST /orders: "HTTPError(u'500 Server Error: Internal Server Error for url: ${URL}/orders',)"`;
const REFUSED = `GET /: 'ConnectionError(MaxRetryError("406 Client Error",),)'`;

const TRACEBACK = [
  "",
  "Traceback (most recent call last):",
  '  File "/config/locustfile.py", line 14, in load',
  "    category_item = choice(catalogue)",
  "KeyError: 2",
  "",
].join("\n");

describe("the verdict on a run of Locust", () => {
  it.each([
    ["nothing failed", 0, "", 0],
    ["only orders were declined", 1, report(DECLINED), 0],
    ["all orders were declined", 1, reportOf(0, DECLINED), 1],
    ["the last of its statistics have an order", 1, reportOf(0) + report(DECLINED), 0],
    ["orders were declined, and others failed", 1, report(DECLINED, FAILED), 1],
    ["the shop did not answer", 1, report(DECLINED, REFUSED), 1],
    ["there is no report", 1, "Could not find any locustfile!", 1],
    ["visits ended early", 0, `${TRACEBACK}${TRACEBACK} Total 40 0(0.00%)`, 1],
    ["visits ended early, and orders were declined", 1, `${TRACEBACK}${report(DECLINED)}`, 1],
  ] as const)("gives the expected result when %s", (_what, code, output, verdict) => {
    expect(locustResult(code, output).code).toBe(verdict);
  });

  it("says why it differs", () => {
    expect(locustResult(1, report(DECLINED)).reason).toMatch(/passed: .*above \$100 failed \(3\)/);
    expect(locustResult(0, TRACEBACK + TRACEBACK).reason).toBe(
      `2 visits ended early, the last with "KeyError: 2"; see 'cdktf-mesos health'`,
    );
    expect(locustResult(1, report(FAILED)).reason).toBeUndefined();
  });
});
