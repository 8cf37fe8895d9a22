import { variables } from '../../api/environment.mjs';
import { cell, code, page, table } from './markdown.ts';

/** Returns the reference of Slipway's environment variables, and of other tools' variables that it reads. */
export function printEnvironment(): string {
  const groups = Map.groupBy(Object.entries(variables), ([, variable]) => variable.for);
  return page('Environment variables', {
    from: 'api/environment.mjs',
    parts: [
      '`slipway up` hands its own environment to the worker that it starts. A worker takes its variables when it starts.\n',
      ...[...groups].flatMap(([group, members]) => [
        `## For ${group}\n`,
        table(
          ['variable', 'unless set', 'meaning'],
          members.map(([name, variable]) => [code(name), cell(variable.default), cell(variable.meaning)]),
        ),
      ]),
      '## Variables of other tools\n',
      table(
        ['variable', 'meaning'],
        others.map(([names, meaning]) => [names.map(code).join(', '), cell(meaning)]),
      ),
      '`docker-compose.yml` has more variables, and lists them in its first comment.\n',
    ],
  });
}

const others: readonly (readonly [readonly string[], string])[] = [
  [
    ['TEMPORAL_ADDRESS', 'TEMPORAL_NAMESPACE', 'TEMPORAL_API_KEY', 'TEMPORAL_TLS…', 'TEMPORAL_PROFILE'],
    "Temporal's own: which server commands and workers use",
  ],
  [
    ['DOCKER_HOST', 'DOCKER_CONTEXT', 'DOCKER_CONFIG'],
    'the Docker engine, by the rules of the `docker` command; one that is named and does not answer is never replaced by another',
  ],
  [['SSH_ASKPASS'], 'a program that prints the passphrase of an SSH key; commands run it only if they have no terminal'],
  [['KUBECONFIG'], 'the files that `get kubeconfig --merge` and `delete cluster` change'],
  [
    ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_PROFILE'],
    "the worker's credentials for backups in a bucket, as AWS's own tools take them",
  ],
  [['AWS_REGION', 'AWS_DEFAULT_REGION'], 'the region of that bucket, where neither `SLIPWAY_BACKUPS` nor the bucket itself says it'],
  [['AWS_CA_BUNDLE'], "a file of certificate authorities, in PEM, that the worker trusts beside Node's for that bucket's server"],
  [
    ['NODE_EXTRA_CA_CERTS'],
    'a file of certificate authorities, in PEM, that set-up also trusts for downloads, and the worker for webhooks',
  ],
  [
    ['http_proxy', 'https_proxy', 'grpc_proxy', 'no_proxy'],
    'proxies for set-up, manifests at a URL, charts, webhooks, buckets, provisioners and Temporal. `no_proxy` takes domains, addresses and IPv4 networks. Connections to this host, and those to Machines, never use one',
  ],
  [['NO_COLOR', 'FORCE_COLOR'], 'turn colour off, or on; `NO_COLOR` wins'],
  [['CI', 'TERM=dumb'], 'print plain lines instead of a tree that is redrawn'],
];
