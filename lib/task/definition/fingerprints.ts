/**
 * Lets Terraform's plan show which of a task's hidden texts changes. A plain hash of each would let a reader of the state guess them one
 * at a time. So these are keyed with the private SSH key, whose owner can read all texts on the masters anyway.
 */
import { createHmac } from "crypto";
import { readFileSync } from "fs";
import { Token } from "cdktf";
import type { Construct } from "constructs";
import { folderPath } from "../../contracts/artifact-folder";
import { attempt } from "../../contracts/attempt";
import { FINGERPRINTS_KEY, FINGERPRINTS_TRIGGER } from "../../contracts/spec-record";
import type { TaskSpec } from "../../contracts/task-spec";
import { isUnitTest } from "../../private/unit-test";
import type { CompleteTask } from "../properties/task-rules";
import { withoutTexts } from "./spec-record";
import { definitionText } from "./task-definition";

/**
 * The trigger with the fingerprints, which must never replace its resource. There is none if the synth cannot read a private key, and
 * in unit tests, whose snapshots must not depend on the computer.
 *
 * @param task its secrets from a Compose file get a fingerprint too. Its name does not count, so a rename changes none
 */
export function fingerprintsTrigger(
  scope: Construct,
  keyFile: string,
  spec: TaskSpec,
  { cluster, secrets }: CompleteTask,
): Record<string, string> {
  // eslint-disable-next-line no-restricted-properties -- nothing else shows that a test has called `new App()`
  const key = isUnitTest(scope, process.env) ? undefined : privateKeyIn(keyFile);
  if (key === undefined) return {};
  const texts = [
    ...withoutTexts(spec).hidden.map(([path, words]) => [path.replace(/^spec\./, ""), words] as const),
    ...Object.entries(secrets).flatMap(([name, { _digest }]) =>
      _digest === undefined ? [] : [[`secrets.${name}`, _digest] as const],
    ),
  ];
  const print = (...parts: unknown[]) =>
    createHmac("sha256", key).update(JSON.stringify(parts)).digest("hex").slice(0, 6);
  const prints = texts.map(([name, value]) => [name, print(cluster.clusterName, name, value)]);
  if (prints.length === 0) return {};
  return {
    [FINGERPRINTS_TRIGGER]: definitionText(Object.fromEntries([[FINGERPRINTS_KEY, print()], ...prints])),
  };
}

/** The same for all copies of a key, whatever their line ends are. A public key is no secret, so it gives nothing. */
function privateKeyIn(file: string): string | undefined {
  const text = Token.isUnresolved(file) ? undefined : attempt(() => readFileSync(folderPath(file), "utf8"));
  return /PRIVATE KEY-----([^]{64,}?)-----END/.exec(text ?? "")?.[1]?.replace(/\s/g, "");
}
