import { LABELS, type TaskInfo } from "../../../lib/contracts/definition-format";
import { mentionedHosts } from "../../../cli/migration/mentioned-hosts";

const inVariable = (name: string, value: string, definition = {}) =>
  mentionedHosts(definition as TaskInfo, new Map([[name, value]]));

describe("the hosts that an old task mentions", () => {
  it.each([
    ["URL", "http://db.mesos-executeinstance.weave.local:8080"],
    ["PEERS", "tasks.db.mesos-executeinstance.weave.local"],
    ["URL", "http://db/rows"],
    ["URL", "postgres://me:1234@db:5432/shop"],
    ["DSN", "me:secret@tcp(db:3306)/shop"],
    ["DSN", "host=db user=me"],
    ["PGHOST", "db"],
    ["REDIS_ADDR", "db:6379"],
  ])("include the one in %s=%s", (name, value) => {
    expect(inVariable(name, value)).toEqual(["db"]);
  });

  it.each([
    [{ value: "wget -qO- http://db:5432/rows | wc -l" }],
    [{ value: "pg_dump", arguments: ["pg_dump", "-h", "db", "shop"] }],
    [{ value: "mysql", arguments: ["mysql", "--host=db"] }],
  ])("include the one in the command %j", (command) => {
    expect(mentionedHosts({ command } as TaskInfo, new Map())).toEqual(["db"]);
  });

  it.each([
    ["POSTGRES_DB", "shop"],
    ["URL", "https://db.example.com:8443/db"],
    ["DB_HOST", "db.example.com"],
    ["URL", "postgres://shop:1234@10.0.0.1/shop"],
    ["NO_PROXY", "db:5432,db.mesos-executeinstance.weave.local"],
  ])("include none in %s=%s", (name, value) => {
    expect(inVariable(name, value)).toEqual([]);
  });

  it("leave out a short name in an application, where it means one of its services", () => {
    const labels = { labels: [{ key: LABELS.names, value: "blog web" }] };

    expect(inVariable("DB_HOST", "db", { labels })).toEqual([]);
  });
});
