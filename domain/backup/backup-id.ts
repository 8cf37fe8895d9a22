/** Format of a backup ID, such as "20261121-144055-x7k2p9": UTC time and six letters or digits. IDs therefore sort by time. */
const BACKUP_ID = /^\d{8}-\d{6}-[a-z0-9]{6}$/;

/** Returns whether a text is a valid backup ID. Only valid IDs may become part of a path or an object key. */
export function isBackupId(text: string): boolean {
  return BACKUP_ID.test(text);
}

/**
 * Returns a new backup ID.
 * @param request.at epoch milliseconds
 * @param request.random at least six hexadecimal digits, for example of a UUID
 */
export function makeBackupId(request: { readonly at: number; readonly random: string }): string {
  const time = new Date(request.at)
    .toISOString()
    .replace(/\.\d+Z$/, '')
    .replaceAll(/[-:]/g, '')
    .replace('T', '-');
  return `${time}-${request.random.replaceAll('-', '').slice(0, 6)}`;
}
