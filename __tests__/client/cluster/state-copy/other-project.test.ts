import { refuseOtherProject } from "../../../../client/cluster/state-copy/other-project";
import type { Template } from "../../../../client/stacks/template";

const name = "Mesos_Launcher_Teardown_Services_0123ABCD";

/** The masters have `wiki` and the shared task. The program has only that task. */
function fetchWith(shared: string): void {
  const instances = ["wiki", shared].map((index_key) => ({ index_key }));
  const program = { resource: { terraform_data: { [name]: { for_each: { [shared]: "" } } } } } as Template;
  refuseOtherProject([JSON.stringify({ resources: [{ name, instances }] })], [program]);
}

it.each(["backup", "backup-data", "monitoring"])("a shared %s does not make two projects clones", (task) => {
  expect(() => fetchWith(task)).toThrow("would remove them: wiki\n");
});

it("a shared service of the user does", () => {
  expect(() => fetchWith("backups-page")).not.toThrow();
});
