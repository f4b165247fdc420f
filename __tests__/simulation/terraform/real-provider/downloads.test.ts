import { mkdirSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { announceDownload, watchDownloads } from "../../../../simulation/terraform/real-provider/downloads";
import { temporaryDirectory } from "../../rehearsal/support";

describe("the download of the AWS provider", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(() => {
    jest.useRealTimers();
    remove();
  });

  it("is announced until it is there, and needs disk space", () => {
    const lines: string[] = [];
    const cache = join(directory, "cache");
    const announce = (free: number) =>
      announceDownload(
        cache,
        (line) => lines.push(line),
        () => free,
      );

    expect(() => announce(4e8)).toThrow(
      `rehearsal: the real AWS provider needs 1.5 GB of disk space, got 0.4 GB at ${cache}; free some, or set XDG_CACHE_HOME`,
    );
    announce(2e9);
    mkdirSync(join(cache, "registry.terraform.io"));
    announce(4e8);

    expect(lines).toEqual([expect.stringContaining(`up to 300 MB to download, 1.3 GB in ${cache}`)]);
  });

  it("shows its progress while it grows", () => {
    jest.useFakeTimers();
    const lines: string[] = [];
    const temporary = join(directory, "tmp");
    const stop = watchDownloads({ temporary, print: (line) => lines.push(line) });
    jest.advanceTimersByTime(10_000);
    mkdirSync(temporary);
    const file = join(temporary, "terraform-provider1066225860");
    writeFileSync(file, "");
    truncateSync(file, 40_000_000);
    jest.advanceTimersByTime(10_000);
    truncateSync(file, 90_500_000);
    jest.advanceTimersByTime(10_000);
    stop();
    truncateSync(file, 100_000_000);
    jest.advanceTimersByTime(10_000);

    expect(lines).toEqual(["downloading providers: 40 MB so far", "downloading providers: 90 MB so far"]);
  });
});
