import { installationOf } from "../../../../client/cluster/provisioners/deploy/local-upload";
import { PINS_VARIABLE } from "../../../../lib/contracts/deploy-provisioners";

const install =
  (...spec: string[]) =>
  () =>
    installationOf({ name: "web", spec, secretFiles: [] } as never);

afterEach(() => Reflect.deleteProperty(process.env, PINS_VARIABLE));

test("a definition that is no JSON is refused without its text", () => {
  expect(install('{"a": "hun', '"ter2"}')).toThrow(/^the definition of web is not valid JSON(?!.*ter2)/);
});

test("damaged digests are refused with the name of their variable", () => {
  process.env[PINS_VARIABLE] = "{";

  expect(install("{}")).toThrow(`${PINS_VARIABLE} is not valid JSON`);
});
