import { OWN_KEYS } from "../../simulation/terraform/prepare-connections";

const KEY = `$HOME/${OWN_KEYS}/colleague`;

/** The clone is inside the project, because a rehearsal keeps all states there. */
const IN_CLONE = `cd .clone && export KEY=${KEY} TF_VAR_private_key_file=${KEY}`;

const DEPLOY = "npx cdktf-mesos deploy --auto-approve";

/** A faster equivalent of `cdktf deploy`. */
const PLAIN = `(npx cdktf-mesos synth && cd cdktf.out/stacks/one && terraform init && terraform apply -auto-approve -no-color)`;

/**
 * Tests a second clone with another SSH key, of a project whose program reads `KEY` and `MEMORY`.
 *
 * @param run runs commands that must succeed, and returns their output
 */
export function describeClones(run: (...commands: string[]) => Promise<string>): void {
  const refusal = async (...commands: string[]) => (await run(...commands)).replace(/\s+/g, " ");
  const taskAndPasswords = async () => [
    /"task":"web-1-\d+","framework":"[^"]+"/.exec(await run("npx cdktf-mesos status --json"))?.[0],
    await run("npx cdktf-mesos ssh master-1 -- sudo cat /etc/cdktf-mesos/secrets/joined"),
  ];

  describe("a clone with another key", () => {
    let before: unknown;
    beforeAll(async () => {
      before = await taskAndPasswords();
      await run(
        `mkdir -p .clone ~/${OWN_KEYS}`,
        "cp -P main.ts *.json node_modules .clone",
        `ssh-keygen -q -t ed25519 -N '' -f ${KEY}`,
        `npx cdktf-mesos ssh master-1 -- "echo $(cat ${KEY}.pub) >>.ssh/authorized_keys"`,
      );
    });

    it("is refused by a plain apply without the state, and cannot clean the host afterwards", async () => {
      expect(await refusal(IN_CLONE, `! ${PLAIN}`)).toContain("this folder does not have its state");
      expect(await run("cat .clone/terraform.one.tfstate")).not.toContain("Master1Removal");
    });

    it("is refused with the state, but without the secret", async () => {
      const output = await refusal(
        "cp terraform.one.tfstate .clone",
        IN_CLONE,
        "export MEMORY=96",
        `! ${PLAIN}`,
      );

      expect(output).toContain("has other passwords");
    });

    it("needs the masters' copy of the secret, which a deploy from the first clone repairs", async () => {
      const ssh = (command: string) =>
        `npx cdktf-mesos ssh master-1 -- sudo ${command} /etc/cdktf-mesos/secrets/cluster`;
      const whole = await run(ssh("sha256sum"));

      await run(ssh("truncate --size=20"), DEPLOY);

      expect(await run(ssh("sha256sum"))).toBe(whole);
    });

    it("fetches both, and deploys without a restart or new passwords", async () => {
      const output = await run(
        IN_CLONE,
        "rm -r terraform.one.tfstate* cdktf.out",
        "npx cdktf-mesos status",
        DEPLOY,
      );
      const secret = await run("cat .clone/.cluster-secrets/*.fetched");

      expect(output).toContain("one: fetched the state from the masters");
      expect(output).not.toContain(secret);
      expect(await run(`grep -rl ${secret} .`)).toMatch(/^\S+\.fetched$/);
      expect(await taskAndPasswords()).toEqual(before);
    });

    it("stops the first clone after a plain apply, until its next command", async () => {
      await run(IN_CLONE, "export MEMORY=96", PLAIN);

      expect(await refusal(`! ${DEPLOY}`)).toContain("copy of the state of one is outdated");
      expect(await run(IN_CLONE, "npx cdktf-mesos status")).toContain("updated the masters' copy");
      expect(await refusal("export MEMORY=80", `! ${PLAIN}`)).toContain("is older than the masters' copy");
      expect(await run(DEPLOY, "npx cdktf-mesos diff")).toContain("fetched the state");
    });
  });
}
