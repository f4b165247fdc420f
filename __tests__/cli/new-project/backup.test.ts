import * as fs from "node:fs";
import { join } from "node:path";
import { writeTemplate } from "../../../cli/new-project/template-files";
import { inspect, web } from "../../compose/application";
import { writeProject } from "../../compose/projects";
import { planFor } from "./support";

const BUCKET = "s3:s3.example.com/backups";
const KEY = { AWS_ACCESS_KEY_ID: "own-id", AWS_SECRET_ACCESS_KEY: "own-key" };
const GIVEN = { TF_VAR_backup_key_id: "the-id", TF_VAR_backup_key: "hidden-key" };

async function create(args: string[], env = {}) {
  const [folder, plan] = [writeProject({}), await planFor(["--backup", ...args], undefined, { env })];
  writeTemplate(folder, plan);
  const read = (file: string) => fs.readFileSync(join(folder, file), "utf8");
  return {
    shown: [read("main.ts"), ...plan.notes, ...plan.todos].join("\n"),
    secrets: read("secrets.auto.tfvars"),
  };
}

it("the example on AWS backs up to a bucket of its own, which its job may create", async () => {
  const [one = "", other = ""] = await Promise.all(
    [1, 2].map(async () => {
      const folder = join(writeProject({}), "notes");
      writeTemplate(folder, await planFor([]));
      return fs.readFileSync(join(folder, "main.ts"), "utf8");
    }),
  );
  const bucketOf = (program: string) => /bucket = "(backups-notes-[0-9a-f]{8})"/.exec(program)?.[1];

  expect(one).toMatch(/repository: `s3:.*\$\{bucket\}`[^]*"s3:CreateBucket"/);
  expect(new Set([bucketOf(one), bucketOf(other), undefined]).size).toBe(3);
});

describe("new --backup", () => {
  it("replaces the example's backup, and keeps restic's password and key as secrets", async () => {
    const { shown, secrets } = await create([BUCKET, "--hosts"], {
      ...KEY,
      ...GIVEN,
      RESTIC_PASSWORD: 'hidden"${a}',
    });

    expect(shown.match(/repository: .*|hidden/g)).toEqual([`repository: "${BUCKET}",`]);
    expect(secrets).toContain(
      'backup_password = "hidden\\"$\\u007ba}"\nbackup_key_id = "the-id"\nbackup_key = "hidden-key"',
    );
  });

  it.each([
    [[BUCKET], KEY],
    [[BUCKET, "--hosts"], KEY],
    [["s3:s3.amazonaws.com/backups", "--hosts"], KEY],
    [["b2:backups", "--hosts"], { B2_ACCOUNT_ID: "own-id", B2_ACCOUNT_KEY: "own-key" }],
    [["azure:backups:/", "--hosts"], { AZURE_ACCOUNT_NAME: "own-id", AZURE_ACCOUNT_KEY: "own-key" }],
  ])("asks for a key for %j, instead of taking the user's own", async (args, env) => {
    const { shown, secrets } = await create(args, env);

    expect(secrets.match(/^\w+/gm)).toEqual(["database_password", "backup_password"]);
    expect(shown).toContain("set backup_key_id and backup_key in secrets.auto.tfvars");
  });

  it.each([
    [BUCKET, true],
    ["sftp:nas:/laptop", false],
  ])("with RESTIC_REPOSITORY=%s, taking restic's password is %s", async (repository, isTaken) => {
    const { secrets } = await create([BUCKET], { RESTIC_REPOSITORY: repository, RESTIC_PASSWORD: "hidden" });

    expect(secrets.includes("hidden")).toBe(isTaken);
  });

  it("uses a role for Amazon S3 on AWS, unless a key is given for the backup", async () => {
    const amazon = "s3:s3.eu-west-1.amazonaws.com/backups/blog";
    const { shown, secrets } = await create([amazon], KEY);

    expect(shown).toMatch(/TaskRole \} from[^]*role: new TaskRole[^]*"arn:aws:s3:::backups\/\*"/);
    expect(shown + secrets).not.toMatch(/backup_key|const bucket|TaskRole,/);
    expect((await create([amazon], { TF_VAR_backup_key: "key" })).shown).not.toContain("TaskRole");
    expect((await create([amazon, "--hosts"])).shown).not.toContain("TaskRole");
  });

  it("treats an address with a password as a secret", async () => {
    const { shown, secrets } = await create(["rest:https://me:hidden@nas/"]);

    expect(shown.match(/RESTIC_REPOSITORY|hidden/g)).toEqual(["RESTIC_REPOSITORY"]);
    expect(secrets).toContain('backup_repository = "rest:https://me:hidden@nas/"');
  });

  it.each(["", "backups", "s3:", "s3://bucket/blog", "https://nas/", "/a\nb"])("refuses %j", (address) =>
    expect(create([address])).rejects.toThrow("--backup must be a repository of restic"),
  );

  it("refuses an application without data", () =>
    expect(planFor(["--backup", BUCKET], inspect(web("")))).rejects.toThrow("keeps no data"));
});
