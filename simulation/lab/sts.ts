import type { IncomingMessage, ServerResponse } from "node:http";
import type { Iam, Refusal, Session } from "./iam";

/** The limits of `DurationSeconds` if one role assumes another. */
const [SHORTEST_SEC, LONGEST_SEC] = [900, 3600];

/** The children of an XML element, by their names. A list repeats the element. */
interface Elements {
  readonly [name: string]: string | number | Elements | Elements[];
}

/**
 * Answers a request to STS, whose only action here is `AssumeRole`.
 *
 * @see https://docs.aws.amazon.com/STS/latest/APIReference/API_AssumeRole.html
 */
export function serveSts(iam: Iam, request: IncomingMessage, body: Buffer, response: ServerResponse): void {
  const caller = iam.authenticate("sts", request, body);
  const result = "code" in caller ? caller : assumeRole(iam, caller, new URLSearchParams(String(body)));
  if ("code" in result) {
    response.statusCode = result.code === "ValidationError" ? 400 : 403;
    response.end(xml({ ErrorResponse: { Error: { Code: result.code, Message: result.message } } }));
    return;
  }
  const { Token: SessionToken, ...keys } = result.credentials;
  const Expiration = new Date(result.expires).toISOString().replace(".000", "");
  const Credentials = { ...keys, SessionToken, Expiration };
  response.end(xml({ AssumeRoleResponse: { AssumeRoleResult: { Credentials } } }));
}

/** Writes elements as XML. */
export function xml(elements: Elements): string {
  const content = (value: string | number | Elements): string =>
    typeof value === "object" ? xml(value) : String(value).replaceAll("&", "&amp;").replaceAll("<", "&lt;");
  return Object.entries(elements)
    .flatMap(([name, values]) => [values].flat().map((value) => `<${name}>${content(value)}</${name}>`))
    .join("");
}

function assumeRole(iam: Iam, caller: Session, form: URLSearchParams): Session | Refusal {
  const invalid = (name: string): Refusal => ({ code: "ValidationError", message: `${name} is invalid` });
  const seconds = Number(form.get("DurationSeconds") ?? LONGEST_SEC);
  if (form.get("Action") !== "AssumeRole" || form.get("Version") !== "2011-06-15") return invalid("Action");
  if (!/^[\w+=,.@-]{2,64}$/.test(form.get("RoleSessionName") ?? "")) return invalid("RoleSessionName");
  if (!(seconds >= SHORTEST_SEC && seconds <= LONGEST_SEC)) return invalid("DurationSeconds");
  return iam.assume(caller, form.get("RoleArn") ?? "", seconds);
}
