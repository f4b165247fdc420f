import { Token } from "cdktf";
import type { TaskRoute } from "../../lib";
import { validateRoutes } from "../../lib/task/properties/route-checks";
import { testStack } from "../support/stacks";

const SECRET = Token.asString({ secret: true });
const validate = (route: object) => () => validateRoutes(testStack(), "routes", [route as TaskRoute]);

describe("a route that changes requests", () => {
  it.each([
    [{ pathMatch: "regex" }, "'routes.pathMatch' must be PathMatch.PREFIX or PathMatch.EXACT"],
    [{ taskPath: "/.." }, "'routes.taskPath' must be a path"],
    [{ taskPath: "/", redirectTo: "https://a.lan" }, "'routes.taskPath' must not be given with 'redirectTo'"],
    [{ htpasswd: "ann:hash" }, "'routes.htpasswd' must be a Terraform value"],
    [{ htpasswd: SECRET, password: SECRET }, "'routes.htpasswd' must not be given with 'password'"],
    [{ requestHeaders: { "Content-Length": "1" } }, "'routes.requestHeaders' must have names like"],
    [{ responseHeaders: { A: "a\r\nB: b" } }, "'routes.responseHeaders' must have values of printable ASCII"],
    [{ responseHeaders: { A: "a".repeat(3000) } }, "3000 bytes in all"],
    [{ redirects: [{ pattern: "a", location: "a b" }] }, "'routes.redirects.location' must be a URL"],
    [{ redirects: Array(21).fill({}) }, "'routes.redirects' must be at most 20"],
  ])("is refused if it is wrong (%#)", (route, text) => {
    expect(validate(route)).toThrow(text);
  });

  it.each(["(", "a)(b", "*", "(?i)a", "(a+)+", "[\\w-.]", "[:a:]", "[^]", "a{3,1}", "\\1", "()".repeat(10)])(
    "is refused with the pattern %s",
    (pattern) => {
      expect(validate({ redirects: [{ pattern, location: "/" }] })).toThrow("must be a regular expression");
    },
  );
});
