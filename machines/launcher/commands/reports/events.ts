import type { Handler } from "../../api/handler";
import { EventReader } from "../../events/event-files";
import { requireName } from "../command";

export const events: Handler<"events"> = {
  async run(context, { service: name, follow }, emit) {
    if (name !== undefined) requireName(name);
    const reader = new EventReader(context);
    do {
      const shown = reader.next().filter(({ service }) => name === undefined || service === name);
      if (shown.length > 0) emit(shown);
    } while (follow && (await context.pause(1)));
  },
};
