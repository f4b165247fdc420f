import { leaveCertificatesToNpm } from "../../development/package/certificates";
import { usePrivatePrograms } from "../../client/system/programs";
import { provideTerraform } from "../../client/terraform/provide-terraform";

/** Puts the private programs and Terraform on the `PATH` of all tests. Without Terraform, those that run it are skipped, or fail in CI. */
export default function globalSetup(): void {
  // No test may ask a real registry or download server.
  process.env.CDKTF_MESOS_IMAGE_LOOKUP = "off";
  // Nor may a deploy request its URLs, even outside a rehearsal.
  process.env.CDKTF_MESOS_URL_CHECK = "off";
  leaveCertificatesToNpm(process.env);
  usePrivatePrograms();
  try {
    provideTerraform();
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n`);
  }
}
