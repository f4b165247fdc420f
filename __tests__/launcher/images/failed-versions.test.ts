import { readService } from "../../../machines/launcher/model/declared";
import { derive } from "../../../machines/launcher/model/derivation";
import { chooseVersion, readImages } from "../../../client/cluster/image-versions";
import { Master, SILENT, uploaded, UPLOADS, withReplicas } from "../services/master";
import { jobRecord, specOf } from "../support/mesos-state";

/**
 * Plays deploys of one image. Web crashes with `b!` and returns. With `b?`, Ctrl-C comes before that. With `b#`, the migration fails for
 * which web waits. `a-` has no web yet, and with `b+` it is new and crashes.
 */
async function play(deploys: string, order: string[]): Promise<{ kept: string; chosen: string }> {
  const master = new Master();
  const running = new Map<string, { id: string; hash: string }>();
  for (const [index, [version = "", fate]] of deploys.split(" ").entries()) {
    const generation = `2026010${index + 1}000000`;
    const image = `cdktf-mesos.local/app:${version.repeat(16)}`;
    for (const name of fate === "-" || fate === "#" ? ["worker"] : order) {
      master.files.put(`${UPLOADS}/${name}.json`, withReplicas(uploaded("1", { name, image })));
      expect(
        (await master.command("install-service", [name, `${UPLOADS}/${name}.json`, generation])).code,
      ).toBe(0);
    }
    if (fate === "!") {
      const { stdout } = await master.command("previous-version", ["web", generation]);
      expect(await master.command("roll-back", ["web", generation], stdout)).toEqual(SILENT);
    }
    if (fate === "#") {
      master.files.put(`${master.paths.jobs}/migrate.job`, jobRecord("hash", 1));
      master.files.put(
        `${master.paths.jobs}/migrate.json`,
        JSON.stringify(derive(specOf({ image }), "migrate", "hash")),
      );
      await master.request("report-failure", { name: "migrate" });
      master.files.remove(master.paths.jobs);
    }
    if (fate === "+" || fate === "!")
      await master.request("report-failure", {
        name: "web",
        verdict: { kind: "returns", generation: Number(generation), others: [] },
      });
    for (const name of fate === "?" || fate === "+" ? ["worker"] : order)
      for (const { id, hash } of readService(master, name).wanted) {
        running.set(name, { id, hash });
        // The launcher's process does this when an update is complete.
        for (const file of master.names().filter((one) => one.startsWith(name)))
          if (!file.startsWith(id) && !file.endsWith(".wanted"))
            master.files.remove(`${master.paths.tasks}/${file}`);
      }
    master.runs(...running.values());
  }
  const images = readImages([(await master.request("images", {})).result]);
  return {
    kept: images.flatMap(({ versions }) => versions.map(({ tag }) => tag[0]).sort()).join(""),
    chosen: images.map((one) => chooseVersion(one).tag[0]).join(),
  };
}

describe.each(["web worker", "worker web"])("a rollback of an image, installed in the order %s", (order) => {
  it.each([
    ["a b! a c!", "a", "ac"],
    ["a b! c", "a", "ac"],
    ["a b? c", "a", "ac"],
    ["a b! c! d! e! f", "a", "af"],
    ["a b! b c", "b", "abc"],
    ["a b? b c", "b", "abc"],
    ["a b# c", "a", "ac"],
    ["a b# b c", "b", "abc"],
    ["a a# c", "a", "ac"],
    ["a- b+ c", "a", "ac"],
    ["a- b+ b+ c", "a", "ac"],
    ["a- b+ b c", "b", "abc"],
    ["a b c", "b", "abc"],
  ])("after the deploys %s returns to %s", async (deploys, chosen, kept) => {
    expect(await play(deploys, order.split(" "))).toEqual({ chosen, kept });
  });
});
