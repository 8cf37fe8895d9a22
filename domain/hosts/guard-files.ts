/** What a host's guard occupies on it. `domain/guard/` has its scripts. */

/** Holds the scripts with which a host ends its Pods: before a shutdown, and when it is cut off. They use only the kubelet's credential. */
export const guardFolder = '/etc/slipway-guard';
/** Holds what those scripts must forget at a boot. */
export const guardRunFolder = '/run/slipway-guard';
export const watchdogPath = '/run/systemd/system.conf.d/90-slipway-watchdog.conf';
export const unitFolder = '/etc/systemd/system';
export const witnessPort = 10_271;

export const guardUnits = {
  shutdown: 'slipway-shutdown.service',
  uncordon: 'slipway-uncordon.service',
  fence: 'slipway-fence.service',
  stopPods: 'slipway-stop-pods.service',
  witness: 'slipway-witness.socket',
  answer: 'slipway-witness@.service',
} as const;

export type GuardUnit = (typeof guardUnits)[keyof typeof guardUnits];

const { shutdown, uncordon, fence, stopPods, witness } = guardUnits;

/** Shell commands that disable the units of self-fencing, and remove the watchdog's configuration. */
export const endSelfFencing = `systemctl disable --quiet --now ${fence} ${stopPods} ${witness}
rm -f ${watchdogPath}`;

export const removeGuardScript = `if [ -d ${guardFolder} ]; then
rm -f ${guardFolder}/promised ${guardFolder}/witnesses
${endSelfFencing} || true
systemctl disable --quiet --now ${shutdown} ${uncordon} || true
rm -rf ${guardFolder} ${guardRunFolder} ${Object.values(guardUnits)
  .map((name) => `${unitFolder}/${name}`)
  .join(' ')}
systemctl daemon-reload
fi`;
