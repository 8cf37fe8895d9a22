import type { PackageRepository } from '../../api/host-pool.ts';
import { quote } from '../kubeadm/quote.ts';
import { installTools, writeLines } from './system/linux.ts';

const chronyDropIn = '/etc/chrony/conf.d/slipway.conf';
/** chrony's configuration on Red Hat and SUSE. Red Hat's reads no drop-ins, so Slipway adds a line that includes `chronyServers`. */
const chronyConfig = '/etc/chrony.conf';
const chronyServers = '/etc/chrony.d/slipway.servers';
const timesyncdDropIn = '/etc/systemd/timesyncd.conf.d/slipway.conf';

/**
 * Starts the host's NTP client with these servers, or with its own if there are none. Uses chrony if the host has it, else
 * systemd-timesyncd. A host without a client gets its distribution's usual one. Idempotent. The last line of a failure's output is its
 * reason.
 */
export function setUpNtpScript(servers: readonly string[], repository?: PackageRepository): string {
  const start = (unit: string, ...configure: readonly string[]): string =>
    [...(servers.length === 0 ? [] : configure), `systemctl enable --quiet ${unit}`, `systemctl restart ${unit}`].join('\n  ');
  // A drop-in cannot remove chrony's other sources, but these options let the servers win over them, also over those with NTS.
  const sources = servers.map((server) => `server ${server} iburst prefer trust require`);
  const include = `grep -qxF 'include ${chronyServers}' ${chronyConfig} || sed -i '$a include ${chronyServers}' ${chronyConfig}`;
  return `set -eu
exec 2>&1
PATH=$PATH:/usr/sbin:/sbin
fail() { echo "$1"; exit 1; }
! systemd-detect-virt --quiet --container || fail 'it is a container, which has no clock of its own'
command -v chronyd >/dev/null || command -v ntpd >/dev/null || [ -e /usr/lib/systemd/systemd-timesyncd ] ||
  timeout 180 sh -c ${quote(installTools(['ntp-client'], repository))} ||
  fail 'it has no NTP client, and none could be installed'
if command -v chronyd >/dev/null && [ ! -e /etc/chrony/chrony.conf ]; then
  ${start('chronyd', writeLines(chronyServers, sources), include)}
elif command -v chronyd >/dev/null; then
  grep -qE '^confdir +/etc/chrony/conf.d' /etc/chrony/chrony.conf || fail 'its chrony.conf does not read /etc/chrony/conf.d'
  ${start('chrony', writeLines(chronyDropIn, sources))}
elif command -v ntpd >/dev/null; then
  fail 'it has ntpd, and Slipway configures only chrony and systemd-timesyncd'
else
  ${start('systemd-timesyncd', writeLines(timesyncdDropIn, ['[Time]', 'NTP=', `NTP=${servers.join(' ')}`]))}
fi
`;
}

/** Gives the host's NTP client its own servers back. */
export const removeNtpServers = `! rm ${chronyDropIn} 2>/dev/null || systemctl try-restart chrony
if [ -e ${chronyServers} ]; then sed -i '\\|^include ${chronyServers}$|d' ${chronyConfig}; rm ${chronyServers}; systemctl try-restart chronyd; fi
! rm ${timesyncdDropIn} 2>/dev/null || systemctl try-restart systemd-timesyncd`;
