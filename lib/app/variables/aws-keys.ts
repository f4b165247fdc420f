import type { TerraformVariableValidationConfig as Validation } from "cdktf";

/** End of the errors for a single key. Without both, the provider finds credentials like every other AWS tool. */
const TOGETHER = "give both, or neither to use an AWS profile.";

/**
 * Variables for the keys of an AWS account, by name.
 *
 * An access key that begins with ASIA is temporary and valid only with its session token; one that begins with AKIA has
 * no token. The provider ignores AWS_SESSION_TOKEN if it gets keys from here.
 *
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_identifiers.html#identifiers-unique-ids
 * @see https://github.com/hashicorp/aws-sdk-go-base/blob/main/credentials.go
 */
export const AWS_KEYS = {
  access_key: {
    description: "AWS access key; unset: the provider's default credential chain",
    validation: [unspaced("access_key")],
  },
  secret_key: {
    description: "AWS secret key; unset: the provider's default credential chain",
    validation: [
      unspaced("secret_key"),
      // here and not at access_key: the validations of two variables must not refer to each other
      {
        condition: '${var.secret_key == "" || var.access_key != ""}',
        errorMessage: `access_key is empty, and secret_key is not; ${TOGETHER}`,
      },
      {
        condition: '${var.secret_key != "" || var.access_key == ""}',
        errorMessage: `secret_key is empty, and access_key is not; ${TOGETHER}`,
      },
    ],
  },
  session_token: {
    description: "AWS session token; needed with a temporary access key, which begins with ASIA",
    validation: [
      unspaced("session_token"),
      {
        condition: '${var.session_token != "" || !startswith(var.access_key, "ASIA")}',
        errorMessage:
          'session_token is missing, and access_key is temporary: it begins with ASIA; run: export TF_VAR_session_token="$AWS_SESSION_TOKEN".',
      },
      {
        condition: '${var.session_token == "" || var.access_key != ""}',
        errorMessage:
          "session_token is given without access_key and secret_key; give all three, or none to use an AWS profile.",
      },
      {
        condition: '${var.session_token == "" || !startswith(var.access_key, "AKIA")}',
        errorMessage:
          "session_token does not belong to access_key, which is permanent: it begins with AKIA; run: unset TF_VAR_session_token.",
      },
    ],
  },
};

/** Refuses spaces and line ends around a key, for which AWS reports only "signature does not match". */
function unspaced(name: string): Validation {
  return {
    condition: `\${trimspace(var.${name}) == var.${name}}`,
    errorMessage: `${name} has spaces or line ends around it; copy it again without them.`,
  };
}
