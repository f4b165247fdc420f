/** Environment variable with the URL of the shop, if that differs from the one in the stack's outputs. */
export const SHOP_URL_VARIABLE = "SOCK_SHOP_URL";
