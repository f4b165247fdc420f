import { Sandbox, shipped } from "./sandbox";

const OPEN = ["UID=1000", "HOME=/app", "a.b=c", "files=d", "EMPTY="].map((one) => `--build-arg=${one}`);

it.each([
  ["reads them from its environment", "", "--build-arg=TOKEN", "a=$b\nc"],
  ["is started by sudo", "# sudo", "--build-arg=TOKEN=a=$b\nc", ""],
  ["is too old", "echo podman version 3.0.1", "--build-arg=TOKEN=a=$b\nc", ""],
])("a builder gets all build arguments if it %s", async (_, line, argument, variable) => {
  const computer = new Sandbox();
  try {
    computer.command("docker", `${line}\nprintf '%s\\0' "\${TOKEN-}" "$@" >${computer.path("seen")}`);
    computer.write("files/arguments", ["--build-arg=TOKEN=a=$b\nc", ...OPEN, ""].join("\0"));
    const script = computer.write(
      "build",
      '#!/bin/bash -eu\nsource "$1"; builder=docker; builder_build web:1 "$2"',
      0o755,
    );

    const run = await computer.run(script, [
      shipped("mesos/ssh/local-scripts/lib/builder.sh"),
      computer.path("files"),
    ]);

    expect(run).toMatchObject({ code: 0 });
    const [token, ...words] = computer.read("seen").split("\0");
    expect([token, ...words.filter((word) => word.startsWith("--build-arg"))]).toEqual([
      variable,
      argument,
      ...OPEN,
    ]);
  } finally {
    computer.remove();
  }
});

it("builds of the same files take turns, and others do not wait", async () => {
  const computer = new Sandbox();
  try {
    // The first of the twins ends only after the other image is built.
    computer.command(
      "buildah",
      `case $* in
        *other:2*) : >other ;;
        build*) echo build >>steps; until [[ -e other ]]; do sleep 0.1; done; sleep 0.5 ;;
        rmi*) echo rmi >>steps ;;
      esac`,
    );
    computer.write("files/arguments", "");
    const script = computer.write(
      "build",
      '#!/bin/bash -eu\nsource "$1/sharing.sh"; source "$1/builder.sh"; cd "$2"; builder=buildah sharing_folder=.\n' +
        'builder_build "$3" files; builder_forget "$3"',
      0o755,
    );
    const build = (image: string) =>
      computer.run(script, [shipped("mesos/ssh/local-scripts/lib"), computer.directory, image]);

    await Promise.all(["staging:1", "production:1-trial", "other:2"].map(build));

    expect(computer.read("steps")).toBe("build\nrmi\nbuild\nrmi\n");
  } finally {
    computer.remove();
  }
});
