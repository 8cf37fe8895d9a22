import { handOverAddress } from '../kubeadm/virtual-address.ts';

/** Restarts the host one second later, so that the SSH command can still return. */
export const restartScript = `${handOverAddress}
systemd-run --quiet --on-active=1 systemctl reboot`;

/** Prints a host's uptime in seconds, measured as the age of process 1. Unlike the kernel's uptime, this is also right for a container. */
export const secondsUpScript = `awk 'NR == 1 { up = $1; next } { sub(/.*[)] /, ""); since = $20 / 100; printf "%.2f\\n", (since > up ? up : up - since) }' /proc/uptime /proc/1/stat`;
