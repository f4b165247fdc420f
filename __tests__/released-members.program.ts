import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { Aspects } from "cdktf";
import ts from "typescript";

import { extractCommit, RELEASES } from "../development/package/extract-commit";
import * as library from "../lib";
import * as app from "../lib/app";
import { importedCluster, testApp, testStack } from "./support/stacks";
import { configurationOf } from "./support/template";

const REPOSITORY = join(__dirname, "..");
const EXPORTED = Object.keys({ ...library, ...app });

/** A member of instances that has a plain name. */
interface Member {
  readonly type: string;
  readonly name: string;
  readonly node: ts.Declaration;
}

/** The exported classes that a program can extend, and the interfaces of the same names. */
function extensibleIn(folder: string): (ts.ClassDeclaration | ts.InterfaceDeclaration)[] {
  const statements = readdirSync(join(folder, "lib"), { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts"))
    .map((path) => readFileSync(join(folder, "lib", path), "utf8"))
    .filter((text) => text.includes("export class "))
    .flatMap((text) => [...ts.createSourceFile("file.ts", text, ts.ScriptTarget.ES2022, true).statements]);
  const classes = statements
    .filter(ts.isClassDeclaration)
    .filter(({ name }) => EXPORTED.includes(name?.text ?? ""))
    .filter(({ members }) => !members.some((one) => ts.isConstructorDeclaration(one) && isPrivate(one)));
  const names = classes.map(({ name }) => name?.text);
  const merged = statements.filter(ts.isInterfaceDeclaration).filter(({ name }) => names.includes(name.text));
  return [...classes, ...merged];
}

function isPrivate(node: ts.Declaration): boolean {
  return (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private) !== 0;
}

function membersOf(type: ts.ClassDeclaration | ts.InterfaceDeclaration): Member[] {
  return [...type.members]
    .flatMap((one): ts.NamedDeclaration[] =>
      ts.isConstructorDeclaration(one) ? one.parameters.filter(({ modifiers }) => modifiers) : [one],
    )
    .flatMap((node) =>
      node.name !== undefined && ts.isIdentifier(node.name)
        ? { type: type.name?.text ?? "", name: node.name.text, node }
        : [],
    );
}

/** Today's members that a class lacked in one of the releases, so that a subclass may have its own. */
function addedMembers(): Member[] {
  const today = extensibleIn(REPOSITORY).flatMap(membersOf);
  const added = RELEASES.flatMap((commit) => {
    const folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-members-"));
    extractCommit(REPOSITORY, commit, ["lib"], folder);
    const types = extensibleIn(folder);
    rmSync(folder, { recursive: true });
    const had = types.flatMap(membersOf);
    return today
      .filter(({ type }) => types.some(({ name }) => name?.text === type))
      .filter(({ type, name }) => !had.some((one) => one.type === type && one.name === name));
  });
  return [...new Set(added)];
}

const ADDED = addedMembers();

it("a member that a released class has gained is a public method, or follows lib/private/added-members.ts", () => {
  const isPublicMethod = ({ node, name }: Member) =>
    ts.isMethodDeclaration(node) && !isPrivate(node) && !name.startsWith("_");
  const others = ADDED.filter((one) => !isPublicMethod(one) && !ts.isInterfaceDeclaration(one.node.parent));

  expect(ADDED).toContainEqual(expect.objectContaining({ type: "MesosTask", name: "hostName" }));
  expect(others.map(({ type, name }) => `${type}.${name}`)).toEqual([]);
});

// `npm run types` checks that both compile.
it("a subclass of MesosTask has hostName as a getter or as a field", () => {
  class WithGetter extends library.MesosTask {
    public override get hostName(): string {
      return super.hostName.toUpperCase();
    }
  }
  class WithField extends library.MesosTask {
    public override readonly hostName = "web.example.com";
  }
  const stack = testStack();
  const cluster = importedCluster(stack);

  const names = [library.MesosTask, WithGetter, WithField].map(
    (Task, index) =>
      new Task(stack, `Task${index}`, { cluster, taskName: `t${index}`, image: "a:1" }).hostName,
  );

  expect(names).toEqual([
    "t0.mesos-executeinstance.weave.local",
    "T1.MESOS-EXECUTEINSTANCE.WEAVE.LOCAL",
    "web.example.com",
  ]);
});

describe("a subclass with its own members of these names", () => {
  type Class = new (...args: unknown[]) => Record<string, unknown>;
  const OWN = () => "own";

  const withPrototype = (descriptor: PropertyDescriptor) => (Base: Class, names: string[]) => {
    class Subclass extends Base {}
    for (const name of names) Object.defineProperty(Subclass.prototype, name, descriptor);
    return Subclass;
  };
  const withFields = (set: (instance: object, name: string) => void) => (Base: Class, names: string[]) =>
    class extends Base {
      constructor(...args: unknown[]) {
        super(...args);
        for (const name of names) set(this, name);
      }
    };

  /** How compilers turn members into JavaScript. Fields depend on `useDefineForClassFields`. */
  const FORMS = {
    getters: withPrototype({ get: () => OWN }),
    methods: withPrototype({ value: OWN, writable: true }),
    "assigned fields": withFields((instance, name) => Object.assign(instance, { [name]: OWN })),
    "defined fields": withFields((instance, name) => Object.defineProperty(instance, name, { value: OWN })),
  };

  /** `Monitoring` and `SockShop` call `addVolume`, so that a subclass can override it. */
  const namesOf = (type: string) =>
    ADDED.filter((one) => one.type === type && one.name !== "addVolume").map(({ name }) => name);

  /** A program in which each of the classes is used by the others. */
  function declare(classes: typeof library & typeof app) {
    const stack = testStack();
    Aspects.of(stack).add(new classes.SecurityGuard());
    const ssh = { privateKeyFile: "~/.ssh/demo", user: "admin" };
    const cidrs = ["203.0.113.7/32"];
    const network = new classes.Network(stack, "Network", { networkName: "demo" });
    const weave = new classes.WeaveNetwork(stack, "Weave", {});
    const cluster = new classes.MesosCluster(stack, "Cluster", {
      clusterName: "demo",
      network,
      weave,
      keyName: "demo",
      ssh,
      adminCidrs: cidrs,
      router: { cidrs },
      defaultsVersion: library.DefaultsVersion.V8,
      agentCount: 4,
    });
    const hosts = new classes.HostCluster(stack, "Hosts", {
      clusterName: "home",
      ssh,
      masters: [{ host: "192.168.1.11" }],
      agents: [{ host: "192.168.1.12" }],
      defaultsVersion: library.DefaultsVersion.V8,
    });
    const { settings } = app.readContext({}, {});
    const state = app.StateLocation.from(__dirname, undefined, {});
    const machines = {
      user: "admin",
      masters: [{ host: "192.168.1.11" }],
      agents: [{ host: "192.168.1.12" }],
    };
    const instances = {
      MesosStack: new classes.MesosStack(testApp(), "mesos", settings, state),
      HostsStack: new classes.HostsStack(testApp(), "mesos", settings, state, machines),
      Network: network,
      WeaveNetwork: weave,
      MesosCluster: cluster,
      HostCluster: hosts,
      NetworkLoadBalancer: new classes.NetworkLoadBalancer(stack, "Balancer", { cluster }),
      MesosTask: new classes.MesosTask(stack, "Game", {
        cluster,
        taskName: "game",
        image: "game:1",
        publishedPorts: [{ port: 25565, cidrs }],
      }),
      SockShop: new classes.SockShop(stack, "Shop", { cluster, copies: 2, monitoring: true }),
      Monitoring: new classes.Monitoring(stack, "Monitoring", { cluster: hosts }),
    };
    return { instances, configuration: configurationOf(stack) };
  }

  let plain: unknown;
  beforeAll(() => (plain = declare({ ...library, ...app }).configuration));

  it.each(Object.entries(FORMS))("keeps them, and synthesizes the same stack: %s", (_form, extend) => {
    const types = [...new Set(ADDED.map(({ type }) => type))];
    const bases = { ...library, ...app } as unknown as Record<string, Class>;
    const subclasses = types.map((type) => [type, extend(bases[type] as Class, namesOf(type))]);

    const { instances, configuration } = declare({ ...library, ...app, ...Object.fromEntries(subclasses) });

    const made = instances as unknown as Record<string, Record<string, unknown> | undefined>;
    const lost = types.flatMap((type) =>
      namesOf(type).flatMap((name) => (made[type]?.[name] === OWN ? [] : `${type}.${name}`)),
    );
    expect(lost).toEqual([]);
    expect(configuration).toEqual(plain);
  });
});
