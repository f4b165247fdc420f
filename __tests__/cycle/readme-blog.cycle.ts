import { writeProject } from "../compose/projects";
import { describeTerraform } from "../support/terraform";
import { writeReadmeBlog } from "../tools/new-project/support";
import { KeptProject } from "../tools/simulation/kept-project";

describeTerraform("the README's blog", () => {
  it.each(["Start on one server", "Or on AWS"])("answers at its URL without an edit: %s", async (heading) => {
    const project = writeProject({});
    await writeReadmeBlog(heading, project);
    const kept = await KeptProject.start("rehearse", project);
    try {
      expect(await (await fetch(kept.url)).text()).toContain("This is the task blog-web");
    } finally {
      await kept.end();
    }

    expect(await kept.end()).toMatchObject({ code: 0, output: expect.stringContaining("nothing is left") });
  });
});
