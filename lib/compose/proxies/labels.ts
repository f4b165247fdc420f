import type { ComposeService } from "../planning/service";
import type { Budget } from "../reading/budget";
import { readEnvFile } from "../reading/env-file";
import { Fatal, type Findings, Unreadable } from "../reading/findings";
import { entriesOf, find, isMapping } from "../reading/tree";
import type { Lookup } from "../reading/variables";
import { flattened, Refusal, type Setting, settingOf } from "./settings";

const PLACES = [["deploy", "labels"], ["labels"]];

/** The labels of a service in the Compose file, also those for Swarm. */
export function writtenLabels({ tree }: ComposeService): Setting[] {
  return PLACES.flatMap((path) => flattened(find(tree, ...path))).map((one) => ({
    ...one,
    key: one.key.trim(),
  }));
}

/**
 * The labels in a service's `label_file`.
 *
 * @throws Refusal if a file cannot be read
 */
export function labelsInFiles(
  { tree }: ComposeService,
  reading: { findings: Findings; budget: Budget; lookup: Lookup },
): Setting[] {
  return entriesOf(find(tree, "label_file")).flatMap((file) => {
    try {
      return [...readEnvFile(String(file.value), reading)].map(([key, value]) => settingOf(key, value));
    } catch (error) {
      if (!(error instanceof Unreadable || error instanceof Fatal)) throw error;
      throw new Refusal(
        settingOf("label_file", file),
        "must name a readable file of lines NAME=VALUE; correct it",
      );
    }
  });
}

/** @throws Refusal if Compose would refuse the labels of a service */
export function checkLabels({ tree }: ComposeService): void {
  for (const labels of PLACES.flatMap((path) => find(tree, ...path) ?? []))
    if (!isMapping(labels.value))
      throw new Refusal(
        settingOf("labels", labels),
        "must be a mapping, or a list of texts like NAME=VALUE; put an entry with a colon in quotes",
      );
}

/** Reports the labels of a service that are not for Traefik. */
export function reportOtherLabels(service: ComposeService): void {
  for (const path of PLACES)
    if (flattened(find(service.tree, ...path)).some(({ key }) => key !== "" && !/^traefik\./i.test(key)))
      service.report(
        "no effect",
        path,
        "only those of Traefik are read; for a domain, use the property routes",
      );
}
