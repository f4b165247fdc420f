import { chmodSync } from "node:fs";
import { join } from "node:path";

import { aws, placeOptions, roleNote } from "../../../client/cluster/aws-cli";
import { providerSettings } from "../../../client/terraform/provider-settings";
import { writeProject } from "../../compose/projects";

/** Prints the login that it has got. */
const AWS = `#!/bin/bash
login="$AWS_PROFILE/$AWS_ACCESS_KEY_ID/$AWS_SESSION_TOKEN"
case "$AWS_PROFILE $*" in
  missing*) echo "The config profile (missing) could not be found" >&2; exit 255 ;;
  *role/denied*) echo AccessDenied >&2; exit 254 ;;
  *assume-role*) echo '{"Credentials": {"AccessKeyId": "role('$login')", "SessionToken": "new"}}' ;;
  *get-caller-identity*) echo '{"Account": "1"}' ;;
  *) echo '"'$login'"' ;;
esac
`;

beforeAll(() => {
  const PATH = writeProject({ aws: AWS });
  chmodSync(join(PATH, "aws"), 0o755);
  process.env = { PATH, AWS_ACCESS_KEY_ID: "shell", AWS_SESSION_TOKEN: "old", TF_VAR_name: "team" };
});

function placeOf(block: object) {
  const template = {
    provider: { aws: [{ profile: "default" }, { alias: "west", ...block }] },
    resource: { aws_vpc: { Main: { provider: "aws.west" } } },
  };
  return { region: "us-west-2", provider: providerSettings(template, "aws_vpc.Main") };
}

const role = (account: number, name: string) => ({ role_arn: `arn:aws:iam::${account}:role/${name}` });

it.each([
  [{}, "/shell/old"],
  [{ profile: "${var.name}" }, "team//"],
  [{ profile: "${var.unset}", assume_role: [{ role_arn: "" }] }, "/shell/old"],
  [{ profile: "missing" }, "/shell/old"],
  [{ access_key: "own", secret_key: "secret" }, "/own/"],
  [{ assume_role: [role(2, "a"), role(3, "b")] }, "/role(/role(/shell/old)/new)/new"],
  [{ assume_role: [role(1, "denied")] }, "/shell/old"],
])("with the provider %j, the AWS CLI logs in as %s", (block, login) => {
  expect(aws(placeOf(block), "ec2", "describe-vpcs")).toBe(login);
});

it("sends no request to another account", () => {
  expect(() => aws(placeOf({ assume_role: [role(2, "denied")] }), "ec2")).toThrow("AccessDenied");
  expect(() => aws({ ...placeOf({}), account: "2" }, "ec2")).toThrow("your credentials are for 1");
});

it("advice names the profile or the role", () => {
  expect(placeOptions(placeOf({ profile: "my team" }))).toBe("--region us-west-2 --profile 'my team'");
  expect(roleNote(placeOf({ assume_role: [role(2, "a")] })).join()).toContain("arn:aws:iam::2:role/a");
});
