import { routeUrls } from "../../../../tools/commands/open/index";

describe("routeUrls", () => {
  const routes = [
    { route: "notes.example.com/api", certificateEnd: 1_900_000_000 },
    { route: "*.example.com", certificateEnd: null },
    { route: "*/files", certificateEnd: null },
  ];

  it("uses HTTPS for names with a certificate, and each agent for a route without a name", () => {
    expect(routeUrls(routes, ["http://192.0.2.7", "http://192.0.2.8"])).toEqual([
      "https://notes.example.com/api",
      "http://*.example.com",
      "http://192.0.2.7/files",
      "http://192.0.2.8/files",
    ]);
  });

  it("uses HTTPS for all if a load balancer ends it", () => {
    expect(routeUrls(routes.slice(1), ["https://example.com"])).toEqual([
      "https://*.example.com",
      "https://example.com/files",
    ]);
  });
});
