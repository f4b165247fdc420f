import { missingPackages, requireHost } from "../../../simulation/lab/host";

const everything = (program: string) => `/usr/bin/${program}`;
const allBut =
  (...absent: string[]) =>
  (program: string) =>
    absent.includes(program) ? program : `/usr/bin/${program}`;

describe("requireHost", () => {
  it("accepts Linux with root and apt", () => {
    expect(() => requireHost({ platform: "linux", uid: 0, find: everything })).not.toThrow();
  });

  it.each([
    [{ platform: "darwin", uid: 0, find: everything }, 'systemd-nspawn, got platform "darwin"'],
    [{ platform: "linux", uid: 1000, find: everything }, /needs root.*user id 1000.*sudo/],
    [{ platform: "linux", uid: 0, find: allBut("apt-get") }, "Debian's packages, got no apt-get"],
  ])("refuses a host without: %#", (host, message) => {
    expect(() => requireHost(host)).toThrow(message);
  });
});

describe("missingPackages", () => {
  it("names the package of each program that is missing", () => {
    const host = { platform: "linux", uid: 0, find: allBut("systemd-nspawn", "dnsmasq") };

    expect(missingPackages(host)).toEqual(["dnsmasq-base", "systemd-container"]);
    expect(missingPackages({ ...host, find: everything })).toEqual([]);
  });
});
