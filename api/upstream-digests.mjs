// @ts-check
/**
 * The SHA-256 of upstream's files by their URL, and of its images by their name. Written by `npm run pin`, in a job of the public CI.
 * @type {Readonly<Record<string, string>>}
 */
export const upstreamDigests = {};
