import { Annotations, Token, Tokenization } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { validateProviderStack } from "../../private/aws-provider";
import { type PropertyKinds, refuseUnknown, validateKind, validateKinds } from "../../private/property-kinds";
import { validateStack } from "../../task/properties/resolve-task";
import type { TaskRoleStatement } from "./policy-statement";
import type { TaskRoleProps } from "./task-role-props";
import { validateForm, validateKnown, validateKnownList } from "../../private/value-checks";
import { soleReference } from "../../private/references";

type Form = readonly [pattern: RegExp, words: string];

const ROLE_ARN: Form = [
  /^arn:aws[a-z-]*:iam::\d{12}:role\/[\w+=,.@/-]+$/,
  'the ARN of a role, like "arn:aws:iam::123456789012:role/worker"',
];
const POLICY_ARN: Form = [
  /^arn:aws[a-z-]*:iam::(?:\d{12}|aws):policy\/[\w+=,.@/-]+$/,
  'the ARN of a policy, like "arn:aws:iam::123456789012:policy/reports"',
];
const NAME: Form = [/^[\w+=,.@-]{1,64}$/, "at most 64 letters, digits and _+=,.@-"];
const PATH: Form = [/^\/(?:[\w+=,.@/-]{1,510}\/)?$/, 'a path between slashes, like "/applications/"'];
const DESCRIPTION: Form = [/^[ -~]{0,1000}$/, "at most 1000 printable ASCII characters"];
const ACTION: Form = [/^(?:\*|[\w-]+:[\w*?-]+)$/, 'a service and an action, like "s3:GetObject"'];
const RESOURCE: Form = [/^(?:\*|arn:.+)$/, 'an ARN, or "*"'];
const SID: Form = [/^[A-Za-z0-9]*$/, "letters and digits"];
const EFFECT: Form = [/^(?:Allow|Deny)$/, "StatementEffect.ALLOW or .DENY"];

const OPTIONAL: PropertyKinds<TaskRoleProps> = {
  statements: "objects",
  managedPolicyArns: "object",
  permissionsBoundary: "text",
  roleName: "text",
  path: "text",
  description: "text",
  provider: "object",
};

const STATEMENT: PropertyKinds<TaskRoleStatement> = {
  actions: "texts",
  notActions: "texts",
  resources: "texts",
  notResources: "texts",
  effect: "text",
  conditions: "object",
  sid: "text",
};

/** @throws ValidationError naming the property, the value and the rule */
export function validateRoleProps(scope: Construct, props: TaskRoleProps): void {
  validateKinds(scope, props, { required: { cluster: "object" }, optional: OPTIONAL });
  validateStack(scope, props);
  validateProviderStack(scope, props.provider);
  validateKnownList(scope, "statements", props.statements);
  validateKnown(scope, "managedPolicyArns", props.managedPolicyArns, "the object itself");
  // With positions as names, the removal of one entry could detach the policies after it.
  if (Array.isArray(props.managedPolicyArns)) {
    throw new ValidationError(
      scope,
      "'managedPolicyArns' must be an object, got a list; give each policy a name, like { reports: policy.arn }",
    );
  }
  for (const arn of Object.values(props.managedPolicyArns ?? {}))
    validateText(scope, "managedPolicyArns", arn, POLICY_ARN);
  validateText(scope, "permissionsBoundary", props.permissionsBoundary, POLICY_ARN);
  validateText(scope, "roleName", props.roleName, NAME);
  validateText(scope, "path", props.path, PATH);
  validateText(scope, "description", props.description, DESCRIPTION);
}

/** @throws ValidationError if it is neither a Terraform value nor the ARN of a role */
export function validateRoleArn(scope: Construct, roleArn: string): void {
  validateKind(scope, "roleArn", roleArn, { kind: "text", isRequired: true });
  validateText(scope, "roleArn", roleArn, ROLE_ARN);
}

/** @throws ValidationError also for an unknown property, because a statement with misspelt `conditions` would allow too much */
export function validateStatement(scope: Construct, statement: TaskRoleStatement): void {
  refuseUnknown(scope, "statements", statement, Object.keys(STATEMENT));
  validateKinds(scope, statement, { required: {}, optional: STATEMENT });
  const { actions, notActions, resources, notResources, effect, sid, conditions = {} } = statement;
  validateOneList(scope, { actions, notActions }, ACTION);
  validateOneList(scope, { resources, notResources }, RESOURCE);
  validateText(scope, "effect", effect, EFFECT);
  validateText(scope, "sid", sid, SID);
  if (Token.isUnresolved(conditions)) return;
  for (const [operator, values] of Object.entries(conditions)) {
    validateKind(scope, `conditions.${operator}`, values, { kind: "object", isRequired: true });
    if (Token.isUnresolved(values)) continue;
    for (const [key, value] of Object.entries(values)) {
      validateKnown(scope, "conditions", `${operator} ${key}`, "its operators and keys as plain strings");
      // JSON would leave the condition out.
      if (value === undefined)
        throw new ValidationError(
          scope,
          `'conditions' must have a value for ${JSON.stringify(key)}, got nothing`,
        );
    }
  }
}

function validateOneList(scope: Construct, lists: Record<string, string[] | undefined>, form: Form): void {
  const [given, second] = Object.entries(lists).filter(([, list]) => list !== undefined);
  if (given === undefined || second !== undefined) {
    throw new ValidationError(
      scope,
      `'statements' must each have either '${Object.keys(lists).join("' or '")}', got ${given ? "both" : "neither"}`,
    );
  }
  const [property, list = []] = given;
  if (Token.isUnresolved(list)) return;
  if (list.length === 0) throw new ValidationError(scope, `'${property}' must have an entry, got []`);
  for (const entry of list) validateText(scope, property, entry, form);
}

function validateText(scope: Construct, property: string, text: string | undefined, form: Form): void {
  if (text !== undefined && [ROLE_ARN, POLICY_ARN, RESOURCE].includes(form))
    warnOfNoArn(scope, property, text);
  validateForm(scope, property, text, ...form);
}

/** Attributes that are never an ARN. The `id` of some other resources is one. */
const NO_ARN =
  /^(?:data\.)?aws_(?:\w+\.[\w-]+\.(?:name|url)|(?:s3_bucket|sqs_queue|dynamodb_table|iam_role|kms_key)\.[\w-]+\.(?:id|bucket))$/;

/** Warns if a text that must be an ARN begins with another attribute of a resource, such as `queue.url`. */
function warnOfNoArn(scope: Construct, property: string, text: string): void {
  if (!Token.isUnresolved(text)) return;
  const { firstToken } = Tokenization.reverseString(Token.asString(text));
  const identifier = firstToken && soleReference(Token.asString(firstToken))?.identifier;
  if (identifier === undefined || !NO_ARN.test(identifier)) return;
  Annotations.of(scope).addWarning(
    `'${property}' has ${identifier}, which is not an ARN, so AWS will refuse it; pass the resource's 'arn'`,
  );
}
