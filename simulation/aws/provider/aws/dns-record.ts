import { CloudError } from "../problem";
import type { Rules } from "../rules";
import { text } from "./checks";

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/route53_record */
export const DNS_RECORD: Rules = {
  create: (object, { cloud }) => {
    const [zone = "", name = "", type = ""] = [object.zone_id, object.name, object.type].map((value) =>
      text(value),
    );
    const id = [zone, name, type].join("_");
    if (object.allow_overwrite !== true && cloud.get("aws_route53_record", id) !== undefined) {
      throw new CloudError(
        "InvalidChangeBatch",
        `[Tried to create resource record set [name='${name}.', type='${type}'] but it already exists]`,
      );
    }
    // The provider appends the name of the zone to a name outside it. Zones that nobody has created here take all names.
    const domain = text(cloud.get("aws_route53_zone", zone)?.name ?? name);
    return { id, fqdn: `.${name}`.endsWith(`.${domain}`) ? name : `${name}.${domain}` };
  },
};
