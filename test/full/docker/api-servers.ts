import { onTestFinished } from 'vitest';
import { buildTarArchive } from '../../../activities/docker/tar-archive.ts';
import type { Backend } from '../../../activities/seams/endpoint.ts';
import { createCertificateAuthority } from '../../../activities/pki/certificate-authority.ts';
import { haproxyImage } from '../../../api/versions.mjs';
import { apiServerPort, lookInside, type TestCluster } from './test-cluster.ts';

/** A fake API server. It answers /readyz with 200 or 503 depending on `setReady`, and other HTTPS requests with its name. */
export type ApiServer = { readonly backend: Backend; readonly setReady: (ready: boolean | 'but for etcd') => Promise<void> };

const config = `global
  stats socket /tmp/admin.sock mode 600 level admin
defaults
  mode http
  timeout connect 2s
  timeout client 1h
  timeout server 1h
frontend api
  bind *:${apiServerPort} ssl crt /etc/server/tls.pem
  http-request return status 503 if { path /readyz } { str(ready),map_str(/etc/server/ready.map,no) -m str no }
  http-request return status 500 if { url /readyz } { str(ready),map_str(/etc/server/ready.map,no) -m str etcd }
  http-request return status 200 content-type text/plain file /etc/server/name
`;

/** Starts a substitute for an API server in the cluster's network: another HAProxy that terminates TLS itself. */
export async function startApiServer(testCluster: TestCluster, name: string, address: string): Promise<ApiServer> {
  const { docker, cluster } = testCluster;
  const network = `slipway-${cluster.name}`;
  const { certificatePem, privateKeyPem } = await createCertificateAuthority({ commonName: 'kubernetes', now: Date.now() });
  const container = await docker.createContainer({
    name: `${cluster.name}-${name}`,
    Image: haproxyImage,
    Entrypoint: ['haproxy', '-db', '-f', '/etc/server/haproxy.cfg'],
    Cmd: [],
    HostConfig: { NetworkMode: network },
    NetworkingConfig: { EndpointsConfig: { [network]: { IPAMConfig: { IPv4Address: address } } } },
  });
  onTestFinished(() => container.remove({ force: true, v: true }));
  await container.putArchive(
    await buildTarArchive([
      { path: '/etc/server', mode: 0o755 },
      { path: '/etc/server/haproxy.cfg', mode: 0o644, content: config },
      { path: '/etc/server/tls.pem', mode: 0o600, content: `${certificatePem}${privateKeyPem}` },
      { path: '/etc/server/ready.map', mode: 0o644, content: 'ready yes\n' },
      { path: '/etc/server/name', mode: 0o644, content: name },
    ]),
    { path: '/' },
  );
  await container.start();
  return {
    backend: { name, address, port: apiServerPort },
    setReady: async (ready) => {
      const command = `set map /etc/server/ready.map ready ${ready === true ? 'yes' : ready === false ? 'no' : 'etcd'}`;
      // Repeats the command until the socket exists, because HAProxy may still be starting.
      await lookInside(docker, container.id, `until echo '${command}' | socat - UNIX-CONNECT:/tmp/admin.sock; do sleep 0.1; done`);
    },
  };
}
