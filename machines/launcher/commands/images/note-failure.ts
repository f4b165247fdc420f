import { isFolderImage } from "../../../protocol/pin-format";
import { imageOf } from "../../../runtime/model/definition";
import type { Host } from "../../../runtime/system/ports";
import { readService, readServices } from "../../model/declared";
import { changeFailures, wantedImage } from "./failed-versions";
import { declaredJob, repositoryOf } from "./versions";

/** Marks the image of a failed job, or of a failed service without a previous version, so that `rollback` skips it. */
export function noteFailure(host: Host, name: string, generation?: number): Promise<void> {
  return changeFailures(
    host,
    generation === undefined ? ofJob(host, name) : ofService(host, name, generation),
  );
}

/** A rollback runs no job. So the version fails only for the services that have not got it. */
function ofJob(host: Host, job: string): string[] {
  const image = imageOf(declaredJob(host, job)?.definition) ?? "";
  const isOlder = (other: string): boolean => other !== image && repositoryOf(other) === repositoryOf(image);
  return [...readServices(host).values()]
    .filter((service) => isFolderImage(image) && isOlder(wantedImage(host, service)))
    .map(({ name }) => `${name} ${image}`);
}

/** With another generation, this deploy has not changed the service, or it has already returned. */
function ofService(host: Host, name: string, generation: number): string[] {
  const service = readService(host, name);
  if (service.hasPrevious || service.isStopped || service.wanted[0]?.generation !== generation) return [];
  return [wantedImage(host, service)].filter(isFolderImage).map((image) => `${name} ${image}`);
}
