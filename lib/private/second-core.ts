import { App, TerraformElement, TerraformStack } from "cdktf";
import type { IConstruct } from "constructs";
import { ValidationError } from "../errors";
import { IS_TERRAIN } from "./core-packages";
import { atSynth } from "./synth-output";

const checked = new WeakSet<IConstruct>();

const FIX = IS_TERRAIN
  ? 'package.json names cdktn, so import only from "cdktn" and "@cdktn/provider-…", or uninstall cdktn to stay with cdktf'
  : 'import only from "cdktf" and "@cdktf/provider-…". For CDK Terrain, run "npm install cdktn", and import only from "cdktn" and "@cdktn/provider-…"';

/**
 * Refuses a program with two copies of cdktf or CDK Terrain, now and at the synth. One copy does not run the Aspects of the other,
 * which write our files, and our guards would not recognize its resources.
 *
 * @throws ValidationError for the first construct of another copy
 */
export function refuseSecondCore(scope: IConstruct): void {
  const { root } = scope.node;
  if (checked.has(root)) return;
  const check = (): void => {
    const other = root.node.findAll().find(isOfOtherCopy);
    if (other === undefined) return;
    throw new ValidationError(
      other === root ? scope : other,
      `this ${other === root ? "program's App" : "construct"} comes from another copy of cdktf or CDK Terrain than cdktf-mesos uses; ${FIX}. If you do that already, "npm ls cdktf cdktn" shows the two copies`,
    );
  };
  check();
  checked.add(root);
  atSynth(scope, check);
  if (!(root instanceof App)) return;
  // CDK Terrain prepares its stacks before it runs Aspects, and crashes there on a resource of cdktf.
  const synth = root.synth.bind(root);
  root.synth = () => {
    check();
    synth();
  };
}

function isOfOtherCopy(one: unknown): boolean {
  const isOurs = [App, TerraformStack, TerraformElement].some((type) => one instanceof type);
  return (
    !isOurs && (App.isApp(one) || TerraformStack.isStack(one) || TerraformElement.isTerraformElement(one))
  );
}
