import { type IResolvable, type IResolveContext, Token } from "cdktf";

/** A text that cdktf resolves in its first pass over a stack, and not in each pass again. */
class ResolvedOnce implements IResolvable {
  public readonly creationStack: string[] = [];
  private resolved?: unknown;

  constructor(private readonly text: string) {}

  public resolve(context: IResolveContext): unknown {
    return (this.resolved ??= context.resolve(this.text));
  }

  public toString(): string {
    return Token.asString(this);
  }
}

/**
 * Keeps cdktf from resolving a long expression three times, and again for each provisioner.
 *
 * @param text an expression that is the whole value of an argument in a single stack
 */
export function resolvedOnce(text: string): string {
  return new ResolvedOnce(text).toString();
}
