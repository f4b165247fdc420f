import { join } from "node:path";
import { Sandbox } from "../../rootfs/sandbox";
import { servesApi } from "../../support/fake-launcher";
import { BEGINS } from "../../support/login-shells";

const COMMAND = join(__dirname, "../../../tools/bin/cdktf-mesos.js");
const [OLD, NEW] = ["1", "2"].map((digit) => `cdktf-mesos.local/report:${digit.repeat(16)}`);

const OUTPUTS = {
  cluster: { value: { ssh_user: "ubuntu", masters: [{ host: "192.0.2.1" }, { host: "192.0.2.2" }] } },
  agent_addresses: { value: [] },
  exports: { value: "export KEY=key SSH_PORT=22" },
};

/** The launcher's answer to `images`, for jobs that have the new version. */
const imagesOf = (...names: string[]) => {
  const users = names.map((name) => ({
    name,
    isJob: true,
    image: NEW,
    declared: NEW,
    generation: "20260201000000",
  }));
  return `images*) echo '${JSON.stringify({ earlier: [{ image: OLD, generation: "20260101000000" }], users, failed: [], same: [] })}' ;;`;
};

let sandbox: Sandbox;
beforeEach(() => (sandbox = new Sandbox()));
afterEach(() => sandbox.remove());

/** Writes a script that runs a command against the cluster in `OUTPUTS`. */
function commandScript(words: string): string {
  sandbox.command("terraform", `echo '${JSON.stringify(OUTPUTS)}'`);
  return sandbox.write("run", `cd "$HOME" && exec '${process.execPath}' '${COMMAND}' ${words}`);
}

it("images lists only the images of the named service", async () => {
  const users = ["report", "web"].map((name) => {
    const image = `cdktf-mesos.local/${name}:${"1".repeat(16)}`;
    return { name: `blog-${name}`, image, declared: image, generation: "20260201000000" };
  });
  sandbox.command(
    "ssh",
    `${BEGINS}; ${servesApi(`status*) echo '[{"service":"blog-web"}]' ;;
      images*) echo '${JSON.stringify({ earlier: [], users, failed: [], same: [] })}' ;;`)}`,
  );
  const script = commandScript("images web");

  expect((await sandbox.run(script, [])).stdout.match(/blog-\w+/g)).toEqual(["blog-web"]);
});

const GENERATION = "next-generation*) echo 20990101000001 ;;";

it("rollback accepts the largest generation that a master proposes", async () => {
  // This ssh connects nowhere.
  sandbox.command(
    "ssh",
    `${BEGINS}; ${servesApi(`${imagesOf("report")} next-generation*) echo "2099010100000\${host: -1}" ;;`)}`,
  );

  const script = commandScript("rollback");

  expect(await sandbox.run(script, [])).toMatchObject({
    code: 0,
    stderr: "note: a job uses this image too; if it has migrated your data, that is not undone\n",
  });
  expect(sandbox.read("requests").match(/^set-image.*/gm)).toEqual(
    [1, 2].map(() => expect.stringContaining("20990101000002")),
  );
});

it("rollback of an application leaves another one with the same image alone", async () => {
  const declared = ["staging", "production"].map((value) => ({
    name: `${value}-report`,
    spec: { application: value },
  }));
  sandbox.command(
    "ssh",
    `${BEGINS}; ${servesApi(`${GENERATION} ${imagesOf(...declared.map(({ name }) => name))} declarations*) echo '${JSON.stringify(declared)}' ;;`)}`,
  );
  const script = commandScript("rollback staging");

  expect((await sandbox.run(script, [])).stdout.match(/\S+(?= has version 1)/g)).toEqual(["staging-report"]);
});

it("rollback exits with 1 if a master has missed it", async () => {
  sandbox.command(
    "ssh",
    `${BEGINS}; [[ $* != *192.0.2.2* ]] || exit 255; ${servesApi(GENERATION + imagesOf("report"))}`,
  );

  expect(await sandbox.run(commandScript("rollback"), [])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("not reached: master-2"),
  });
});

describe("rollback to a commit", () => {
  const [OLD_WEB, NEW_WEB, GONE] = ["3", "4", "5"].map(
    (digit) => `cdktf-mesos.local/web:${digit.repeat(16)}`,
  );
  const release = (digit: string, isDirty: boolean, images: Record<string, string | undefined>) => {
    const [time, commit] = [parseInt(digit, 16), { id: digit.repeat(40), isDirty, subject: "", time: 0 }];
    const tasks = Object.entries(images).map(([name, image]) => ({ name, image, time, commit }));
    return { id: `${digit}${isDirty}`, time, action: "deploy", tasks };
  };
  const releases = [
    release("a", false, { web: GONE }),
    release("b", false, { report: OLD, web: OLD_WEB }),
    release("b", true, { report: OLD, web: NEW_WEB }),
  ];
  const users = Object.entries({ report: NEW, web: NEW_WEB }).map(([name, image]) => {
    return { name, isJob: true, image, declared: image, generation: "20260201000000" };
  });
  const earlier = [OLD, OLD_WEB].map((image) => ({ image, generation: "20260101000000" }));

  it.each([
    ["--to bbbbbbb", /^report has version 1+ .*\nweb has version 3+ /],
    ["web --to bbbbbbb-dirty", /^web has version 4+ /],
    ["web --to aaaaaaa", /no longer keeps .*git checkout aaaaaaa && npx cdktf-mesos deploy --allow-older/],
    ["web --to ccccccc", /or a commit that releases lists, got "ccccccc"/],
  ])("%s", async (words, output) => {
    sandbox.command(
      "ssh",
      `${BEGINS}; ${servesApi(`${GENERATION} images*) echo '${JSON.stringify({ earlier, users, failed: [], same: [] })}' ;;
        releases*) echo '${JSON.stringify({ base: [], releases, ancestries: [] })}' ;;`)}`,
    );
    const { stdout, stderr } = await sandbox.run(commandScript(`rollback ${words}`), []);

    expect(stdout || stderr).toMatch(output);
  });
});
