/** The manifests of images, as agents and commands read them. */

/** An entry of an index, which lists the variants of an image. */
export interface Variant {
  readonly digest?: string;
  readonly platform?: Platform | null;
}

/** The kind of machine for which an image is built. */
export interface Platform {
  readonly os?: string;
  readonly architecture?: string;
}

/** That of all agents. */
export const MACHINE = "linux/amd64";

/** Like `linux/amd64`; empty if it names none. */
export function platformName(platform: Platform | null | undefined): string {
  return [platform?.os, platform?.architecture].filter(Boolean).join("/");
}

/** The variant for our agents. An index need not say for which machines its images are. */
export function variantOf(variants: readonly (Variant | null)[]): Variant | undefined {
  return (
    variants.find((one) => platformName(one?.platform) === MACHINE) ??
    variants.find((one) => !one?.platform) ??
    undefined
  );
}

/** The script of agents that prints a `TagResponse` in JSON for each of its arguments, a line each. */
export const ASK_REGISTRIES = "/opt/cdktf-mesos/images/bin/ask-registries";

/** The digest that a tag has now, or the reason why it is not known. */
export type Found =
  | { readonly digest: string }
  | {
      readonly digest?: undefined;
      readonly problem: string;
      /** Whether its manifest has schema 1, whose digest cannot be computed. */
      readonly isOldestFormat?: true;
    };

/** The response for the URL of a manifest. */
export type TagResponse = Found & { readonly url: string };
