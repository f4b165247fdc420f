import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { Fn, TerraformOutput, TerraformStack } from "cdktf";
import { Construct } from "constructs";

import { clusterSecret } from "../../lib/machine/setup/machine-secrets";
import { keyText } from "../../lib/ssh/key-text";
import { TerraformData } from "../../lib/private/terraform-data";
import { KEY_FORMS, type KeyForm, makeKeys, wasTaken } from "../support/key-forms";
import { describeTerraform, type TerraformProject, terraformProject } from "../support/terraform";

/** One of each form that Terraform and ssh read differently. */
const KINDS = ["RSA, PEM", "Ed25519, OpenSSH"];

/** The command of docs/operations.md, for a key on standard input and the cluster "demo". */
function documentedCommand(): string {
  const page = readFileSync(join(__dirname, "../../docs/operations.md"), "utf8");
  const [, command = ""] = /TF_VAR_mesos_cluster_secrets=\$\((\{ cat OLD_KEY_FILE; .+)\)$/m.exec(page) ?? [];
  return command.replace(" OLD_KEY_FILE", "").replace("CLUSTER", "demo");
}

describeTerraform("the text that passwords are derived from", () => {
  const keys = Object.entries(makeKeys()).filter(([kind]) => KINDS.includes(kind));
  const forms = Object.entries(KEY_FORMS);
  const files = keys.flatMap(([kind, key], index) =>
    forms.map(([name, form], position) => ({ kind, key, name, form, id: `Key${index}Form${position}` })),
  );
  let project: TerraformProject;
  let first: Record<string, string>;

  const pathOf = (id: string) => join(project.directory, id);

  /** The secret that a cluster derives its passwords from, by the command in docs/operations.md. */
  const firstSecret = (content: string | Buffer) =>
    execFileSync("bash", ["-c", documentedCommand()], { input: content }).toString().trim();

  /** Saves every key in the same form, or each in its own. */
  function save(common?: KeyForm): void {
    for (const { key, form, id } of files) {
      writeFileSync(pathOf(id), (common ?? form).save(key), { mode: 0o600 });
    }
  }

  async function hashes(): Promise<Record<string, string>> {
    const { code, output } = await project.stack("keys").apply();
    if (code !== 0) throw new Error(output);
    const { values } = await project.stack("keys").stateJson();
    return values.outputs.hashes.value;
  }

  beforeAll(async () => {
    project = await terraformProject();
    save();
    project.synth((app) => {
      const stack = new TerraformStack(app, "keys");
      const texts = files.map(({ id }) => {
        const scope = new Construct(stack, id);
        const text = keyText(scope, new TerraformData(scope, "PrivateKey", { input: pathOf(id) }));
        return [id, Fn.nonsensitive(clusterSecret({ clusterName: "demo", keyText: text }))];
      });
      new TerraformOutput(stack, "hashes", { value: Object.fromEntries(texts) }).overrideLogicalId("hashes");
    });
    first = await hashes();
  });
  afterAll(() => project.close());

  it.each(files.filter(({ kind, form }) => wasTaken(kind, form)))(
    "is that of the file: $kind, $name",
    ({ id, key, form }) => expect(first[id]).toBe(firstSecret(form.save(key))),
  );

  it.each(["as it was made", "UTF-16 with line ends of Windows"])(
    "stays when the file is saved again, unless there was other text beside the key: %s",
    async (name) => {
      save(KEY_FORMS[name]);
      const now = await hashes();
      const changed = files.filter(({ id }) => now[id] !== first[id]);

      // ssh needs a key in its own form to be at the beginning, so that such a file has no passwords to keep
      const withText = files.filter(
        ({ kind, name: before }) => before === "text before it" && !/OpenSSH/.test(kind),
      );
      expect(changed).toEqual(withText);
    },
  );

  it("leaves no part of a key in the state", async () => {
    const state = JSON.stringify(await project.stack("keys").stateJson());

    for (const [, key] of keys) {
      for (const line of key.split("\n").filter((text) => /^[A-Za-z0-9+/=]{20,}$/.test(text))) {
        expect(state).not.toContain(line);
      }
    }
  });
});
