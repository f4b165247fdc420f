// Tests call the client without a program's entry point, so this does that part of its work.
import { provideOldFormats } from "../../client/cluster/old-formats";

provideOldFormats(
  () => jest.requireActual<typeof import("../../cli/migration")>("../../cli/migration").OLD_FORMATS,
);
