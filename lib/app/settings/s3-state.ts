import { isObject } from "../../contracts/attempt";
import { type Kind, mapOf, number, settingRefusal, TEXT, texts, TRUE_OR_FALSE } from "./kinds";

/** Location of the states in S3, and how Terraform connects to it: the checked `context.state` of cdktf.json. */
export interface S3State {
  readonly bucket: string;
  readonly region: string;
  /** Folder in the bucket, without slashes around it; empty for the top of the bucket. */
  readonly prefix: string;
  /** Other options of Terraform's backend `s3`, by their names there. */
  readonly options: Readonly<Record<string, unknown>>;
}

/** A user name or a password in a URL. */
const URL_WITH_LOGIN = /^[a-z0-9+.-]+:\/\/[^/?#]*@/i;

/** Texts, but no URL with a password: cdktf.json is in everybody's clone. */
const OPTION: Kind<string> = {
  read(value, place) {
    const read = TEXT.read(value, place);
    if (!URL_WITH_LOGIN.test(read)) return read;
    const way = "cdktf.json is no place for a password";
    throw new Error(
      `context.${place} in cdktf.json must be a URL without a user name and a password; ${way}`,
    );
  },
};

const LIST = texts("a list of strings");

const ASSUMED_ROLE = {
  role_arn: OPTION,
  duration: OPTION,
  policy: OPTION,
  policy_arns: LIST,
  session_name: OPTION,
};

/**
 * Options of the backend that may be in cdktf.json. `key` is missing, because each stack has its own.
 *
 * @see https://developer.hashicorp.com/terraform/language/backend/s3
 */
const OPTIONS = options({
  bucket: OPTION,
  region: OPTION,
  prefix: OPTION,
  acl: OPTION,
  allowed_account_ids: LIST,
  assume_role: options({
    ...ASSUMED_ROLE,
    external_id: OPTION,
    source_identity: OPTION,
    tags: mapOf(TEXT, "an object of strings"),
    transitive_tag_keys: LIST,
  }),
  assume_role_with_web_identity: options({ ...ASSUMED_ROLE, web_identity_token_file: OPTION }),
  custom_ca_bundle: OPTION,
  dynamodb_table: OPTION,
  ec2_metadata_service_endpoint: OPTION,
  ec2_metadata_service_endpoint_mode: OPTION,
  encrypt: TRUE_OR_FALSE,
  endpoints: options({ dynamodb: OPTION, iam: OPTION, s3: OPTION, sso: OPTION, sts: OPTION }),
  forbidden_account_ids: LIST,
  http_proxy: OPTION,
  https_proxy: OPTION,
  insecure: TRUE_OR_FALSE,
  kms_key_id: OPTION,
  max_retries: number("a whole number", Number.isInteger),
  no_proxy: OPTION,
  profile: OPTION,
  retry_mode: OPTION,
  shared_config_files: LIST,
  shared_credentials_files: LIST,
  skip_credentials_validation: TRUE_OR_FALSE,
  skip_metadata_api_check: TRUE_OR_FALSE,
  skip_region_validation: TRUE_OR_FALSE,
  skip_requesting_account_id: TRUE_OR_FALSE,
  skip_s3_checksum: TRUE_OR_FALSE,
  sts_region: OPTION,
  use_dualstack_endpoint: TRUE_OR_FALSE,
  use_fips_endpoint: TRUE_OR_FALSE,
  use_lockfile: TRUE_OR_FALSE,
  use_path_style: TRUE_OR_FALSE,
  workspace_key_prefix: OPTION,
});

/** Options of the backend that must not be in cdktf.json, each with the alternative. */
const INSTEAD: Readonly<Record<string, string>> = {
  access_key: "it is a secret, so export AWS_ACCESS_KEY_ID instead, or name a profile",
  secret_key: "it is a secret, so export AWS_SECRET_ACCESS_KEY instead, or name a profile",
  token: "it is a secret, so export AWS_SESSION_TOKEN instead, or name a profile",
  sse_customer_key: "it is a secret, so export AWS_SSE_CUSTOMER_KEY instead",
  web_identity_token: "it is a secret, so use web_identity_token_file instead",
  key: "each stack has a key of its own; use prefix for a folder in the bucket",
  endpoint: "use endpoints.s3",
  dynamodb_endpoint: "use endpoints.dynamodb",
  iam_endpoint: "use endpoints.iam",
  sts_endpoint: "use endpoints.sts",
  force_path_style: "use use_path_style",
  shared_credentials_file: "use shared_credentials_files",
  role_arn: "use assume_role.role_arn",
};

/** Objects with options of the backend. */
function options(kinds: Readonly<Record<string, Kind<unknown>>>): Kind<Record<string, unknown>> {
  const known = new Map(Object.entries(kinds));
  return {
    read(value, place) {
      if (!isObject(value)) throw settingRefusal(place, "be an object", value);
      for (const [name, one] of Object.entries(value)) {
        const kind = known.get(name);
        if (kind === undefined) throw unknownOption(place, name, [...known.keys()]);
        kind.read(one, `${place}.${name}`);
      }
      return value;
    },
  };
}

/** The error for an option that we do not know. It may be a secret, so its value is not shown. */
function unknownOption(place: string, name: string, known: readonly string[]): Error {
  const inSnakeCase = name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  const way =
    new Map(Object.entries(INSTEAD)).get(name) ??
    (known.includes(inSnakeCase) ? `it is spelled ${inSnakeCase}` : `use one of ${known.join(", ")}`);
  return problem(place, `not have the option ${JSON.stringify(name)}; ${way}`);
}

/** `context.state` of cdktf.json. Errors name the option, the rule and the fix, and the value unless it may be a secret. */
export const S3_STATE: Kind<S3State> = {
  read(value, place) {
    const { backend, ...state } = isObject(value) ? value : {};
    if (backend !== "s3") {
      const shown = JSON.stringify(value, ["backend", "bucket", "region", "prefix"]);
      throw problem(place, `be {"backend": "s3", "bucket": …, "region": …}, got ${shown}`);
    }
    const { bucket, region, prefix = "", ...others } = OPTIONS.read(state, place);
    for (const [name, one] of Object.entries({ bucket, region })) {
      if (one === undefined || one === "") throw problem(`${place}.${name}`, "be given; Terraform needs it");
    }
    return {
      bucket: bucket as string,
      region: region as string,
      prefix: folder(prefix as string, `${place}.prefix`),
      options: others,
    };
  },
};

/** The folder without slashes around it. The backend refuses a key with two slashes in a row. */
function folder(prefix: string, place: string): string {
  const inner = prefix.replace(/^\/+|\/+$/g, "");
  if (inner.includes("//")) throw settingRefusal(place, "have no empty folder names", prefix);
  return inner;
}

function problem(place: string, rule: string): Error {
  return new Error(`context.${place} in cdktf.json must ${rule}`);
}
