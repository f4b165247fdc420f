import { Annotations, Token, Tokenization } from "cdktf";
import type { Construct } from "constructs";
import { soleReference } from "../../../private/references";

/** Attributes that are never an ARN. The `id` of some other resources is one. */
const NO_ARN =
  /^(?:data\.)?aws_(?:\w+\.[\w-]+\.(?:name|url)|(?:s3_bucket|sqs_queue|dynamodb_table|iam_role|kms_key)\.[\w-]+\.(?:id|bucket))$/;

/** Warns if a text that must be an ARN begins with another attribute of a resource, such as `queue.url`. */
export function warnOfNoArn(scope: Construct, property: string, text: string): void {
  if (!Token.isUnresolved(text)) return;
  const { firstToken } = Tokenization.reverseString(Token.asString(text));
  const identifier = firstToken && soleReference(Token.asString(firstToken))?.identifier;
  if (identifier === undefined || !NO_ARN.test(identifier)) return;
  Annotations.of(scope).addWarning(
    `'${property}' has ${identifier}, which is not an ARN, so AWS will refuse it; pass the resource's 'arn'`,
  );
}
