import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** File with the API actions that the real provider called when all stacks were deployed, changed, repaired and destroyed. */
const RECORDED_FILE = join(__dirname, "api-actions.json");

/**
 * Actions that no recording shows. AWS checks the first ones although nobody calls them: `PassRole` for the role of a machine, and
 * tags on creation. The provider calls the others only for certain changes.
 *
 * @see https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazonec2.html
 */
const UNSEEN = [
  "iam:PassRole",
  "iam:TagInstanceProfile",
  "iam:TagRole",
  "ec2:CreateTags",
  // another setting, another type of machine, or another version of this library
  "ec2:*IamInstanceProfile",
  "ec2:AttachNetworkInterface",
  "ec2:CreateLaunchTemplateVersion",
  "ec2:DeleteTags",
  "ec2:DetachNetworkInterface",
  "ec2:Modify*",
  "ec2:MonitorInstances",
  "ec2:Replace*",
  "ec2:StartInstances",
  "ec2:StopInstances",
  "ec2:UnmonitorInstances",
  "ec2:UpdateSecurityGroupRuleDescriptions*",
  // turning IPv6 on and off, for the VPC and its subnets, and for machines
  "ec2:*CidrBlock",
  "ec2:*Ipv6Addresses",
  "iam:UntagInstanceProfile",
  "iam:UntagRole",
  "iam:UpdateAssumeRolePolicy",
  "iam:UpdateRole",
  "iam:UpdateRoleDescription",
];

/** Only roles of some settings have policies. docs/reference/aws-permissions.md names the actions for them. */
const OF_SETTINGS = /^iam:(?:Delete|Get|Put)RolePolicy$/;

/** Actions that read, and families whose every member is needed. Written out, they would not fit into a user's inline policy. */
const WILDCARDS = [
  "ec2:Describe*",
  "ec2:Get*",
  "iam:List*",
  "ec2:AuthorizeSecurityGroup*",
  "ec2:CreateLaunchTemplate*",
  "ec2:RevokeSecurityGroup*",
  "iam:UpdateRole*",
];

/** The recorded API actions, such as `ec2:CreateVpc`. */
export function recordedActions(): string[] {
  return JSON.parse(readFileSync(RECORDED_FILE, "utf8")) as string[];
}

/** Replaces the recorded API actions. */
export function recordActions(actions: readonly string[]): void {
  writeFileSync(RECORDED_FILE, `${JSON.stringify([...new Set(actions)].sort(), undefined, 2)}\n`);
}

/**
 * The IAM policy in the guide.
 *
 * @param manual text of all pages, whose `aws ec2` commands must be allowed, too
 */
export function guidePolicy(manual: string): object {
  const recorded = recordedActions();
  const commands = [...manual.matchAll(/\baws ec2 ([a-z-]+)/g)].map(
    ([, name = ""]) => `ec2:${pascalCase(name)}`,
  );
  const actions = [...recorded, ...UNSEEN, ...WILDCARDS, ...commands].filter(
    (action) => !OF_SETTINGS.test(action),
  );
  return {
    Version: "2012-10-17",
    Statement: [
      {
        Effect: "Allow",
        Action: withoutCovered(ofService("ec2", actions)),
        Resource: "*",
        Condition: { StringEquals: { "aws:RequestedRegion": "eu-west-1" } },
      },
      {
        Effect: "Allow",
        Action: withoutCovered(ofService("iam", actions)),
        Resource: ["arn:aws:iam::*:role/sock-shop-*", "arn:aws:iam::*:instance-profile/sock-shop-*"],
      },
    ],
  };
}

function ofService(service: string, actions: readonly string[]): string[] {
  return actions.filter((action) => action.startsWith(`${service}:`));
}

/** The actions in alphabetical order, each once, without those that a wildcard among them allows. */
function withoutCovered(actions: readonly string[]): string[] {
  const prefixes = actions.filter((action) => action.endsWith("*")).map((action) => action.slice(0, -1));
  const isCovered = (action: string) =>
    !action.endsWith("*") && prefixes.some((prefix) => action.startsWith(prefix));
  return [...new Set(actions)].filter((action) => !isCovered(action)).sort();
}

function pascalCase(command: string): string {
  return command.replace(/(?:^|-)([a-z])/g, (_, letter: string) => letter.toUpperCase());
}
