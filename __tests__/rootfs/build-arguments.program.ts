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
