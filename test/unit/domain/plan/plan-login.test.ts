import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { OIDC_DEFAULTS } from '../../../../api/oidc-login.ts';
import { withDesired } from '../../../../domain/commands/change-cluster.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';
import { isLoginOutdated } from '../../../../domain/rollout/published.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { atRest } from '../support/at-rest.ts';
import { accepted, desired, now } from '../support/clusters.ts';
import { applying } from '../support/commands.ts';
import { happen, running, settle } from '../support/lifecycle.ts';

const oidc = { ...OIDC_DEFAULTS, issuerURL: 'https://login.example.com', clientID: 'kubernetes' };
const [plain, withLogin] = [desired(), { ...desired(), oidc }];

/** Returns the kinds of the steps that run together after each step's end, until the change is complete. */
function roundsOf(before: DesiredCluster, after: DesiredCluster): readonly string[] {
  const rounds: string[] = [];
  let state: ClusterState = settle(accepted(applying(atRest(before), after)), now);
  while (running(state).length > 0) {
    rounds.push(
      running(state)
        .map(({ kind }) => kind)
        .join(),
    );
    state = settle(happen(state, { kind: 'done', pick: 0 }, now), now);
  }
  return rounds;
}

test("a ClusterLogin is added and removed without Machines, after kubeadm's configuration for later Machines", () => {
  expect(roundsOf(plain, withLogin)).toEqual(['UploadConfig', 'ConfigureLogin']);
  expect(roundsOf(withLogin, plain)).toEqual(['UploadConfig', 'ConfigureLogin']);
});

test('a change of a ClusterLogin is one step, and none if API servers do not use the field', () => {
  expect(roundsOf(withLogin, { ...plain, oidc: { ...oidc, clientID: 'other' } })).toEqual(['ConfigureLogin']);
  expect(roundsOf(withLogin, { ...plain, oidc: { ...oidc, extraScopes: ['email'] } })).toEqual([]);
});

test('a ClusterLogin that is taken back half-way is set again, because some API servers may have it', () => {
  expect(isLoginOutdated(atRest(plain))).toBe(false);
  const wanted = accepted(applying(atRest(plain), withLogin));
  for (const kind of ['ConfigureLogin', 'JoinControlPlane', 'UpgradeMachine'] as const) {
    expect(isLoginOutdated(withDesired(recordStarted(wanted, { kind, reasons: [] }, now), plain))).toBe(true);
  }
});
