/** Names of the Linux capabilities; the index is the capability's number (include/uapi/linux/capability.h). */
const capabilities = [
  'CHOWN',
  'DAC_OVERRIDE',
  'DAC_READ_SEARCH',
  'FOWNER',
  'FSETID',
  'KILL',
  'SETGID',
  'SETUID',
  'SETPCAP',
  'LINUX_IMMUTABLE',
  'NET_BIND_SERVICE',
  'NET_BROADCAST',
  'NET_ADMIN',
  'NET_RAW',
  'IPC_LOCK',
  'IPC_OWNER',
  'SYS_MODULE',
  'SYS_RAWIO',
  'SYS_CHROOT',
  'SYS_PTRACE',
  'SYS_PACCT',
  'SYS_ADMIN',
  'SYS_BOOT',
  'SYS_NICE',
  'SYS_RESOURCE',
  'SYS_TIME',
  'SYS_TTY_CONFIG',
  'MKNOD',
  'LEASE',
  'AUDIT_WRITE',
  'AUDIT_CONTROL',
  'SETFCAP',
  'MAC_OVERRIDE',
  'MAC_ADMIN',
  'SYSLOG',
  'WAKE_ALARM',
  'BLOCK_SUSPEND',
  'AUDIT_READ',
  'PERFMON',
  'BPF',
  'CHECKPOINT_RESTORE',
] as const;

/** Capabilities without which no kubelet runs. An engine that cannot grant them is refused. */
export const requiredCapabilities: readonly string[] = ['CAP_SYS_ADMIN', 'CAP_NET_ADMIN'];

/**
 * Returns the Linux capabilities that are missing from a process's bounding set.
 * @param status text of /proc/‹pid›/status
 * @param lastCapability text of /proc/sys/kernel/cap_last_cap, the highest capability number that the kernel knows
 * @returns names as Docker expects them, "CAP_SYS_RESOURCE"; undefined if the texts cannot be parsed
 */
export function missingCapabilities(status: string, lastCapability: string): readonly string[] | undefined {
  const bounding = /^CapBnd:\s*([0-9a-f]+)$/m.exec(status)?.[1];
  if (bounding === undefined || !/^\d+$/.test(lastCapability.trim())) return undefined;
  const bits = BigInt(`0x${bounding}`);
  return capabilities
    .slice(0, Number(lastCapability) + 1)
    .filter((_, bit) => ((bits >> BigInt(bit)) & 1n) === 0n)
    .map((name) => `CAP_${name}`);
}
