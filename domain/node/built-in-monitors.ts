import type { ProblemMonitor, ProblemRule } from '../../api/problem-monitors.ts';

const event = (reason: string, pattern: string): ProblemRule => ({ type: 'temporary', reason, pattern });
const condition = (type: string, reason: string, pattern: string): ProblemRule => ({ type: 'permanent', condition: type, reason, pattern });

/**
 * Monitor for kernel messages about failing hardware, file systems or the kernel itself. The names are those of
 * node-problem-detector's own monitors.
 */
const kernelMonitor: ProblemMonitor = {
  plugin: 'kmsg',
  source: 'kernel-monitor',
  logPath: '/dev/kmsg',
  lookback: '5m',
  conditions: [
    { type: 'KernelDeadlock', reason: 'NoTaskHangs', message: 'no program of the Node hangs in the kernel' },
    { type: 'ReadonlyFilesystem', reason: 'FilesystemIsWritable', message: 'no file system has become read-only' },
    { type: 'XfsShutdown', reason: 'XfsIsUp', message: 'no XFS file system has shut down' },
    { type: 'CperHardwareErrorFatal', reason: 'NoFatalError', message: 'the hardware has reported no fatal error' },
  ],
  rules: [
    condition('KernelDeadlock', 'TaskHangs', String.raw`task (containerd|runc|kubelet)[^ ]*:\d+ blocked for more than \d+ seconds\.`),
    condition('ReadonlyFilesystem', 'FilesystemIsReadOnly', 'Remounting filesystem read-only'),
    condition('XfsShutdown', 'XfsHasShutDown', String.raw`XFS .*[Ss]hutting down filesystem\.?`),
    condition('CperHardwareErrorFatal', 'FatalError', String.raw`\[Hardware Error\]: event severity: fatal`),
    event('OOMKilling', String.raw`Killed process \d+ .*`),
    event('TaskHung', String.raw`task .+:\d+ blocked for more than \d+ seconds\.`),
    event('KernelOops', String.raw`(BUG: |Oops: |divide error: ).*`),
    event('Ext4Error', 'EXT4-fs error .*'),
    event('IOError', '(Buffer )?I/O error.*'),
    event('MemoryReadError', 'CE memory read error .*'),
  ],
};

const seconds = 25;
const script = (type: string, reason: string, text: string): ProblemRule => ({
  type: 'permanent',
  condition: type,
  reason,
  path: '/bin/bash',
  args: ['-c', text],
  timeout: `${seconds + 5}s`,
});

/**
 * Returns a shell script that fails if the service does not answer for about 20 s. A short restart therefore does not
 * count as a fault.
 */
const untilItAnswers = (ask: string, otherwise: string): string =>
  `end=$((SECONDS + ${seconds - 5})); until ${ask}; do [ $SECONDS -lt $end ] || { echo '${otherwise}'; exit 1; }; sleep 2; done 2>/dev/null`;

const mostRestarts = 5;
const restartsOf = (service: string): string =>
  `n=$(journalctl --quiet --output=cat --since=-20min --unit=${service} --grep='Scheduled restart job' | wc -l); [ "$n" -lt ${mostRestarts} ] || { echo "${service} has ended $n times within 20 minutes"; exit 1; }`;

const serviceMonitor: ProblemMonitor = {
  plugin: 'custom',
  pluginConfig: { invoke_interval: '30s', timeout: `${seconds + 5}s` },
  source: 'service-monitor',
  conditions: [
    { type: 'KubeletUnhealthy', reason: 'KubeletIsHealthy', message: 'the kubelet answers' },
    { type: 'ContainerRuntimeUnhealthy', reason: 'ContainerRuntimeIsHealthy', message: 'containerd answers' },
    { type: 'FrequentKubeletRestart', reason: 'NoFrequentKubeletRestart', message: 'the kubelet keeps running' },
    { type: 'FrequentContainerdRestart', reason: 'NoFrequentContainerdRestart', message: 'containerd keeps running' },
  ],
  rules: [
    script(
      'KubeletUnhealthy',
      'KubeletDoesNotAnswer',
      untilItAnswers(
        String.raw`timeout 3 bash -c 'exec 3<>/dev/tcp/127.0.0.1/10248; printf "GET /healthz HTTP/1.0\r\n\r\n" >&3; grep -q "^ok" <&3'`,
        'the kubelet does not answer',
      ),
    ),
    script(
      'ContainerRuntimeUnhealthy',
      'ContainerRuntimeDoesNotAnswer',
      untilItAnswers('timeout 3 ctr version >/dev/null', 'containerd does not answer'),
    ),
    script('FrequentKubeletRestart', 'FrequentKubeletRestart', restartsOf('kubelet')),
    script('FrequentContainerdRestart', 'FrequentContainerdRestart', restartsOf('containerd')),
  ],
};

/**
 * Kernel monitor for Machines that are containers. It reads a syslog file instead of the kernel log, because all containers share that log
 * and one fault would mark all their Nodes.
 */
const containerKernelMonitor: ProblemMonitor = {
  ...kernelMonitor,
  plugin: 'filelog',
  pluginConfig: { timestamp: String.raw`^\S+`, timestampFormat: '2006-01-02T15:04:05Z07:00', message: 'kernel: (.*)' },
  logPath: '/var/log/kern.log',
};

export function builtInMonitors({ hasOwnKernel }: { readonly hasOwnKernel: boolean }): readonly ProblemMonitor[] {
  return [hasOwnKernel ? kernelMonitor : containerKernelMonitor, serviceMonitor];
}
