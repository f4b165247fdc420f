/** Reads secrets from Parameter Store and Secrets Manager. */
import { parseJson, type Variable } from "../model/definition";
import type { Access, Aws } from "./aws";

interface SecretResponse {
  readonly Parameter?: { readonly Value?: string };
  readonly SecretString?: string;
  readonly VersionId?: string;
  readonly CreatedDate?: number;
  readonly __type?: string;
  readonly message?: string;
  readonly Message?: string;
}

interface Problem {
  readonly problem: string;
}

const LIMIT_SEC = 10;

/**
 * Replaces a variable's reference to a secret with the current value.
 *
 * @throws Error with the cause and the fix, and never with a part of the value
 */
export async function withValue(aws: Aws, { region, role }: Access, variable: Variable): Promise<Variable> {
  if (variable.secret?.type !== "REFERENCE") return variable;
  const { name, key } = variable.secret.reference;
  const [, service = "", id = ""] = /^(\w+):(.*)/.exec(name) ?? [];
  const failure = (why: string): Error =>
    new Error(`no value for ${variable.name} of ${id} (${service}, ${region}): ${why}`);

  const response = await read(aws, service, id, role);
  if ("problem" in response) throw failure(response.problem);

  const whole = response.Parameter?.Value ?? response.SecretString;
  if (whole === undefined) throw failure("it holds no text; name another");
  const value = key ? fieldOf(whole, key) : whole;
  if (value === undefined) throw failure(`it has no field ${JSON.stringify(key)}; name another`);
  return { ...variable, secret: { type: "VALUE", value: { data: Buffer.from(value).toString("base64") } } };
}

/** The current version of a secret in Secrets Manager, and when it was created, in seconds since 1970. */
export async function currentVersion(
  aws: Aws,
  id: string,
): Promise<{ readonly id: string; readonly createdAt: number } | Problem> {
  const response = await read(aws, "secretsmanager", id, (await aws.access())?.role ?? "");
  return "problem" in response
    ? response
    : { id: response.VersionId ?? "", createdAt: response.CreatedDate ?? 0 };
}

async function read(aws: Aws, service: string, id: string, role: string): Promise<SecretResponse | Problem> {
  const [target, request] =
    service === "ssm"
      ? ["AmazonSSM.GetParameter", { Name: id, WithDecryption: true }]
      : ["secretsmanager.GetSecretValue", { SecretId: id }];
  const headers = { "content-type": "application/x-amz-json-1.1", "x-amz-target": target };
  const { ok, text } = await aws.call(service, headers, JSON.stringify(request), LIMIT_SEC);
  const response = parseJson<SecretResponse>(text) ?? {};
  return ok ? response : { problem: refusalIn(response, role) ?? text.slice(0, 200) };
}

function refusalIn({ __type: type, message, Message }: SecretResponse, role: string): string | undefined {
  if (type === undefined) return undefined;
  // For a wrong signature, the further lines quote the request with this machine's session token.
  const cause = [type.replace(/.*#/, ""), (message ?? Message)?.split("\n")[0]].filter(Boolean).join(", ");
  if (type.includes("NotFound")) return `${cause}; create it there, or name another`;
  if (type.includes("AccessDenied")) return `${cause}; let the role ${role} read it, and decrypt by its key`;
  return cause;
}

function fieldOf(json: string, key: string): string | undefined {
  const fields = parseJson<unknown>(json);
  const value: unknown = fields instanceof Object ? new Map(Object.entries(fields)).get(key) : undefined;
  if (value === undefined || value === null) return undefined;
  if (typeof value !== "number") return typeof value === "string" ? value : JSON.stringify(value);
  // A long number has lost digits, so it is read again as text.
  const quoted = json.replace(/"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g, (one) =>
    one[0] === '"' ? one : `"${one}"`,
  );
  return fieldOf(quoted, key);
}
