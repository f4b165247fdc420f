// Needed by release 5f41f44, whose programs may import it.

/**
 * A rule of Prometheus that raises an alert about a task or a machine, which the label `task` names.
 *
 * @param title tells what is wrong with it
 * @param duration how long it must be wrong before
 */
export function alert(name: string, title: string, expr: string, duration = "0s"): object {
  const summary = `{{ $labels.task }}: ${title}`;
  return { alert: name, expr, for: duration, annotations: { summary } };
}
