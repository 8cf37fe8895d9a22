import { z } from 'zod';
import { parseQuantity } from '../../api/quantity.ts';

const name = z.string().min(1);

/** Schema of a Kubernetes quantity. Its result is rounded up to a whole number. */
const quantity = (least: number, expected: string) =>
  z
    .union([z.string(), z.number()])
    .transform((value) => parseQuantity(value) ?? 0)
    .pipe(z.number().min(least, `expected ${expected}`));
const size = quantity(2 ** 28, 'a size of at least 256Mi, such as 4Gi');

/** The parameters of slipway-libvirt. docs/libvirt.md explains each. */
export const parametersSchema = z.strictObject({
  uri: name.default('qemu:///system'),
  image: z.string('expected the name of a volume in the storage pool').min(1),
  storagePool: name.default('default'),
  network: name.default('default'),
  cpu: quantity(1, 'a number of CPUs').prefault(2),
  memory: size.prefault('4Gi'),
  disk: size.prefault('20Gi'),
  virtType: z.enum(['kvm', 'qemu']).default('kvm'),
  // Slipway itself reads these two.
  zone: z.unknown().optional(),
  labels: z.unknown().optional(),
});

export type LibvirtParameters = z.output<typeof parametersSchema>;
