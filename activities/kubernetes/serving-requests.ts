// @peculiar/x509 requires this import first, for its side effect.
// oxlint-disable-next-line import/no-unassigned-import
import 'reflect-metadata';
import type { CertificatesV1Api, V1CertificateSigningRequest } from '@kubernetes/client-node';
import { Pkcs10CertificateRequest, SubjectAlternativeNameExtension } from '@peculiar/x509';
import { decideServingRequest, type ServingMachine, type ServingRequest } from '../../domain/node/serving-request.ts';
import { goneOrChanged, ifThere } from './errors.ts';
import { listAll } from './list-all.ts';

const fieldSelector = 'spec.signerName=kubernetes.io/kubelet-serving';

/** Approves the pending CertificateSigningRequests of these Machines' kubelets; see WorkloadCluster.approveServingRequests. */
export async function approveServingRequests(
  api: Pick<CertificatesV1Api, 'listCertificateSigningRequest' | 'replaceCertificateSigningRequestApproval'>,
  machines: readonly ServingMachine[],
): Promise<readonly string[]> {
  const all = await listAll((page) => api.listCertificateSigningRequest({ fieldSelector, ...page }));
  const oldestFirst = all.toSorted((a, b) => Number(a.metadata?.creationTimestamp) - Number(b.metadata?.creationTimestamp));
  for (const pending of oldestFirst.filter(({ status }) => (status?.conditions ?? []).length === 0)) {
    const { action, reasons } = decideServingRequest(readRequest(pending), machines);
    if (action === 'leave') continue;
    const type = action === 'approve' ? 'Approved' : 'Denied';
    const conditions = [{ type, status: 'True', reason: `Slipway${type}`, message: reasons.join('; ') }];
    const approval = { name: pending.metadata?.name ?? '', body: Object.assign(pending, { status: { conditions } }) };
    // Since the CertificateSigningRequest was listed, another worker may have approved it or Kubernetes may have deleted it.
    await ifThere(api.replaceCertificateSigningRequestApproval(approval), goneOrChanged);
  }
  const newest = new Map(oldestFirst.map(({ spec, status }) => [spec.username, status]));
  return machines.map(({ name }) => name).filter((name) => newest.get(`system:node:${name}`)?.certificate !== undefined);
}

/**
 * Parses a kubelet's CertificateSigningRequest. A malformed request yields an empty subject and no names instead of an error, so that it
 * stays pending and does not block the approval of others.
 */
function readRequest({ spec: { username = '', groups = [], usages = [], request } }: V1CertificateSigningRequest): ServingRequest {
  try {
    const { subjectName, extensions } = new Pkcs10CertificateRequest(Buffer.from(request, 'base64').toString('utf8'));
    const subject = subjectName
      .toJSON()
      .flatMap((part) => Object.entries(part).flatMap(([type, values]) => values.map((value) => `${type}=${value}`)));
    const names = extensions.flatMap((extension) =>
      extension instanceof SubjectAlternativeNameExtension ? extension.names.items.map(({ type, value }) => `${type}:${value}`) : [],
    );
    return { username, groups, usages, subject, names };
  } catch {
    return { username, groups, usages, subject: [], names: [] };
  }
}
