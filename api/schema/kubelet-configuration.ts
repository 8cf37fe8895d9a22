import { z } from 'zod';
import { parseQuantity } from '../quantity.ts';
import { checkDuration, parseDuration } from '../validation/durations.ts';
import { checkOneOf, type Check } from '../validation/wrong.ts';
import { addWrong, integer, object, text } from './fields.ts';
import { textMap } from './metadata.ts';

const SIGNALS = ['memory.available', 'nodefs.available', 'nodefs.inodesFree', 'imagefs.available', 'imagefs.inodesFree', 'pid.available'];
const signal = checkOneOf(SIGNALS, 'an eviction signal');

const EXAMPLES: Readonly<Record<string, string>> = { cpu: '100m', pid: '1000' };

const quantity =
  (resource: string): Check<string> =>
  (value) =>
    parseQuantity(value) === undefined
      ? { message: 'is not a quantity', expected: `write a quantity such as "${EXAMPLES[resource] ?? '500Mi'}"` }
      : undefined;

const threshold: Check<string> = (value) =>
  /^(100|\d{1,2}(\.\d+)?)%$/.test(value) || (parseQuantity(value) ?? 0) > 0
    ? undefined
    : { message: 'is not a threshold', expected: 'write a quantity above zero such as "500Mi", or a share such as "10%"' };

/** Checks the kubelet's maximum image age. The kubelet requires it to exceed imageMinimumGCAge, which is two minutes. */
const imageAge: Check<string> = (value) =>
  (parseDuration(value) ?? 0) > 120_000 ? undefined : { message: 'must be longer than 2m', expected: 'write a duration such as "168h"' };

const reserved = textMap({
  key: checkOneOf(['cpu', 'memory', 'ephemeral-storage', 'pid'], 'a resource that a kubelet can reserve'),
  value: quantity,
}).optional();
const thresholds = textMap({ key: signal, value: () => threshold }).optional();
const percent = integer({ min: 0, max: 100, expected: 'use a number from 0 to 100' }).optional();

/** Schema of the kubelet settings that Slipway adds to a KubeadmConfigSpec. Their names and formats are those of KubeletConfiguration. */
export const kubeletConfigurationSchema = object({
  kubeReserved: reserved.describe("Resources kept for kubelet and containerd. Default on hosts: by the host's size."),
  systemReserved: reserved.describe('Resources kept for the operating system.'),
  evictionHard: thresholds.describe('Limits below which Pods are evicted at once. Signals that are left out keep their default.'),
  evictionSoft: thresholds.describe('Limits below which Pods are evicted after a grace period.'),
  evictionSoftGracePeriod: textMap({ key: signal, value: () => checkDuration })
    .optional()
    .describe('Grace period of each signal in evictionSoft; 1m30s if left out.'),
  imageGCHighThresholdPercent: percent.describe('Disk usage at which unused images are deleted: 85 on hosts, 100 (never) in containers.'),
  imageGCLowThresholdPercent: percent.meta({ description: 'Disk usage at which deleting images stops.', default: 80 }),
  imageMaximumGCAge: text(checkDuration, imageAge).optional().describe('Time after which an unused image is deleted.'),
  containerLogMaxSize: text(quantity('bytes'))
    .optional()
    .meta({ description: "Size at which a container's log is rotated.", default: '10Mi' }),
  containerLogMaxFiles: integer({ min: 2, max: 1000, expected: 'use a number from 2 to 1000' })
    .optional()
    .meta({ description: 'Number of log files of a container.', default: 5 }),
  podPidsLimit: integer({ min: -1, max: 4_194_304, expected: 'use a number of processes, or -1 for no limit' })
    .optional()
    .describe('Largest number of processes and threads in a Pod; -1: no limit. 4096 with the safeguard nodeLimits.'),
  maxPods: integer({ min: 1, max: 10_000, expected: 'use a number such as 110' })
    .optional()
    .meta({ description: 'Largest number of Pods on a Node.', default: 110 }),
  seccompDefault: z
    .boolean()
    .optional()
    .meta({ description: "Gives Pods the runtime's seccomp profile unless they name one.", default: false }),
}).superRefine(({ imageGCHighThresholdPercent: high = 85, imageGCLowThresholdPercent: low = 80 }, context) => {
  if (low < high) return;
  addWrong(context, [], {
    message: `imageGCLowThresholdPercent (${low}) must be below imageGCHighThresholdPercent (${high})`,
    expected: 'set both',
  });
});
