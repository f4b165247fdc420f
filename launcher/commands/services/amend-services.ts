import { readDefinition, readService } from "../../model/declared";
import { changing, type Command, type Context, Failure, requireName } from "../command";
import { amended, amendmentFile, amendmentText, isObject, parseAmendment } from "./amendments";
import { definitionFile } from "./service-files";

/**
 * Installs uploaded amendments, and adds each new one to the definitions that this master has. Tasks that run continue.
 *
 * The upload has a line for each service and job: its name and its amendment.
 */
export const amendServices: Command = {
  usage: "FILE",
  accepts: (args) => args.length === 1,
  async run(context, [file = ""]) {
    const upload = context.files.read(file);
    if (upload === undefined) throw new Failure(`${file} is gone; deploy again`);
    for (const line of upload.split("\n").filter((one) => one !== "")) {
      const name = requireName(line.split(" ", 1)[0]);
      const text = line.slice(name.length).trim();
      if (text !== amendmentText(context, name))
        await changing(context, name, () => amendService(context, name, text));
    }
  },
};

async function amendService(context: Context, name: string, text: string): Promise<void> {
  const amendment = parseAmendment(name, text);
  const { installed } = readService(context, name);
  for (const { id } of installed) {
    const [file, definition] = [definitionFile(context, id), readDefinition(context, id)];
    if (isObject(definition))
      context.files.write(file, `${JSON.stringify(amended(definition, amendment))}\n`);
    else context.log(`${file} is damaged and stays as it is; deploy with another value of 'repair'`);
  }
  if (installed.length > 0) await context.launcher.reload(name);
  // Written last, so that a retry amends the definitions that this try missed.
  context.files.write(amendmentFile(context, name), `${text}\n`);
}
