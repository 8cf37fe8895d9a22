import { describe, expect, test } from 'vitest';
import { knownReleases } from '../../api/kubernetes-releases.mjs';
import { PROGRAM_OPTIONS, type OptionKind } from '../../api/program-options.ts';
import { listOptions } from '../../api/validation/known-options.ts';
import { askPrograms, runPrograms } from '../programs/ask-programs.ts';
import { WRONG_ARGUMENTS } from '../programs/wrong-arguments.ts';

/** The arguments of kubeadm that the API server needs to get as far as checking the others. */
const API_SERVER = `openssl genrsa -out /tmp/sa.key 2>/dev/null; touch /tmp/file
timeout 60 kube-apiserver --advertise-address=10.0.0.1 --etcd-servers=http://127.0.0.1:1 --service-cluster-ip-range=10.96.0.0/12 \
--service-account-issuer=a --service-account-key-file=/tmp/sa.key --service-account-signing-key-file=/tmp/sa.key \
--enable-admission-plugins=NodeRestriction`;

describe.each(knownReleases)('Kubernetes %s', (release) => {
  test('api/program-options.ts lists exactly what the programs of the release accept', () => {
    const asked = askPrograms(release);
    const kinds = Object.keys(PROGRAM_OPTIONS).filter((kind): kind is OptionKind => kind in asked);
    for (const kind of kinds) expect(listOptions(kind, release.replace(/\.\d+$/, '')).toSorted()).toEqual(asked[kind].toSorted());
  });

  test.for(WRONG_ARGUMENTS)('the API server does not start with %j', ([args, , error]) => {
    const flags = Object.entries(args).map(([name, value]) => `--${name}=${value}`);
    expect(runPrograms(release, `${API_SERVER} ${flags.join(' ')}`)).toMatch(error);
  });
});
