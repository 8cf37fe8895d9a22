import { z } from 'zod';
import { AUTHORITY_DAYS, CERTIFICATE_DAYS } from '../../defaults.ts';
import { ENCRYPTION_ALGORITHMS } from '../../encryption-algorithms.ts';
import { argumentList } from '../arguments.ts';
import { apiServerFields, clusterConfigurationFields } from '../cluster-configuration.ts';
import { integer, object } from '../fields.ts';
import { commonFields, initFields, joinControlPlane, joinControlPlaneOfWorkers, joinFields, refusedOfWorkers } from '../kubeadm-config.ts';
import { makeNodeRegistration } from '../node-registration.ts';

/**
 * Schema of kubeadm's configuration in v1beta2. Unlike in v1beta1, arguments are lists, timeouts have their own field,
 * and fields that repeated other objects do not exist (networking, kubernetesVersion, clusterName, apiVersion, kind).
 */
const seconds = integer({ min: 1, max: 86_400, expected: 'use a number of seconds such as 240' }).optional();

/** Schema of a validity in days. Its limits are those of Cluster API. */
const days = (max: number) => integer({ min: 1, max, expected: `use a number of days from 1 to ${max}` }).optional();

const timeouts = object({
  controlPlaneComponentHealthCheckSeconds: seconds,
  kubeletHealthCheckSeconds: seconds,
  kubernetesAPICallSeconds: seconds,
  etcdAPICallSeconds: seconds,
  tlsBootstrapSeconds: seconds,
  discoverySeconds: seconds,
}).optional();

const nodeRegistration = makeNodeRegistration(argumentList).optional();

export const controlPlaneConfigV1Beta2 = object({
  ...commonFields,
  clusterConfiguration: object({
    apiServer: object(apiServerFields(argumentList)).optional(),
    ...clusterConfigurationFields(argumentList),
    certificateValidityPeriodDays: days(1095).meta({
      description: 'Validity of the certificates that kubeadm creates for a Machine.',
      default: CERTIFICATE_DAYS,
    }),
    caCertificateValidityPeriodDays: days(36_500).meta({
      description: 'Validity of the certificate authorities that Slipway creates for the cluster.',
      default: AUTHORITY_DAYS,
    }),
    encryptionAlgorithm: z.enum(ENCRYPTION_ALGORITHMS).optional().meta({
      description: 'Algorithm of the keys that kubeadm creates. Certificate authorities always use ECDSA-P256.',
      default: 'ECDSA-P256',
    }),
  }).optional(),
  initConfiguration: object({ nodeRegistration, ...initFields, timeouts }).optional(),
  joinConfiguration: object({ nodeRegistration, ...joinFields, timeouts, controlPlane: joinControlPlane }).optional(),
});

export const workerConfigV1Beta2 = object({
  ...commonFields,
  ...refusedOfWorkers,
  joinConfiguration: object({
    nodeRegistration,
    ...joinFields,
    timeouts,
    controlPlane: joinControlPlaneOfWorkers,
  }).optional(),
});
