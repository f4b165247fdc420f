import type { TerraformVariableValidationConfig } from "cdktf";

/** A kind of text that is no IPv4 network, in Terraform's language. */
interface CidrProblem {
  /** Condition about the text `cidr`. */
  readonly found: string;
  /** The problem and its fix. `WRONG` is a placeholder for the texts of this kind. */
  readonly message: string;
}

/** The problems that people run into. Every text that is no network has exactly one of them. */
const PROBLEMS: readonly CidrProblem[] = [
  {
    found: 'strcontains(cidr, ":")',
    message:
      "has IPv6 networks (WRONG), but the machines have IPv4 addresses only; name your IPv4 address instead, which curl -4 https://checkip.amazonaws.com prints",
  },
  {
    found: 'can(cidrnetmask("${cidr}/32"))',
    message: "has addresses without a prefix length (WRONG); for one address, append /32",
  },
  {
    found: 'can(cidrnetmask(cidr)) && try(cidrsubnet(cidr, 0, 0), "") != cidr',
    message:
      "has addresses inside a network (WRONG); for one address, write /32, and for all of it, its first address",
  },
];

/**
 * Terraform's expression for the list of networks in a variable without a type.
 *
 * With the type `list(string)`, Terraform refuses `TF_VAR_admin_cidrs=203.0.113.7/32` as an `Invalid number literal`, before any
 * validation could explain it. Without a type, it passes on the text as it is, and so all texts are read here: with brackets and
 * quotes or without, with comments, and `null` for none.
 *
 * @see https://developer.hashicorp.com/terraform/language/values/variables#complex-typed-values
 */
export function networksIn(variable: string): string {
  const text = `replace(var.${variable}, "/#.*|//.*|^null$/", "")`;
  return `try(tolist(var.${variable}), regexall("[[:word:].:/-]+", ${text}), [jsonencode(var.${variable})])`;
}

/** Validations for a variable with a list of IPv4 networks. */
export function cidrConditions(variable: string): TerraformVariableValidationConfig[] {
  const anyProblem = PROBLEMS.map(({ found }) => `(${found})`).join(" || ");
  const other = {
    found: `!(${anyProblem}) && !can(cidrnetmask(cidr))`,
    message: 'must be a list of networks like ["203.0.113.7/32"], got WRONG',
  };
  return [...PROBLEMS, other].map(({ found, message }) => {
    const wrong = `[for cidr in ${networksIn(variable)} : cidr if ${found}]`;
    return {
      condition: `\${length(${wrong}) == 0}`,
      errorMessage: `${variable} ${message.replace("WRONG", () => `\${join(", ", ${wrong})}`)}.`,
    };
  });
}

/**
 * Further validations for the networks that may open SSH connections.
 *
 * @param mayBeEmpty whether there is another way to the machines
 */
export function sshConditions(variable: string, mayBeEmpty: boolean): TerraformVariableValidationConfig[] {
  const networks = networksIn(variable);
  const notEmpty = {
    condition: `\${length(${networks}) > 0}`,
    errorMessage: `${variable} must hold at least one network; without one, nobody can reach the machines.`,
  };
  const notWide = {
    condition: `\${alltrue([for cidr in ${networks} : try(tonumber(split("/", cidr)[1]), 32) >= 8])}`,
    errorMessage: `${variable} must hold no network wider than a /8; to open the shop to everybody, set shop_cidrs.`,
  };
  return mayBeEmpty ? [notWide] : [notEmpty, notWide];
}
