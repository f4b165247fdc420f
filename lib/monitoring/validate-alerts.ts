import { TerraformLocal } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import { TaskSecret, validateTaskSecret } from "../task/properties/task-secret";
import { refuseUnknown, validateKind } from "../private/property-kinds";
import { type AlertOptions, channelVariable, type MailOptions, URL_CHANNELS } from "./alert-options";
import { TerraformData } from "../private/terraform-data";
import { channelSecrets } from "./alertmanager-config";
import { invalid, validateWholeNumber } from "../private/value-checks";

const HOST = "[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?";
const ADDRESS = {
  form: new RegExp(`^[\\w.+=-]{1,64}@${HOST}$`, "i"),
  rule: 'an address like "me@example.com"',
};

/** The form of each text. Alertmanager would take braces in an address for a template. */
const TEXTS = {
  to: ADDRESS,
  sender: ADDRESS,
  server: { form: new RegExp(`^${HOST}$`, "i"), rule: 'a host like "smtp.example.com", without a port' },
  user: { form: /^[\w.+=@/-]{1,255}$/, rule: "at most 255 letters, digits and ._+=@/-" },
} as const;

/** @throws ValidationError if there is no channel, or one with which Alertmanager would not start or could send nothing */
export function validateAlerts(scope: Construct, options: AlertOptions): void {
  const channels = ["mail", ...URL_CHANNELS] as const;
  validateKind(scope, "alerts", options, { kind: "object" });
  refuseUnknown(scope, "alerts", options, [...channels, "links", "clusterAccess"]);
  if (channels.every((name) => options[name] === undefined)) {
    throw new ValidationError(scope, `'alerts' must have one of ${channels.join(", ")}, got none`);
  }
  for (const name of URL_CHANNELS) validateChannelSecret(scope, `alerts.${name}`, options[name]);
  if (options.mail !== undefined) validateMail(scope, options.mail);
}

function validateMail(scope: Construct, mail: MailOptions): void {
  const { to, sender, server, port, user, password } = mail;
  validateKind(scope, "alerts.mail", mail, { kind: "object" });
  refuseUnknown(scope, "alerts.mail", mail, [...Object.keys(TEXTS), "port", "password", "requireTls"]);
  validateKind(scope, "alerts.mail.to", to, { kind: "texts", isRequired: true });
  if (to.length === 0) throw new ValidationError(scope, "'alerts.mail.to' must hold an address, got []");
  for (const address of to) validateText(scope, "to", address);
  validateText(scope, "sender", sender);
  validateText(scope, "server", server);
  if (port !== undefined) validateWholeNumber(scope, "alerts.mail.port", port, [1, 65535]);
  validateChannelSecret(scope, "alerts.mail.password", password);
  if ((user === undefined) !== (password === undefined)) {
    throw new ValidationError(
      scope,
      "'alerts.mail.user' must come with 'password', got only one; give both or neither",
    );
  }
  if (user === undefined) return;
  validateText(scope, "user", user);
  if (mail.requireTls === false) {
    const fix = "the password would cross the network in clear text";
    throw invalid(scope, "alerts.mail.requireTls", "be true with a password", false, fix);
  }
}

function validateText(scope: Construct, name: keyof typeof TEXTS, text: string): void {
  const property = `alerts.mail.${name}`;
  validateKind(scope, property, text, { kind: "text", isRequired: true });
  const { form, rule } = TEXTS[name];
  if (!form.test(text)) throw invalid(scope, property, `be ${rule}, known at synth`, text);
}

/** The error leaves out the value, which may be the secret itself. */
function validateChannelSecret(scope: Construct, property: string, secret: TaskSecret | undefined): void {
  if (secret === undefined) return;
  if (secret instanceof TaskSecret) return validateTaskSecret(scope, property, secret);
  throw new ValidationError(
    scope,
    `'${property}' must be a TaskSecret, got something else; use TaskSecret.fromTerraform with an ephemeral variable`,
  );
}

/**
 * Creates a resource whose plan fails if a secret from Terraform is missing. Alertmanager reads a URL only when it sends a message, so
 * you would otherwise find out by the first alert that does not arrive. A destroy needs none of them.
 */
export function checkSecrets(scope: Construct, options: AlertOptions): TerraformData {
  const precondition = channelSecrets(options).flatMap(([channel, { _value: value }]) => {
    if (value === undefined) return [];
    const text = `local.${new TerraformLocal(scope, `Secret-${channel}`, value).friendlyUniqueId}`;
    const [property, form, rule] =
      channel === "mail"
        ? ["mail.password", ".", "must not be empty"]
        : [channel, "^https?://[^ ]+$", "must be a URL that begins with https:// or http://"];
    return {
      condition: `\${can(regex("${form}", ${text}))}`,
      errorMessage: `${scope.node.path}: 'alerts.${property}' ${rule}; set its variable (in the demo shop: TF_VAR_${channelVariable(channel)}).`,
    };
  });
  return new TerraformData(scope, "Secrets", {
    lifecycle: precondition.length > 0 ? { precondition } : undefined,
  });
}
