import { readdirSync } from "node:fs";
import { assetResponse } from "../../simulation/mesos/http/assets";
import { Sandbox } from "./sandbox";

describe("the files that a Mesos master serves", () => {
  let box: Sandbox;

  beforeEach(() => {
    box = new Sandbox();
  });
  afterEach(() => box.remove());

  it("cost the simulated Mesos a file descriptor for each request, as they do the real one, only if they are empty", () => {
    const leaked = (text: string) => {
      const [file, before] = [box.write("served", text), readdirSync("/proc/self/fd").length];
      for (let count = 0; count < 5; count++) assetResponse("/assets/served", () => file);
      return readdirSync("/proc/self/fd").length - before;
    };

    expect([leaked(""), leaked("\n")]).toEqual([5, 0]);
  });
});
