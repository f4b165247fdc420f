import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { TerraformStack } from "cdktf";

import { mayFindCredentials, NO_CREDENTIALS } from "../../lib/app/state/aws-credentials";
import { StateLocation } from "../../lib/app/state/state-location";
import { NO_TERRAFORM } from "../../lib/app/state/terraform-program";
import { testStack } from "../support/stacks";

describe("mayFindCredentials", () => {
  let home: string;
  beforeEach(() => (home = mkdtempSync(join(tmpdir(), "cdktf-mesos-"))));
  afterEach(() => rmSync(home, { recursive: true }));

  it.each([{}, { AWS_PROFILE: "" }, { AWS_REGION: "eu-west-1", TF_VAR_access_key: "AKIA" }])(
    "finds none in %j",
    (env) => expect(mayFindCredentials({ HOME: home, ...env }, { max_retries: 3 })).toBe(false),
  );

  it.each([
    { AWS_PROFILE: "work" },
    { AWS_ACCESS_KEY_ID: "AKIA" },
    { AWS_WEB_IDENTITY_TOKEN_FILE: "/token" },
  ])("finds credentials in %j", (env) => expect(mayFindCredentials({ HOME: home, ...env }, {})).toBe(true));

  it("finds a profile that context.state names", () => {
    expect(mayFindCredentials({ HOME: home }, { profile: "work" })).toBe(true);
  });

  it.each(["config", "credentials"])("finds ~/.aws/%s", (name) => {
    mkdirSync(join(home, ".aws"));
    writeFileSync(join(home, ".aws", name), "");

    expect(mayFindCredentials({ HOME: home }, {})).toBe(true);
  });
});

describe("a stack with a state", () => {
  const context = { backend: "s3", bucket: "states", region: "eu-west-1" };

  /** Warnings of two stacks of an app, in this environment. */
  function warned(env: Record<string, string>, state?: unknown): string[][] {
    const location = StateLocation.from("/", state, { HOME: "/nowhere", ...env });
    return [testStack(), testStack()].map((stack: TerraformStack) => {
      location.store(stack);
      const { metadata } = stack.node;
      return metadata.filter(({ type }) => type === "@cdktf/warn").map(({ data }) => data as string);
    });
  }

  it("gets a warning if it is in S3 and no credentials are there", () => {
    expect(warned({}, context)).toEqual([[NO_CREDENTIALS], [NO_CREDENTIALS]]);
    expect(warned({ AWS_PROFILE: "work" }, context)).toEqual([[], []]);
    expect(warned({})).toEqual([[], []]);
  });

  it("gets a warning if it is the first and Terraform is not on PATH", () => {
    const folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-"));
    const PATH = `/nowhere:${folder}`;
    expect(warned({ PATH })).toEqual([[NO_TERRAFORM], []]);
    expect(warned({ PATH, TERRAFORM_BINARY_NAME: "tofu" })).toEqual([[], []]);

    writeFileSync(join(folder, "terraform"), "");
    expect(warned({ PATH })).toEqual([[], []]);
    rmSync(folder, { recursive: true });
  });
});
