import {
  type UpdateResults,
  updateTables,
  updateVerdicts,
} from "../../../development/bench/update/update-report";

describe("the report on updates", () => {
  it("lists the time of each step, and compares the first answer to a customer with a deploy without changes", () => {
    const results: UpdateResults = {
      unchanged: { cli: 1, synth: 3, mesos: 7, plan: 8, end: 8.5 },
      update: {
        ...{ cli: 1, synth: 3.2, mesos: 7, plan: 8, end: 16 },
        ...{ upload: 8.4, install: 9, running: 9.3, taskAnswer: 9.5, shopAnswer: 14.6 },
      },
    };

    const { text, details } = updateTables(results);

    expect(text).toBe(
      "The new version answers a customer 14.6 s after the command. A deploy without changes takes 8.5 s.",
    );
    expect(details?.split("\n")).toEqual([
      "| step of an update | takes | done after | takes without changes |",
      "| --- | ---: | ---: | ---: |",
      "| start of cdktf | 1.0 s | 1.0 s | 1.0 s |",
      "| synth | 2.2 s | 3.2 s | 2.0 s |",
      "| `terraform init`, and stack `mesos` | 3.8 s | 7.0 s | 4.0 s |",
      "| plan of `sock-shop` | 1.0 s | 8.0 s | 1.0 s |",
      "| host keys and upload | 0.4 s | 8.4 s |  |",
      "| install | 0.6 s | 9.0 s |  |",
      "| offer and start | 0.3 s | 9.3 s |  |",
      "| first answer of the new task | 0.2 s | 9.5 s |  |",
      "| first answer to a customer | 5.1 s | 14.6 s |  |",
      "| end of the deploy | 1.4 s | 16.0 s | 0.5 s |",
    ]);
    expect(updateVerdicts(results)).toEqual([
      { goal: "at most 6 s more than a deploy without changes", reached: "6.10", met: false },
    ]);
  });
});
