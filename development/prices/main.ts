import { runMain } from "../run-main";
import { PRICE_FILE } from "../../lib/guard/prices";
import { AWS_PRICES } from "./read-prices";
import { updatePrices } from "./update";

/** Updates the price table of the library, for the regions that the arguments name, or for all. */
runMain("prices", async () => {
  for (const line of await updatePrices(PRICE_FILE, process.argv.slice(2), AWS_PRICES)) console.log(line);
});
