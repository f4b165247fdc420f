import type { IConstruct } from "constructs";

/**
 * Bad input, refused at synth. The message starts with the path of the construct that was given it. For programs in Python, it names
 * properties as Python does.
 */
export class ValidationError extends Error {
  /** The message without the path. */
  public readonly text: string;

  /** @param property the one to correct, such as `image.store`. The Compose reader points to its key in the file */
  constructor(
    scope: IConstruct,
    message: string,
    public readonly property?: string,
  ) {
    super(`${scope.node.path}: ${forCaller(message)}`);
    this.name = "ValidationError";
    this.text = forCaller(message);
    hide(this, "text", "property");
  }
}

/** One whose message begins with its property, so that a caller can give that another name. */
export class PropertyError extends ValidationError {
  /** The rest of the message, after the property. */
  public readonly rule: string;

  constructor(scope: IConstruct, property: string, rule: string) {
    super(scope, `'${property}' ${rule}`, property);
    this.rule = forCaller(rule);
    hide(this, "rule");
  }
}

/** Node would print these fields after the stack of an uncaught error, and so repeat its message. */
function hide(error: Error, ...fields: string[]): void {
  for (const field of fields) Object.defineProperty(error, field, { enumerable: false });
}

/** The jsii runtime of a language sets this variable, to `Python/3.11.7` for example. */
function forCaller(message: string): string {
  const text = withoutPlaceholders(message);
  // eslint-disable-next-line no-restricted-properties -- it changes only the wording of messages
  return process.env.JSII_AGENT?.startsWith("Python/") ? withPythonNames(text) : text;
}

/** The placeholder of a token would mean nothing to the user. A rule that refuses a token needs a plain value. */
function withoutPlaceholders(message: string): string {
  return message
    .replace(/"(?:[^"\\]|\\.)*"/g, (quoted) =>
      /TfToken(?:\[|%5B)|-8\.10956\d*e\+298/.test(quoted) ? "a token" : quoted,
    )
    .replace(/got \[?a token\]?$/, "got a token; give a value that is known at synth");
}

/**
 * Changes names in single quotes from `'memoryMiB'` to `'memory_mib'`, which is the rule of jsii. Values, in double quotes, stay as they
 * are.
 */
function withPythonNames(message: string): string {
  return message.replace(/"(?:[^"\\]|\\.)*"|'[a-z][\w.]*'/g, (quoted) =>
    quoted.startsWith('"') ? quoted : snakeCase(quoted),
  );
}

function snakeCase(name: string): string {
  return name
    .replace("MiB", "Mib")
    .replace(/(?<=[a-z\d])[A-Z]/g, "_$&")
    .toLowerCase();
}
