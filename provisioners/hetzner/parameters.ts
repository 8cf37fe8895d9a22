import { z } from 'zod';

const name = z.string().min(1);

/** The parameters of slipway-hetzner. docs/hetzner.md explains each. */
export const parametersSchema = z.strictObject({
  serverType: z.string('expected a server type, such as cx23').min(1),
  image: name.default('debian-13'),
  location: name.default('nbg1'),
  network: z.cidrv4().default('10.0.0.0/16'),
  sshNetworks: z
    .array(z.union([z.cidrv4(), z.cidrv6()]))
    .min(1)
    .optional(),
  loadBalancerType: name.default('lb11'),
  // Slipway itself reads these.
  cpu: z.unknown().optional(),
  memory: z.unknown().optional(),
  zone: z.unknown().optional(),
  labels: z.unknown().optional(),
});

export type HetznerParameters = z.output<typeof parametersSchema>;
