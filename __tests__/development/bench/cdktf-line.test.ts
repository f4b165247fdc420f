import { cdktfLine } from "../../../development/bench/cdktf-line";

test.each([
  [
    "mesos  aws_vpc.v (Network/Vpc): Creating...",
    { kind: "begun", action: "create", resource: "Network/Vpc" },
  ],
  [
    "       aws_subnet.s[0]: Creation complete after 1m2s [id=1]",
    { kind: "ended", resource: "aws_subnet.s[0]" },
  ],
  [
    'shop  terraform_data.s (Services)["db"]: Destruction complete after 0s',
    { action: "delete", resource: 'Services["db"]' },
  ],
  ["\u001b[1maws_eip.e: Destroying... [id=1]\u001b[0m\r", { kind: "begun", action: "delete" }],
  [
    "shop  null_resource.r (Web) (remote-exec): a.b: Creating...",
    { kind: "output", resource: "Web", text: "a.b: Creating..." },
  ],
  ["null_resource.r (local-exec): Creating...", { kind: "output", resource: "null_resource.r" }],
  ["mesos  Apply complete! Resources: 3 added, 0 changed, 0 destroyed.", { kind: "applied" }],
])("parses the line %j of cdktf", (line, expected) => {
  expect(cdktfLine(line)).toMatchObject(expected);
});

test.each(["", "  # aws_vpc.v will be created", "mesos  ⠙  Deploying"])("ignores %j", (line) => {
  expect(cdktfLine(line)).toBeUndefined();
});
