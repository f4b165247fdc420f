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
    [
      { platform: "darwin", uid: 0, find: everything },
      'lab: its machines need systemd-nspawn, got platform "darwin"; run it on Debian, for example in a virtual machine',
    ],
    [
      { platform: "linux", uid: 1000, find: everything },
      "lab: it needs root to create networks and mounts, got user id 1000; run it with sudo",
    ],
    [
      { platform: "linux", uid: 0, find: allBut("apt-get") },
      "lab: its machines need Debian's packages, got no apt-get; run it on Debian, for example in a container started with --privileged",
    ],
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
