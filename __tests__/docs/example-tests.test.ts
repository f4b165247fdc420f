/** Runs the tests that come with the examples. */
import * as library from "../../lib";

jest.doMock("cdktf-mesos", () => library, { virtual: true });
jest.requireActual("../../examples/existing-vpc/stack.test");
