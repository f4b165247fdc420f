import { routerAdvice } from "../../../simulation/rehearsal/router/advice";
import { Sandbox } from "../../rootfs/sandbox";

describe("the rehearsal's router", () => {
  function adviceFor(protocol: string | undefined, ipv6Cidrs: string[]): string[] {
    const box = new Sandbox();
    const routes = [{ host: "api.lan", path: "/v1", protocol }, { path: "" }];
    box.write("run/mesos-router/private/applied", `api ${JSON.stringify({ routes })}\n`);
    box.write("etc/cdktf-mesos/router/settings.json", JSON.stringify({ ipv6Cidrs }));
    const advice = routerAdvice(box.directory);
    box.remove();
    return advice;
  }

  it("names the routes and networks that it does not serve", () => {
    expect(adviceFor("http2", ["::/0"])).toEqual([
      expect.stringMatching(/gRPC.* api\.lan\/v1\.$/),
      expect.stringMatching(/only on IPv4.* ::\/0 /),
    ]);
  });

  it("says nothing about others", () => {
    expect(adviceFor(undefined, ["192.0.2.0/24"])).toEqual([]);
  });
});
