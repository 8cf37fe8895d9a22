/** Matches cloud-init's variables for a machine's own name, also cut at the first dot or in lower case. */
const HOST_NAME =
  /\{\{\s*(?:(?:v1\.)?local_hostname|ds\.meta_data(?:\.(?:local_hostname|hostname|name)|\[["'](?:local[-_]hostname|hostname|name)["']\]))(?:\.split\(["']\.["']\)\[0\])?(?:\s*\|\s*lower)?\s*\}\}/g;

/** Replaces cloud-init's variables for the host name in a command or file, as cloud-init does for Cluster API. Other braces stay. */
export const fillHostName = (text: string, name: string): string => text.replaceAll(HOST_NAME, () => name);

export const isHostNameVariable = (text: string): boolean => text.match(HOST_NAME)?.[0] === text;
