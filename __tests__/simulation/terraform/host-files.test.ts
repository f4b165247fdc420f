import { usersWithHome } from "../../../simulation/terraform/host-files";

const SYSTEM = ["root:x:0:0:root:/root:/bin/bash", "daemon:x:1:1::/:/usr/sbin/nologin"];

describe("usersWithHome", () => {
  const user = { uid: 1000, gid: 100, username: "ada", homedir: "/home/ada", shell: "/bin/zsh" };
  const withHome = "ada:x:1000:100::/rehearsal/home:/bin/zsh";

  it.each([
    ["gives the user another home", [...SYSTEM, "ada:x:1000:100:Ada:/home/ada:/bin/zsh"]],
    ["adds a user that the file does not list", SYSTEM],
  ])("%s", (_what, lines) => {
    const users = usersWithHome(`${lines.join("\n")}\n`, "/rehearsal/home", user);

    expect(users).toBe(`${[withHome, ...SYSTEM].join("\n")}\n`);
  });
});
