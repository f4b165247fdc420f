import { fullName, mistypedName, serviceName, serviceNames } from "../../../client/cluster/service-names";

const of = (application: string, ...names: string[]) =>
  names.map((name) => ({ service: `${application}-${name}`, application }));
const KNOWN = [
  ...of("blog", "web", "admin-web", "db", "test-cache", "queue"),
  ...of("blog-staging", "db"),
  "queue",
  "blog-migrate",
];

describe("a name on the command line", () => {
  it.each([
    ["blog-web", "blog-web"],
    ["web", "blog-web"],
    ["Admin_Web", "blog-admin-web"],
    ["queue", "queue"],
    ["migrate", "blog-migrate"],
  ])("%s means %s", (typed, name) => expect(fullName(typed, KNOWN)).toBe(name));

  it.each(["wbe", "we", "webb", "wen", "blgo-web"])("%s is a typo of blog-web", (typed) =>
    expect(mistypedName(typed, of("blog", "web", "db"))).toBe("blog-web"),
  );

  it.each(["alpine", "php", "wget", "bew"])("%s is no typo", (typed) =>
    expect(mistypedName(typed, KNOWN)).toBeUndefined(),
  );

  it.each(["cache", "eb", "", "web:1", "web; reboot"])("%j matches no service", (typed) => {
    expect(fullName(typed, KNOWN)).toBeUndefined();
  });

  it("is refused if two applications have it", () => {
    expect(() => fullName("db", KNOWN)).toThrow(
      '"db" could mean blog-db or blog-staging-db; use the full name',
    );
  });

  it("means the services of an application, unless it means a service", () => {
    expect(serviceNames(["blog-staging"], KNOWN)).toEqual(["blog-staging-db"]);
    expect(serviceNames(["blog"], KNOWN)).toHaveLength(5);
    expect(serviceNames(["web", "queue"], [...KNOWN, ...of("web", "a"), ...of("queue", "b")])).toEqual([
      "blog-web",
      "queue",
    ]);
  });

  it("is explained if it misses an application, or is one in place of a service", () => {
    expect(() => serviceNames(["blgo"], KNOWN)).toThrow("there is an application blog; deployed: ");
    expect(() => serviceName("blog-staging", KNOWN)).toThrow(/one of its services: blog-staging-db$/);
  });

  it("suggests the service that a typo misses, and only then", () => {
    expect(() => serviceNames(["wbe"], ["blog-web"])).toThrow('"wbe"; did you mean blog-web? deployed: ');
    expect(() => serviceNames(["db"], ["blog-web"])).toThrow('"db"; deployed: blog-web');
  });

  it("counts once, however it is spelt", () => {
    expect(serviceNames(["web", "queue", "blog-web"], KNOWN)).toEqual(["blog-web", "queue"]);
  });
});
