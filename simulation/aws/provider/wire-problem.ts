import type { Problem } from "./problem";

/** Problems in the protocol's format, as errors of the attributes they concern. */
export function wireProblems(problems: readonly Problem[]): object[] {
  return problems.map(({ summary, detail, attribute }) => ({
    severity: "ERROR",
    summary,
    detail,
    attribute: attribute === undefined ? null : attributePath(attribute),
  }));
}

/** Path of a top-level attribute in the protocol's format. */
export function attributePath(attribute: string): object {
  return { steps: [{ attribute_name: attribute }] };
}
