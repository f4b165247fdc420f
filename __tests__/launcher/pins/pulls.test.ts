import { readService } from "../../../machines/launcher/model/declared";
import { currentOf } from "../../../machines/launcher/pins/current";
import { readHistory } from "../../../machines/launcher/pins/history";
import { digestOf, writePin } from "../../../machines/launcher/pins/pins";
import { pinToken } from "../../../machines/protocol/pin-format";
import { Master, uploaded, UPLOADS, withReplicas } from "../services/master";

const TAG = "postgres:17";
const digest = (number: number): string => `sha256:${`${number}`.repeat(64)}`;
const day = (number: number): string => `2026010${number}000000`;
const pull = (number: number): string =>
  `--pull=${pinToken({ tag: TAG, digest: digest(number), isPulled: true })}`;

class PinningMaster extends Master {
  public async declare(
    date: number,
    { tag = TAG, version = "1", replicas = 1, option = "--limit=600" } = {},
  ) {
    this.files.put(`${UPLOADS}/web.json`, withReplicas(uploaded(version, { image: tag }), replicas));
    const run = await this.command("install-service", ["web", `${UPLOADS}/web.json`, day(date), option]);
    expect(run).toMatchObject({ code: 0 });
  }

  public serve(): void {
    this.runs(...this.wanted());
    this.files.remove(`${this.paths.tasks}/web.previous`);
  }

  public wanted = () => readService(this, "web").wanted.map(({ id, hash }) => ({ id, hash }));
  public digest = () => digestOf(this, "web", currentOf(this, "web")?.definition);
  public history = () =>
    readHistory(this, "web", TAG)
      .map(({ image }) => image.slice(-1))
      .join("");
}

let master: PinningMaster;
beforeEach(async () => {
  master = new PinningMaster();
  await master.declare(1);
  master.serve();
  writePin(master, "web", TAG, digest(1));
});

async function pulled(number: number, date = number): Promise<void> {
  await master.declare(date, { option: pull(number) });
  master.serve();
}

it("a pull is an update, and later deploys keep its digest and its tasks", async () => {
  await pulled(2);
  await master.declare(3, { replicas: 2 });
  expect(master.wanted().map(({ id }) => id)).toEqual([`web-1-${day(2)}`, `web-2-${day(3)}`]);

  await master.declare(4, { version: "2" });
  expect([master.digest(), master.history()]).toEqual([digest(2), "1"]);
});

it("a failed pull returns to the old digest, which the next deploy keeps", async () => {
  const before = master.wanted();
  await master.declare(2, { option: pull(2) });
  const { stdout } = await master.command("previous-version", ["web", day(2)]);
  await master.command("roll-back", ["web", day(2)], stdout);
  await master.declare(3);

  expect([master.wanted(), master.digest()]).toEqual([before, digest(1)]);
});

it.each([false, true])("a new master installs the same as the others; after a pull: %s", async (isPulled) => {
  if (isPulled) await pulled(2);
  const { result } = await master.request("begin-provisioner", { name: "web" });
  const other = new PinningMaster();
  await other.declare(3, { option: `--pin=${result.pin?.word}` });

  expect([other.wanted()[0]?.hash, other.digest()]).toEqual([master.wanted()[0]?.hash, master.digest()]);
});

it("another tag has no digest yet, and a return to the first one finds its last", async () => {
  await pulled(2);
  await master.declare(3, { tag: "postgres:18", option: pull(3) });
  expect(master.digest()).toBeUndefined();

  master.serve();
  await master.declare(4);
  expect(master.digest()).toBe(digest(2));
});

it("a rollback outlasts deploys, and keeps the order of the versions until the next pull", async () => {
  for (const number of [2, 3, 4, 5]) await pulled(number);
  await master.request("set-image", {
    name: "web",
    image: `${TAG}@${digest(3)}`,
    generation: Number(day(6)),
  });
  master.serve();
  const before = master.wanted();
  await master.declare(7);
  expect([master.wanted(), master.digest(), master.history()]).toEqual([before, digest(3), "5432"]);

  await pulled(5, 8);
  expect(master.history()).toBe("342");
});

it("a rollback takes no image of another tag", async () => {
  const failure = await master.failure("set-image", {
    name: "web",
    image: `mysql:8@${digest(2)}`,
    generation: Number(day(2)),
  });

  expect(failure).toContain("is no version of its image");
});

it("a new master gets the pulled digest of the old one, and so the same version", async () => {
  const [old, next] = [new PinningMaster(), new PinningMaster()];
  await old.declare(1, { option: pull(7) });
  next.files.put(
    `${next.paths.handOver}/web`,
    JSON.stringify((await old.request("hand-over", {})).result[0]),
  );
  await next.declare(2);

  expect([next.digest(), next.wanted()[0]?.hash]).toEqual([digest(7), old.wanted()[0]?.hash]);
});
