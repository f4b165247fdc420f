import { urlsOf } from "../../../client/cluster/urls";

describe("urlsOf", () => {
  const routes = [
    { route: "notes.example.com/api", hasCertificate: true },
    { route: "*.example.com", hasCertificate: false },
    { route: "*/files", hasCertificate: false },
  ];

  it("uses HTTPS for names with a certificate, and each agent for a route without a name", () => {
    expect(urlsOf(routes, { fronts: ["http://192.0.2.7", "http://192.0.2.8"] })).toEqual({
      urls: [
        "https://notes.example.com/api",
        "http://*.example.com",
        "http://192.0.2.7/files",
        "http://192.0.2.8/files",
      ],
      note: "host names must point to the cluster, which answers at http://192.0.2.7, http://192.0.2.8",
    });
  });

  it("uses HTTPS for all if a load balancer ends it", () => {
    expect(urlsOf(routes.slice(1), { fronts: ["https://example.com"] }).urls).toEqual([
      "https://*.example.com",
      "https://example.com/files",
    ]);
  });

  it("gives those of the load balancers without routes, but not those of the agents", () => {
    const fronts = ["http://192.0.2.7"];
    expect([true, false].map((hasFront) => urlsOf([], { fronts, hasFront }).urls)).toEqual([fronts, []]);
  });
});
