/** `kept-data.program.ts` has the same with Terraform. */
import { Testing } from "cdktf";
import type { ComposeApplicationProps } from "../../lib";
import { declare, inspect, web } from "./application";

/** The variables for which a plan stops. */
function refused(yaml: string, env = "", props: Partial<ComposeApplicationProps> = {}): string | undefined {
  const { stack } = declare(yaml, { ".env": env }, props);
  return /look like secrets, and are not set:\\n {2}(.*?)\\n/.exec(Testing.synth(stack))?.[1];
}

it.each([
  ["environment: { URL: 'mysql://blog:${DB_PASSWORD}@db/blog' }", "DB_PASSWORD"],
  ["environment: [A=$API_KEY, B=$API_KEY, C=$OTHER_TOKEN]", "API_KEY, OTHER_TOKEN"],
  ["environment: [DB_PASSWORD]", "DB_PASSWORD"],
  ["environment: { DB_PASSWORD: $DB }", "DB"],
  ["environment: [USER_PASSWORD, ID_TOKEN, VAULT_SECRET_ID]", "USER_PASSWORD, ID_TOKEN, VAULT_SECRET_ID"],
  ["environment: { A: '${B:-${DB_PASSWORD}}' }", "DB_PASSWORD"],
  ["command: redis-server --requirepass $REDIS_PASSWORD", "REDIS_PASSWORD"],
  ["healthcheck: { test: 'check ${TOKEN}' }", "TOKEN"],
])("a deploy refuses %s", (keys, names) => {
  expect(refused(web(keys))).toBe(names);
  expect(refused(web(keys), names.replace(/(\w+),? ?/g, "$1=\n"))).toBeUndefined();
});

it("a deploy says how to leave a variable unset, which differs from an empty one", () => {
  expect(Testing.synth(declare(web("environment: [VAULT_KEY]")).stack)).toContain(
    "To leave one unset, remove it",
  );
});

it("a deploy refuses one in a config that a service gets", () => {
  const configs = "configs: { one: { content: 'auth $TOKEN' }, other: { content: $UNUSED_TOKEN } }";

  expect(refused(web("configs: [one]", configs))).toBe("TOKEN");
});

it("a deploy refuses one in .env without its name, which may be a part of a password", () => {
  expect(refused(web("environment: [URL]"), "URL=mysql://blog:${DB_PASSWORD}@db")).toBe(
    "variable 1 in the value of URL",
  );
});

it.each([
  "environment: { A: '${DB_PASSWORD:-}', B: '${TOKEN-none}', C: '${KEY:+on}' }",
  "environment: [LEVEL, TITLE=$TITLE, PASSWORD_FILE]",
  "environment: [ENABLE_AUTH, APP_ENABLE_AUTH, AUTH_DOMAIN, AUTH_USER, TOKEN_AUTH_URL, SIGNING_KEY_ID, LOBBY_BYPASS]",
  "environment: { TOKEN_LIFETIME: $HOURS }",
  "environment: { DB_PASSWORD: 'x${SUFFIX}' }",
])("a deploy accepts %s", (keys) => expect(refused(web(keys))).toBeUndefined());

it("a variable counts only if a service gets it", () => {
  const other = (keys = "") => `  other: { image: app:1, environment: [A=$TOKEN]${keys} }`;

  expect(refused(web("", other()))).toBe("TOKEN");
  expect(refused(web("", other(", profiles: [tools]")))).toBeUndefined();
  for (const options of [{ skip: true }, { ignoreKeys: ["environment"] }, { environment: { A: "a" } }])
    expect(refused(web("", other()), "", { services: { other: options } })).toBeUndefined();
});

describe("a secret that CI lacks, and exports as an empty text", () => {
  beforeEach(() => (process.env.DB_PASSWORD = ""));
  afterEach(() => delete process.env.DB_PASSWORD);

  it("counts as unset", () => {
    expect(refused(web("environment: [DB_PASSWORD]"))).toBe("DB_PASSWORD");
    expect(refused(web("environment: [DB_PASSWORD]"), "DB_PASSWORD=")).toBeUndefined();
  });
});

describe.each([
  ["op://shop/database/password", "op run"],
  ["ref+vault://secret/shop#/password", "vals exec"],
  ["ENC[AES256_GCM,data:c2hvcA==,type:str]", "sops exec-env"],
  [`encrypted:${"B".repeat(140)}`, "dotenvx run"],
  ["$(pass shop/database)", "export its output"],
])("the value %s in .env", (value, fix) => {
  const files = { ".env": `DB_PASSWORD=${value}\n` };
  const stack = (keys: string, props = {}) => Testing.synth(declare(web(keys), files, props).stack);

  it.each(["environment: { PASSWORD: $DB_PASSWORD }", "env_file: .env"])("stops a plan with %s", (keys) => {
    expect(stack(keys)).toMatch(new RegExp(`"error_message": "[^"]*a deploy stops[^"]*${fix}`));
    expect(stack(keys, { services: { web: { plainVariables: ["DB_PASSWORD"] } } })).not.toContain(fix);
    expect(inspect(web(keys), files).findings.warning).toContainEqual(expect.stringContaining(fix));
  });
});
