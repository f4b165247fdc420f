import type { EventOf, ParamsOf, RequestName, ResultOf } from "../../protocol/requests";
import type { ErrorCode } from "../../protocol/requests/messages";
import type { Host } from "../../runtime/system/ports";
import { type Context, Failure } from "../commands/command";

/** The launcher's end of a request. */
export interface Handler<Name extends RequestName> {
  /**
   * Whether the launcher's process may run it, with the few rights of that unit. It must be safe to repeat: it runs again from its
   * beginning if that process ends, or declines another request of the session.
   *
   * @default - it always runs in the session's own process
   */
  isHosted?(host: Host, params: ParamsOf<Name>): boolean;
  /** It runs to its end even if the client cancels it or is gone, which `context.pause` reports. `context.log` reaches the client. */
  run(
    context: Context,
    params: ParamsOf<Name>,
    emit: (event: EventOf<Name>) => void,
  ): Promise<Outcome<ResultOf<Name>>>;
}

// eslint-disable-next-line @typescript-eslint/no-invalid-void-type -- so that a handler without a result needs no `return`
type Outcome<Result> = [Result] extends [undefined] ? void : Result;

export type Handlers<Table> = { readonly [Name in keyof Table & RequestName]: Handler<Name> };

/** A failure that the client can tell from others. Any other error has the code `failed`. */
export class Refusal extends Failure {
  constructor(
    public readonly reason: ErrorCode,
    message: string,
  ) {
    super(message);
  }
}

export function requireCount(count: number): void {
  if (!Number.isInteger(count) || count < 0)
    throw new Refusal("bad-request", `a count must be a whole number, got ${JSON.stringify(count)}`);
}
