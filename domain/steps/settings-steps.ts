import { recordChanging, recordPublished } from '../rollout/published.ts';
import { listUnsteady, recordFirewallDone, recordFirewallStarted } from '../rollout/firewall-change.ts';
import { defineStep, noInput } from './define-step.ts';
import { nextRotation, phaseId, recordPhaseStarted, recordPhaseDone } from '../rollout/rotate-keys.ts';
import { isStaying } from '../state/machine.ts';

/** Steps that bring settings of the manifest into a running cluster. */

export const uploadConfigStep = defineStep({
  id: 'upload-config',
  workflow: 'uploadConfig',
  shown: { mark: '~', plan: "upload kubeadm's configuration", progress: 'upload configuration', history: 'upload', isRoutine: true },
  onMachine: 'nothing',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'ordered',
  takes: { minutes: 1 },
  sees: 'control planes',
  input: noInput,
  record: { done: recordPublished('config') },
  isObsolete: () => false,
});

export const updateNodesStep = defineStep({
  id: 'update-nodes',
  workflow: 'updateNodes',
  shown: { mark: '~', plan: 'bring labels and taints of Nodes up to date', progress: 'update Nodes', history: 'update' },
  onMachine: 'nothing',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'ordered',
  takes: { minutes: 1 },
  sees: 'all Machines',
  input: noInput,
  record: { done: recordPublished('nodes') },
  isObsolete: () => false,
});

export const configureDetectorStep = defineStep({
  id: 'node-problem-detector',
  workflow: 'configureDetector',
  shown: {
    mark: '~',
    plan: 'install or remove node-problem-detector on Machines',
    progress: 'node-problem-detector',
    history: 'configure',
  },
  onMachine: 'nothing',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'ordered',
  takes: { minutes: 1 },
  sees: 'all Machines',
  input: noInput,
  record: { done: recordPublished('detector') },
  isObsolete: () => false,
});

export const configureEgressStep = defineStep({
  id: 'egress',
  workflow: 'configureEgress',
  shown: {
    mark: '~',
    plan: 'set the proxy and registries on Machines, and restart containerd',
    progress: 'proxy and registries',
    history: 'configure',
  },
  onMachine: 'nothing',
  disturbs: 'Pods',
  destroys: 'nothing',
  skippable: ['Node ready'],
  inPlan: 'listed',
  takes: { minutes: 5 },
  sees: 'all Machines',
  input: noInput,
  record: { started: recordChanging, done: recordPublished('egress') },
  isObsolete: () => false,
});

export const configureFirewallStep = defineStep({
  id: 'firewall',
  workflow: 'configureFirewall',
  shown: { mark: '~', plan: "set or remove the firewall on the cluster's hosts", progress: 'firewall', history: 'configure' },
  onMachine: 'nothing',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 1 },
  sees: 'all Machines',
  input: (state, { isFirstFirewall }) => ({ trial: { isFirst: isFirstFirewall === true, unsteady: listUnsteady(state) } }),
  record: { started: recordFirewallStarted, done: recordFirewallDone },
  isObsolete: () => false,
});

export const configureLoginStep = defineStep({
  id: 'login',
  workflow: 'configureLogin',
  shown: {
    mark: '~',
    plan: 'set the login by OIDC; API servers that had none restart, one at a time',
    progress: 'login by OIDC',
    history: 'configure',
  },
  onMachine: 'nothing',
  disturbs: 'API',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 5 },
  sees: 'control planes',
  input: noInput,
  record: { started: recordChanging, done: recordPublished('login') },
  isObsolete: () => false,
});

/** API servers load the new key while they run. */
export const rotateSecretsKeyStep = defineStep({
  id: 'secrets-key',
  workflow: 'rotateSecretsKey',
  shown: {
    mark: '~',
    plan: 'rotate the key that encrypts Secrets, and rewrite all Secrets',
    progress: 'rotate the key of Secrets',
    history: 'rotate',
  },
  onMachine: 'nothing',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'ordered',
  takes: { minutes: 1 },
  sees: 'all Machines',
  input: noInput,
  record: { done: recordPublished('secretsKey') },
  isObsolete: () => false,
});

/** One phase of a rotation. It gives way to the removal of a Machine, whose host may never answer again. */
export const rotateKeysStep = defineStep({
  id: 'keys',
  workflow: 'rotateKeys',
  shown: { mark: '~', plan: 'rotate keys; control planes restart one at a time', progress: 'rotate keys', history: 'rotate' },
  onMachine: 'nothing',
  disturbs: 'API',
  destroys: 'nothing',
  skippable: ['backup'],
  inPlan: 'listed',
  takes: { minutes: 10 },
  sees: 'all Machines',
  input(state) {
    const rotation = nextRotation(state);
    return rotation && { rotation };
  },
  record: { started: recordPhaseStarted, done: recordPhaseDone },
  isObsolete: (state, { brings }) => {
    const rotation = nextRotation(state);
    return rotation === undefined || phaseId(rotation) !== brings || !state.machines.every(isStaying);
  },
});
