import { json } from "node:stream/consumers";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

import type { CloudHooks, CloudObject } from "../provider";

/** A change of an instance, a disk, an address or a DNS record in moto, as `machines.py` reports it. */
interface Report {
  readonly event: "created" | "updated" | "deleted";
  readonly type: string;
  readonly object: CloudObject;
  /** Attributes that an update has changed, with their former values. */
  readonly before?: Partial<CloudObject> | null;
}

/** Receives the changes in moto that concern machines. */
export interface MachineReports {
  /** Where moto reports them: its `MACHINES_URL`. */
  readonly url: string;
  /** First address in a DNS record; undefined if there is no record of this name. */
  addressOfRecord(name: string): string | undefined;
  close(): void;
}

/** Listens on loopback, and makes instances and addresses of moto machines of an account. */
export async function receiveMachineReports(hooks: CloudHooks): Promise<MachineReports> {
  const records = new Map<string, unknown>();
  const follow = async ({ event, type, object, before }: Report) => {
    if (type === "aws_route53_record") {
      if (event === "deleted") records.delete(object.id);
      else records.set(object.id, [object.records].flat()[0]);
      return undefined;
    }
    if (event === "created") return hooks.created?.(type, object);
    if (event === "updated") return hooks.updated?.(type, { ...object, ...before } as CloudObject, object);
    return hooks.deleted?.(type, object);
  };
  const server = createServer((request, response) => {
    json(request)
      .then((report) => follow(report as Report))
      .catch((error: Error) => ({ error: error.message }))
      .then((result) => response.end(JSON.stringify(result ?? {})));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    addressOfRecord: (name) => {
      const address = records.get(name);
      return typeof address === "string" ? address : undefined;
    },
    close: () => void server.close(),
  };
}
