/** The names of the Medal enum, indexed by value. */
export const MEDALS = ["MEDAL_UNSPECIFIED", "MEDAL_BRONZE", "MEDAL_SILVER", "MEDAL_GOLD"];
