/** Longest pause that does not count as a gap in watching. The health watch pauses as long between two checks. */
export const longestGapMs = 20_000;

/** Time that the health watch needs after a gap to confirm or clear a finding, which takes two checks. */
export const lookedAgainMs = 60_000;
