import { relative, resolve } from "node:path";
import { Lazy, type TerraformElement, TerraformResource, TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import type { OfRecord, OfRelease } from "../contracts/deploy-provisioners";
import { sha256 } from "../contracts/hash";
import { managedElements } from "../private/references";
import { fromStackFolder, realPath } from "../private/stack-paths";
import { TerraformData } from "../private/terraform-data";
import { terraformLiteral } from "../private/terraform-literal";
import { isUnitTest } from "../private/unit-test";
import { withMetadata } from "../private/with-metadata";
import { onDestroy, stored, storedAccess } from "../ssh/on-destroy";
import { localProvisioner, provisionerAccess } from "../ssh/provisioner";
import type { LauncherAccess } from "./launcher-access";

const gates = new WeakSet<TerraformElement>();

/**
 * Knows the folders of a stack's tasks, whose commits the provisioners record. With the first task it creates the resource `Release`, which
 * depends on the whole stack and is replaced with any change. So its destroy comes first and runs the guards, and its
 * creation comes last and records the deploy. No commit is part of the stack.
 */
export class Release {
  /** The record of data, if the stack has one, and the project that finds its manifest. */
  public record?: OfRecord & { readonly project?: string };

  private readonly folders = new Map<string, string>();
  private resource?: TerraformData;

  /** @param forget whether the machines are gone for good */
  constructor(
    private readonly launcher: Construct & LauncherAccess,
    private readonly forget: () => boolean,
  ) {}

  /** @param folder of its image or its Compose file; by default that of the project */
  public add(taskName: string, folder = "."): void {
    this.folders.set(taskName, terraformLiteral(relative(realPath("."), realPath(folder)) || "."));
    this.resource ??= this.createResource();
  }

  /** The input that attributes the changes of one task, or by default of all, to the release. */
  public inputFor(taskName?: string): OfRelease {
    const { launcher } = this;
    // eslint-disable-next-line no-restricted-properties -- a test synthesizes into a temporary folder, and its snapshot must not show that
    const project = isUnitTest(launcher, process.env) ? "../../.." : fromStackFolder(launcher, resolve());
    const folders = [...this.folders].filter(([name]) => taskName === undefined || name === taskName);
    return {
      stack: terraformLiteral(TerraformStack.of(launcher).node.id),
      sources: { project: terraformLiteral(project), folders: Object.fromEntries(folders) },
    };
  }

  private createResource(): TerraformData {
    const { launcher } = this;
    const { hosts, ssh, root } = launcher;
    const stack = TerraformStack.of(launcher);
    const others = () => managedElements(stack).filter(([, one]) => !gates.has(one));
    const addresses = () => others().map(([address]) => address);
    const access = storedAccess(launcher, ssh);
    const resource = onDestroy(launcher, "Release", {
      hosts,
      ssh,
      root,
      forget: this.forget(),
      own: { record: Lazy.stringValue({ produce: () => this.record?.record.hash ?? "" }) },
      // `replace_triggered_by` misses resources that come or go.
      triggersReplace: {
        resources: Lazy.stringValue({ produce: () => sha256(addresses().join()).slice(0, 16) }),
      },
      // A master that is down must not delay a deploy that has not needed it.
      before: [
        localProvisioner(launcher, "record-release", () => ({
          access: { ...provisionerAccess(ssh, hosts), timeoutSec: "0" },
          root,
          ...this.inputFor(),
        })),
      ],
      destroyProvisioners: [
        localProvisioner(launcher, "check-manifest", () => ({
          access,
          root: stored("root"),
          ...this.inputFor(),
          ...this.record,
          deployedHash: '${try(self.output.record, "")}',
        })),
      ],
    });
    gates.add(resource);
    // Our own records also change on a computer with another path to the key, which is no release.
    const watched = () =>
      others().flatMap(([address, one]) =>
        isSingle(one, stack) && !(one instanceof TerraformData) ? address : [],
      );
    resource.addOverride("depends_on", Lazy.anyValue({ produce: addresses }));
    resource.addOverride("lifecycle.replace_triggered_by", Lazy.anyValue({ produce: watched }));
    return withMetadata(resource, () => ({ isGuard: true }));
  }
}

type Overrides = Readonly<Record<string, unknown>> | undefined;

/** Terraform refuses a module in `replace_triggered_by`, and a resource without instances. */
function isSingle(one: TerraformElement, stack: TerraformStack): boolean {
  if (!(one instanceof TerraformResource) || one.count !== undefined || one.forEach !== undefined)
    return false;
  const overridesOf = (element: unknown) => (element as { rawOverrides: Overrides }).rawOverrides;
  const inStack = ["resource", one.terraformResourceType, one.friendlyUniqueId].reduce(
    (parent, key) => parent?.[key] as Overrides,
    overridesOf(stack),
  );
  return [overridesOf(one), inStack].every((own) => own?.count === undefined && own?.for_each === undefined);
}
