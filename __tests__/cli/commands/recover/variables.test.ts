import { refuseUnsetVariables } from "../../../../cli/commands/recover/declared";
import { allResourcesOf, type Template } from "../../../../client/stacks/template";
import { declare, web } from "../../../compose/application";

const YAML = web("environment:\n  PASSWORD: ${BLOG_PASSWORD}");
const templateWith = (env: string) => declare(YAML, { ".env": env }).stack.toTerraform() as Template;
const stateOf = (template: Template) => allResourcesOf(template).map(({ args }) => ({ values: args }));

it("refuses a recovery without .env, unless the services ran without it", () => {
  const [complete, lacking] = [templateWith("BLOG_PASSWORD=long-secret"), templateWith("")];

  expect(() => refuseUnsetVariables(lacking, [])).toThrow(/PASSWORD of blog-web\n.*--allow-unset/);
  expect(() => refuseUnsetVariables(lacking, stateOf(complete))).toThrow("PASSWORD of blog-web");
  expect(() => refuseUnsetVariables(lacking, stateOf(lacking))).not.toThrow();
  expect(() => refuseUnsetVariables(complete, [])).not.toThrow();
});
