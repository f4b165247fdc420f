import { Testing } from "cdktf";
import { PaymentsStack } from "./stack";

const synthesized = Testing.synth(new PaymentsStack(Testing.app(), "test"), true);

function resources(type: string): unknown[] {
  return Object.values(JSON.parse(synthesized).resource[type]);
}

describe("the payments stack", () => {
  it("keeps its load balancer off the internet", () => {
    expect(resources("aws_lb")).toMatchObject([{ internal: true, provider: "aws.payments" }]);
  });

  it("lets the agents into the database", () => {
    expect(resources("aws_vpc_security_group_ingress_rule")).toContainEqual(
      expect.objectContaining({
        from_port: 5432,
        security_group_id: "${aws_security_group.DatabaseGroup.id}",
      }),
    );
  });

  it("lets the service send to its queue", () => {
    expect(resources("aws_iam_role_policy")).toContainEqual(
      expect.objectContaining({
        policy: expect.stringMatching(/sqs:SendMessage.*aws_sqs_queue\.Queue\.arn/),
      }),
    );
  });
});
