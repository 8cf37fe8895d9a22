import { bootstrapFolder } from './paths.ts';

/** kubeadm's certificatesDir for issuing certificates anew. In the real folder it would keep those that exist. */
export const scratchPki = `${bootstrapFolder}/pki`;

export type ServingCertificate = 'apiserver' | 'etcd/server' | 'etcd/peer';

export const filesOfCertificate = (name: ServingCertificate): readonly string[] => [`pki/${name}.key`, `pki/${name}.crt`];

/**
 * Returns commands that replace certificates by ones with the names in the kubeadm configuration at `config`, whose certificatesDir is
 * `scratchPki`. API server and etcd load them while they run.
 */
export function issueCertificates(names: readonly ServingCertificate[], config: string): readonly string[] {
  if (names.length === 0) return [];
  const files = names.flatMap(filesOfCertificate);
  return [
    `rm -rf ${scratchPki}; install -d -m 0700 ${bootstrapFolder} ${scratchPki}/etcd`,
    ...['ca.crt', 'ca.key', 'etcd/ca.crt', 'etcd/ca.key'].map((file) => `ln -s /etc/kubernetes/pki/${file} ${scratchPki}/${file}`),
    ...names.map((name) => `kubeadm init phase certs ${name.replace('/', '-')} --config ${config}`),
    // The first copy only passes on owner and mode.
    ...files.map(
      (file) => `cp -p /etc/kubernetes/${file} /etc/kubernetes/${file}.new; cat ${bootstrapFolder}/${file} >/etc/kubernetes/${file}.new`,
    ),
    `sync ${files.map((file) => `/etc/kubernetes/${file}.new`).join(' ')}`,
    ...files.map((file) => `mv -f /etc/kubernetes/${file}.new /etc/kubernetes/${file}`),
    `rm -rf ${scratchPki}`,
  ];
}
