import { type Command, type Context, Failure } from "../command";

/** Exits with 0 if this master leads. The leading master starts tasks, so it knows why one does not start. */
export const isLeading: Command = {
  usage: "",
  accepts: () => true,
  async run(context) {
    if (!(await leadsNow(context))) throw new Failure("");
  },
};

export async function leadsNow({ launcher, periods, address }: Context): Promise<boolean> {
  // No service has an empty name, so this view comes without tasks.
  const { leader } = await launcher.view(periods.VIEW_SEC, "");
  return leader?.address === address;
}
