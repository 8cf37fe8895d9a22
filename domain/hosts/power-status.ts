/**
 * Returns whether the output of a host's status command means "off", for example "Chassis Power is off", "shut off",
 * "false" or "stopped". Unclear output counts as on, because a host that is only unreachable must not be treated as
 * stopped.
 */
export function isPoweredOff(printed: string): boolean {
  return /\b(off|false|stopped|exited|down|poweredoff|terminated)\b/i.test(printed);
}
