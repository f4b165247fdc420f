/** The states of earlier releases have three resources for the guard on data. One remembers removed services, as the masters do now. */
import type { StoredRecord } from "../../client/cluster/old-formats";
import { recordedServices, type ServiceData } from "../../lib/contracts/data-losses";

/** Whether an address is that of one of them. */
export const isFormerGuard = (address: string): boolean =>
  /^terraform_data\.[\w-]+_Data(?:Check|Gate|Memory)_[\dA-F]{8}$/.test(address);

/** The services that such a state remembers beside those of a record. The next deploy gives them to the masters. */
export function formerServices(record: StoredRecord, all: readonly StoredRecord[]): ServiceData[] {
  const memory = record.address.replace(/ComposeData_\w+$/, "DataMemory_");
  return [
    ...all.flatMap(({ address, trigger }) => (address.startsWith(memory) ? recordedServices(trigger) : [])),
    ...removedServices(record.input),
  ];
}

/** Before format 7, the record itself listed the removed services. */
export const removedServices = (input: unknown): ServiceData[] => recordedServices(input, "removed");
