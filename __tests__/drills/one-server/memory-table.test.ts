import { memoryTable, ownProcesses, sumOf } from "./memory-table";

it("counts our units and the helpers of tasks, with the whole of the files that they share", () => {
  const executor = ["mesos-executor", 6144, 1024, "10240 5120 /usr/lib/libmesos.so"];
  const processes = [
    ["/system.slice/mesos-logs.service", "node", 3072, 2048, "30720 1024 /usr/bin/node"],
    ["/system.slice/system-mesos\\x2ddns.slice/mesos-dns@127.53.0.1.service", "dnsmasq", 512, 512],
    ["/mesos/a/leaf", ...executor],
    ["/mesos/b/leaf", ...executor],
    ["/mesos/b/leaf", "mariadbd", 99999, 99999],
    ["/system.slice/ssh.service", "sshd", 2048, 1024],
  ];
  const rows = ownProcesses(processes.map((fields) => `${fields.join("\t")}\n`).join(""));

  expect(memoryTable([...rows, sumOf("all", rows)]).slice(2)).toEqual([
    "| containers: mesos-executor | 2 | 12.0 | 2.0 | 10.0 |",
    "| mesos-logs: node | 1 | 3.0 | 2.0 | 0.0 |",
    "| mesos-dns: dnsmasq | 1 | 0.5 | 0.5 | 0.0 |",
    "| other processes' share of our files | 0 | 29.0 | 0.0 | 0.0 |",
    "| all | 4 | 44.5 | 4.5 | 10.0 |",
  ]);
});
