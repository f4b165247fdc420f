import { existingNetwork } from "../../simulation/aws/moto/existing-network";
import type { Moto } from "../../simulation/aws/moto/moto";
import type { Template } from "../../client/stacks/template";

/** The domain and its certificate, which the stacks of `synthesize.ts` refer to but do not create. */
const ZONE = "Z0123456789ABC";
const CERTIFICATE = "arn:aws:acm:eu-west-1:123456789012:certificate/00000000-0000-4000-8000-000000000000";

/**
 * Creates in moto what stacks expect to exist.
 *
 * @returns moto's ids of the zone and the certificate, by their ids in the stacks
 */
export async function createExpected(
  moto: Moto,
  stacks: readonly Template[],
): Promise<Readonly<Record<string, string>>> {
  for (const { id, action, parameters } of stacks.flatMap((stack) => existingNetwork(stack, "eu-west-1"))) {
    await moto.ec2(action, parameters, { id });
  }
  return { [ZONE]: await createZone(moto), [CERTIFICATE]: await requestCertificate(moto) };
}

async function createZone(moto: Moto): Promise<string> {
  const response = await moto.send("route53", {
    path: "/2013-04-01/hostedzone",
    body:
      '<CreateHostedZoneRequest xmlns="https://route53.amazonaws.com/doc/2013-04-01/">' +
      "<Name>shop.example.com</Name><CallerReference>shop</CallerReference></CreateHostedZoneRequest>",
  });
  return /\/hostedzone\/(\w+)/.exec(response)?.[1] ?? "";
}

async function requestCertificate(moto: Moto): Promise<string> {
  const response = await moto.send("acm", {
    headers: {
      "content-type": "application/x-amz-json-1.1",
      "x-amz-target": "CertificateManager.RequestCertificate",
    },
    body: JSON.stringify({ DomainName: "shop.example.com", ValidationMethod: "DNS" }),
  });
  return (JSON.parse(response) as { readonly CertificateArn: string }).CertificateArn;
}
