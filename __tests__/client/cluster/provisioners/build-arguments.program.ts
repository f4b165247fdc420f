import { ALL_KEYS_AT } from "../../../../client/cluster/ssh/records";
import { makeKeyPair } from "../../../../simulation/aws/account/key-pair";
import { Sandbox } from "../../../rootfs/sandbox";
import { servesApi } from "../../../support/fake-launcher";
import { BEGINS } from "../../../support/login-shells";
import { accessTo, environmentFor, provisionerBundle } from "./support";

const OPEN = ["UID=1000", "HOME=/app", "a.b=c", "EMPTY="].map((one) => `--build-arg=${one}`);

let computer: Sandbox;

beforeEach(() => {
  computer = new Sandbox();
  computer.write("key", makeKeyPair("").private, 0o600);
  computer.write("files/arguments", "");
  computer.write(".cdktf-mesos/known_hosts.d/10.0.0.4", `${ALL_KEYS_AT}10.0.0.4\n`);
  computer.command(
    "ssh",
    `${BEGINS}\n${servesApi(`known-images*) echo '["cdktf-mesos.local/known:0"]' ;;`)}`,
  );
});
afterEach(() => computer.remove());

/** One run of Terraform that removes a service for each of these lists of images, all at once. */
function terraform(verb: string, ...lists: string[][]) {
  const steps = lists.map((images, index) => {
    const builds = images
      .map((image) => image.split(":"))
      .map(([name = "", tag = ""]) => ({ name, tag, files: "files" }));
    const input = { access: accessTo("~/key", ["10.0.0.4"]), root: "/root", service: `old${index}`, builds };
    const variables = Object.entries(environmentFor("try-builds", input)).map(
      ([name, value]) => `${name}='${value}'`,
    );
    return `${variables.join(" ")} TERRAFORM_PID=$$ '${process.execPath}' '${provisionerBundle()}' & pids+=($!)`;
  });
  const script = [
    "cd",
    ...steps,
    'for pid in "${pids[@]}"; do wait "$pid" || failed=1; done',
    "exit ${failed-0}",
  ];
  return computer.run(computer.write("terraform", script.join("\n")), [verb], {
    CDKTF_MESOS_BUILDER: "buildah",
  });
}

const builds = () => computer.calls("buildah").filter(([verb]) => verb === "build");

it.each([
  ["reads them from its environment", "", "--build-arg=TOKEN", "a=$b\nc"],
  ["is started by sudo", "# sudo", "--build-arg=TOKEN=a=$b\nc", ""],
  ["is too old", "echo podman version 3.0.1", "--build-arg=TOKEN=a=$b\nc", ""],
])("a builder gets all build arguments if it %s", async (_, line, argument, variable) => {
  computer.command("buildah", `${line}\n[[ $1 != build ]] || printf '%s\\0' "\${TOKEN-}" "$@" >~/seen`);
  computer.write("files/arguments", ["--build-arg=TOKEN=a=$b\nc", ...OPEN, ""].join("\0"));

  expect(await terraform("apply", ["web:1"])).toMatchObject({ code: 0 });
  const [token, ...words] = computer.read("seen").split("\0");
  expect([token, ...words.filter((word) => word.startsWith("--build-arg"))]).toEqual([
    variable,
    argument,
    ...OPEN,
  ]);
});

it("builds of the same files take turns, and others do not wait", async () => {
  // The first of the twins ends only after the other image is built.
  computer.command(
    "buildah",
    `case $* in
      *other:2*) : >other ;;
      build*) echo build >>steps; until [[ -e other ]]; do sleep 0.1; done; sleep 0.5 ;;
      rmi*) echo rmi >>steps ;;
    esac`,
  );

  expect(await terraform("apply", ["staging:1"], ["production:1"], ["other:2"])).toMatchObject({ code: 0 });
  expect(computer.read("steps")).toBe("build\nrmi\nbuild\nrmi\n");
});

it("a build that fails is tried once, and keeps all services of the deploy", async () => {
  computer.command("buildah", "[[ $1 != build ]]");
  const { code, stderr } = await terraform("apply", ["web:1"], ["web:1"]);

  expect([code, builds().length, stderr.match(/old\d was not removed/g)?.length]).toEqual([1, 1, 2]);
});

it.each([
  ["a destroy", "destroy", "web:1"],
  ["an image that a master knows", "apply", "known:0"],
])("nothing is built for %s", async (_, verb, image) => {
  computer.command("buildah", "exit 1");

  expect(await terraform(verb, [image])).toEqual({ code: 0, stdout: "", stderr: "" });
});
