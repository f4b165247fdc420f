import { testReport } from "../../../cli/commands/alerts";

test("alerts --test sends nothing if the heartbeat is the only channel, and says so", async () => {
  const ask = jest.fn(() => [JSON.stringify([{ name: "nobody" }, { name: "heartbeat" }])]);

  expect(await testReport(ask)).toEqual({
    lines: [expect.stringContaining("only a heartbeat")],
    ok: false,
  });
  expect(ask.mock.calls).toEqual([[{ path: "/api/v2/receivers" }]]);
});
