const states = {
  on: /\b(on|true|running|poweredon|active|up)\b/i,
  off: /\b(off|false|stopped|exited|down|poweredoff|terminated|shutoff)\b/i,
};

/** Where longer outputs have the state: ipmitool's "System Power : on", Redfish's "PowerState", and a "state" or "status" of others. */
const fields = ['system power|power[ _-]?(?:state|status)', 'state|status'].map(
  (names) => new RegExp(`(?:^|[{,])\\s*"?(?:${names})"?\\s*[:=]\\s*"?([a-z ]+)`, 'gim'),
);

/**
 * Returns what the output of a host's status command means, such as "Chassis Power is off" or "running". Unclear output is unknown, because
 * the Pods of a host that is off are replaced without regard to their disruption budgets.
 */
export function readPowerStatus(printed: string): 'on' | 'off' | 'unknown' {
  const values = fields.map((field) => [...printed.matchAll(field)].map(([, value = '']) => value)).find(({ length }) => length > 0);
  const text = values?.join(' ') ?? (/[\n{]|\b(error|unable|failed|cannot|not)\b/i.test(printed.trim()) ? '' : printed);
  const [isOn, isOff] = [states.on.test(text), states.off.test(text)];
  if (isOn === isOff) return 'unknown';
  return isOn ? 'on' : 'off';
}
