import { existingNetwork } from "../../../../simulation/aws/moto/existing-network";

describe("the network that a stack expects to exist", () => {
  it("has the objects whose ids are in the stack or its variables, and room for the stack's own subnets", () => {
    const stack = {
      resource: {
        aws_subnet: { Own: { vpc_id: "vpc-0123456789abcdef0", cidr_block: "10.7.0.16/28" } },
        aws_lb: { Shop: { subnets: ["subnet-0aaaaaaaaaaaaaaaa", "${var.subnet}"] } },
        aws_route: { Out: { route_table_id: "rtb-01234567" } },
      },
    };

    const objects = existingNetwork(stack, "eu-west-1", { TF_VAR_subnet: "subnet-0bbbbbbbbbbbbbbbb" });

    const VpcId = "vpc-0123456789abcdef0";
    expect(objects).toEqual([
      { id: VpcId, action: "CreateVpc", parameters: { CidrBlock: "10.7.0.0/16" } },
      {
        id: "subnet-0aaaaaaaaaaaaaaaa",
        action: "CreateSubnet",
        parameters: { VpcId, CidrBlock: "10.7.1.0/24", AvailabilityZone: "eu-west-1a" },
      },
      {
        id: "subnet-0bbbbbbbbbbbbbbbb",
        action: "CreateSubnet",
        parameters: { VpcId, CidrBlock: "10.7.2.0/24", AvailabilityZone: "eu-west-1b" },
      },
      { id: "rtb-01234567", action: "CreateRouteTable", parameters: { VpcId } },
    ]);
  });

  it("gets a VPC if the stack refers only to resources within one", () => {
    const [vpc, group] = existingNetwork({ locals: { group: "sg-0123456789abcdef0" } }, "us-east-1");

    expect(vpc).toMatchObject({ action: "CreateVpc", parameters: { CidrBlock: "172.31.0.0/16" } });
    expect(group).toMatchObject({ id: "sg-0123456789abcdef0", parameters: { VpcId: vpc?.id } });
  });

  it("is empty for a stack that creates all it needs", () => {
    expect(existingNetwork({ resource: { aws_vpc: { Own: {} } } }, "eu-west-1")).toEqual([]);
  });
});
