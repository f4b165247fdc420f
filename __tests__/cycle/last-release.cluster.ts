import { LAST_RELEASE } from "../../development/package/extract-commit";
import { describeShopTakeover } from "./shop-takeover";

describeShopTakeover(LAST_RELEASE);
