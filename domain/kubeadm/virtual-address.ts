import { quote } from './quote.ts';

/** Shell commands for the virtual address that a control plane may hold. Each address has a keepalived of its own, so that two can overlap. */

/** Folder with keepalived's configuration for each address, as ADDRESS.conf. */
export const addressFolder = '/etc/slipway/endpoint';
export const addressUnit = (address: string): string => `slipway-endpoint@${address}.service`;
export const addressUnitPath = `/etc/systemd/system/${addressUnit('')}`;

const forAddresses = (pattern: string, commands: string): string => `for config in ${addressFolder}/${pattern}.conf*; do
  [ -e "$config" ] || continue
  address=$(basename "$config" .conf)
  ${commands}
done`;

/** Gives the address to another control plane before planned work. A keepalived that ends tells its peers, which take over within a second. */
export const handOverAddress = forAddresses(
  '*',
  `if grep -q '^# control planes: .* ' "$config" && [ -n "$(ip -4 -o address show to "$address")" ]; then
    systemctl try-restart "${addressUnit('$address')}"
  fi`,
);

/** Returns commands after which the host never takes this address again, or any address. They never fail. */
export function dropAddress(address?: string): string {
  const drop = `systemctl disable --quiet --now "${addressUnit('$address')}" || true; rm -f "$config"`;
  return `${forAddresses(address === undefined ? '*' : quote(address), drop)}
ls ${addressFolder}/*.conf >/dev/null 2>&1 || rm -rf ${addressFolder} ${addressUnitPath}`;
}
