/** Names the variables that change. A spec has only one hash of their values, but the trigger `fingerprints` has one for each. */
import { parsed } from "../../../lib/contracts/attempt";
import { FINGERPRINTS_KEY, FINGERPRINTS_TRIGGER } from "../../../lib/contracts/spec-record";
import { recordedSpecs, triggersOf } from "./changes";
import { HIDDEN_TEXTS, SECRET_VALUES, secretName } from "./settings";
import type { Job } from "./tasks";

type Prints = Readonly<Record<string, string | undefined>>;

/**
 * Replaces the reasons that stand for several values, if the same SSH key has made both sets of fingerprints.
 *
 * @param hasTexts whether the comparison has had the plain texts from the masters, and so names those already
 */
export function withVariableNames(
  { old, resource, version = resource }: Job,
  reasons: readonly string[],
  { hasTexts = false } = {},
): readonly string[] {
  const [before, after] = [old && triggersOf(old)[0], triggersOf(version)[1]].map((triggers) =>
    parsed<Prints>(triggers?.[FINGERPRINTS_TRIGGER]),
  );
  if (before === undefined || after === undefined || before[FINGERPRINTS_KEY] !== after[FINGERPRINTS_KEY])
    return reasons;
  const changed = Object.keys(after).filter(
    (key) => before[key] !== undefined && before[key] !== after[key] && !key.startsWith("routing."),
  );
  const [was, is] = [recordedSpecs(old)[0], recordedSpecs(version)[1]];
  const secrets = changed.flatMap((key) =>
    key.startsWith("secrets.") ? secretName(key.slice("secrets.".length)) : [],
  );
  const texts = changed.filter((key) => !hasTexts && !key.startsWith("secrets."));
  // Secrets from Terraform have no fingerprints.
  const hasAllSecrets = secrets.length > 0 && was?.terraformSecretsHash === is?.terraformSecretsHash;
  const replaced = [
    texts.length > 0 && `changes ${HIDDEN_TEXTS}`,
    hasAllSecrets && `changes ${SECRET_VALUES}`,
  ];
  const others = reasons.filter((reason) => !replaced.includes(reason));
  return [...others, ...[...texts, ...secrets].map((name) => `changes ${name}`)];
}
