import { within } from "../../../simulation/lab/within";
import { EchoClient, exchange, statusOf } from "../../support/echo-service";
import type { Drill } from "../harness";
import { NAMES } from "./declared";
import type { RoutedStack } from "./routed-stack";

export const GRPC_DRILL: Drill<RoutedStack> = {
  name: "route-grpc",
  title: "a real gRPC client streams over TLS, and an update fails no unary call",
  async play(stack, report) {
    await stack.deploy({ echoVersion: "1" });
    const { connect, ca } = stack.way(`https://${NAMES.echo}`);
    const client = await EchoClient.open(NAMES.echo, connect, ca);
    try {
      await within(120, "the first call", () => client.say("hello"));
      const chat = client.chat();
      const end = statusOf(chat);
      for (const word of ["one", "two", "three"]) expect(await exchange(chat, word)).toBe(word);
      chat.end();
      const { code, metadata } = await end;
      expect([code, metadata.get("version")]).toEqual([0, ["1"]]);

      const { calls, answers, failures } = await client.sayDuring(() => stack.deploy({ echoVersion: "2" }));
      report(`${failures.length} of ${calls} calls failed`);
      expect(failures.slice(0, 5)).toEqual([]);
      expect([...answers].sort()).toEqual(["1", "2"]);
    } finally {
      client.close();
    }
  },
};
