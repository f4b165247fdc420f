import type { PlannedStack } from "../../terraform/stack-runner";
import { Roles } from "../progress/roles";

/** Names of the live services that a plan removes or gives another definition. */
export function editedServices({ template, plan }: Pick<PlannedStack, "template" | "plan">): string[] {
  const roles = new Roles(template);
  return (plan?.resource_changes ?? []).flatMap(({ address, change: { actions, before, after } }) => {
    const role = roles.of(address);
    if (role?.kind !== "service" || !actions.includes("delete")) return [];
    const [live, declared] = [before, after].map(
      (one) => (one?.triggers as { definition?: string } | undefined)?.definition,
    );
    return (role.removes ? !actions.includes("create") : declared !== undefined && declared !== live)
      ? role.name
      : [];
  });
}
