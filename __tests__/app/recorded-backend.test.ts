import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { type Backend, reconcileRecordedBackend } from "../../lib/private/recorded-backend";

describe("reconcileRecordedBackend", () => {
  let directory: string;
  let project: string;
  const stack = () => join(project, "cdktf.out/stacks/mesos");
  const record = () => join(stack(), ".terraform/terraform.tfstate");
  const absolute = () => join(project, "terraform.mesos.tfstate");
  const local: Backend = { type: "local", config: { path: "../../../terraform.mesos.tfstate" } };

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-"));
    project = join(directory, "before");
    mkdirSync(join(stack(), ".terraform"), { recursive: true });
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  function write(type: string, config: object): void {
    writeFileSync(record(), JSON.stringify({ version: 3, backend: { type, config, hash: 7 } }));
  }

  /** The backend recorded by a synth with these settings. */
  function keep(backend: Backend): object {
    reconcileRecordedBackend(stack(), backend);
    return JSON.parse(readFileSync(record(), "utf8")) as object;
  }

  const recorded = ({ type, config }: Backend) => ({ version: 3, backend: { type, config, hash: 7 } });

  it("replaces an absolute path to the same state", () => {
    writeFileSync(absolute(), "{}");
    write("local", { path: absolute(), workspace_dir: null });

    expect(keep(local)).toEqual(recorded(local));
  });

  it("replaces an absolute path from before the project's folder was renamed", () => {
    writeFileSync(absolute(), "{}");
    write("local", { path: absolute(), workspace_dir: null });
    renameSync(project, join(directory, "after"));
    project = join(directory, "after");

    expect(keep(local)).toEqual(recorded(local));
  });

  it("leaves a copy of a project to Terraform, which asks which state is meant", () => {
    const original = join(directory, "original.tfstate");
    writeFileSync(original, "{}");
    writeFileSync(absolute(), "{}");
    write("local", { path: original });

    expect(keep(local)).toEqual(recorded({ type: "local", config: { path: original } }));
  });

  it("leaves another kind of backend to Terraform, which offers to move the state", () => {
    write("s3", { bucket: "states", key: "mesos.tfstate" });

    expect(keep(local)).toEqual(recorded({ type: "s3", config: { bucket: "states", key: "mesos.tfstate" } }));
  });

  const place = { bucket: "states", key: "mesos.tfstate", region: "eu-west-1" };
  const endpoints = { s3: "https://s3.example.com" };

  it("accepts other access settings for the same object in S3", () => {
    const config = { ...place, endpoints, profile: "states", kms_key_id: "alias/states" };
    write("s3", { ...place, endpoints: { ...endpoints, sts: null }, profile: null, encrypt: true });

    expect(keep({ type: "s3", config })).toEqual(recorded({ type: "s3", config }));
  });

  it.each([
    { bucket: "others" },
    { key: "demo/mesos.tfstate" },
    { workspace_key_prefix: "w" },
    { endpoints },
  ])("leaves another object in S3 to Terraform: %j", (change) => {
    write("s3", place);

    expect(keep({ type: "s3", config: { ...place, ...change } })).toEqual(
      recorded({ type: "s3", config: place }),
    );
  });

  it("writes nothing where Terraform has not been initialized, or its record is broken", () => {
    reconcileRecordedBackend(stack(), local);
    expect(() => readFileSync(record())).toThrow("ENOENT");

    writeFileSync(record(), "{");
    reconcileRecordedBackend(stack(), local);
    expect(readFileSync(record(), "utf8")).toBe("{");
  });
});
