import { isObject } from "../../contracts/attempt";
import { shellWord } from "../../contracts/shell-word";
import { type PlainKind, settingRefusal, TEXT } from "./kinds";

/**
 * Writes a value of `cdktf.json` into a command as one word for a shell.
 *
 * @returns `…`, for the reader to replace, if it is no text or number, or has quotes or control characters
 */
export function commandWord(value: unknown): string {
  const text = typeof value === "string" || typeof value === "number" ? String(value) : "";
  if (!/^[^'\p{C}]+$/u.test(text)) return "…";
  return text.startsWith("~/") ? `~${shellWord(text.slice(1))}` : shellWord(text);
}

/** Writes networks as the list that Terraform reads from a variable, also if they come without brackets or quotes. */
export function networkList(value: unknown): string | undefined {
  const networks = typeof value === "string" ? value.split(/[\s,"'[\]]+/).filter((one) => one !== "") : value;
  return isTexts(networks) ? JSON.stringify(networks) : undefined;
}

/** Settings that are lists in one text, each with its form. */
export const LIST_FORMS = { clusterTags: "KEY=VALUE,KEY=VALUE", clusterZones: "ZONE,ZONE" };

/** Writes a list, or an object like `{"Owner": "me"}`, as the text that such settings take: `Owner=me`. */
export function commaText(value: unknown): string | undefined {
  const parts = isObject(value)
    ? Object.entries(value).map(([key, one]) => (typeof one === "object" ? one : `${key}=${String(one)}`))
    : value;
  const text = isTexts(parts) ? parts.join(",") : parts;
  return typeof text === "string" && text !== "" ? text : undefined;
}

/**
 * Texts that hold a list. If the user writes a list or an object instead, the error shows it as such a text.
 *
 * @param form how the text looks, for values that cannot be shown: `KEY=VALUE,KEY=VALUE`
 */
export function commaList(form: string): PlainKind<string> {
  const read = (value: unknown, place: string) => {
    if (typeof value === "string") return value;
    const { message } = settingRefusal(place, `be ${TEXT.rule}`, value);
    throw new Error(`${message}; write "${place}": ${JSON.stringify(commaText(value) ?? form)}`);
  };
  return { ...TEXT, read };
}

function isTexts(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((one) => typeof one === "string");
}
