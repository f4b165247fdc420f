import {
  isSimulatedAws,
  loopbackAwsEnvironment,
  useLoopbackAws,
} from "../../../../simulation/terraform/real-provider/loopback-aws";

describe("the AWS providers of a rehearsed stack", () => {
  it("keep their names, regions and tags, and nothing that leads to an account or a server", () => {
    const stack = {
      provider: {
        aws: [
          {
            region: "eu-west-1",
            profile: "production",
            access_key: "${var.access_key}",
            secret_key: "${var.secret_key}",
            token: "a-token",
            default_tags: [{ tags: { team: "shop" } }],
            assume_role: [{ role_arn: "arn:aws:iam::210987654321:role/deploy" }],
          },
          {
            alias: "west",
            region: "${var.west}",
            endpoints: [{ s3: "https://s3.example.com" }],
            shared_config_files: ["~/.aws/config"],
            http_proxy: "http://proxy.example.com",
            assume_role_with_web_identity: { role_arn: "arn:aws:iam::210987654321:role/deploy" },
          },
        ],
        null: [{}],
      },
    };

    expect(useLoopbackAws(stack)).toEqual(["eu-west-1", "${var.west}"]);

    expect(stack.provider).toEqual({
      aws: [
        { region: "eu-west-1", default_tags: [{ tags: { team: "shop" } }], s3_use_path_style: true },
        { alias: "west", region: "${var.west}", s3_use_path_style: true },
      ],
      null: [{}],
    });
  });

  it("get keys that no account has, and one server on loopback for every service, past any proxy", () => {
    const caller = { AWS_REGION: "eu-north-1", no_proxy: "localhost", AWS_ACCESS_KEY_ID: "AKIA" };

    expect(loopbackAwsEnvironment("4566", caller)).toEqual({
      AWS_ENDPOINT_URL: "http://simulated-aws.test:4566",
      AWS_ACCESS_KEY_ID: "rehearsal",
      AWS_SECRET_ACCESS_KEY: "rehearsal",
      AWS_REGION: "eu-north-1",
      AWS_CONFIG_FILE: "/dev/null",
      AWS_SHARED_CREDENTIALS_FILE: "/dev/null",
      AWS_EC2_METADATA_DISABLED: "true",
      NO_PROXY: "localhost,simulated-aws.test",
      no_proxy: "localhost,simulated-aws.test",
    });
    // some services put the number of the account before the name
    expect(["simulated-aws.test", "123456789012.simulated-aws.test"].every(isSimulatedAws)).toBe(true);
    expect(["s3.amazonaws.com", "not-simulated-aws.test"].some(isSimulatedAws)).toBe(false);
  });
});
