import { expect } from 'vitest';
import type { ClusterOperation } from '../../../../simulator/operations.ts';
import { perform, type Performed } from '../../../../simulator/perform.ts';
import { parseRequest, type RequestOf } from '../../../../simulator/protocol.ts';
import { findMachine } from '../../../../simulator/rules/machines.ts';
import { newCluster } from '../../../../simulator/rules/new-cluster.ts';
import { settle } from '../../../../simulator/rules/settle.ts';
import type { Refusal } from '../../../../simulator/rules/outcome.ts';
import type { SimulatedCluster, SimulatedMachine } from '../../../../simulator/rules/state.ts';

const uid = 'uid-1';
const start = 1_700_000_000_000;

/** A request to the simulator without the cluster's UID, which this test helper adds. */
type Fields<O extends ClusterOperation> = Omit<RequestOf<O>, 'cluster'>;
type Times = RequestOf<'ensureMachine'>['times'];

/** A simulated cluster whose time the test controls. */
export class Drive {
  cluster: SimulatedCluster = newCluster({ uid, name: 'demo', installation: 'test', now: start });
  now = start;

  perform<O extends ClusterOperation>(operation: O, fields?: Fields<O>): Performed {
    const request = parseRequest(operation, { cluster: uid, ...fields });
    const performed = perform(this.cluster, { operation, request, now: this.now });
    this.cluster = performed.cluster;
    return performed;
  }

  /** Calls an operation of the simulator. Returns its value, or the error if it was refused. */
  ask<O extends ClusterOperation>(operation: O, fields?: Fields<O>): unknown {
    const { answer } = this.perform(operation, fields);
    return 'refused' in answer ? answer.refused : answer.value;
  }

  wait(milliseconds: number): void {
    this.now += milliseconds;
    this.cluster = settle(this.cluster, this.now);
  }

  addMachine(name: string, role: 'control-plane' | 'worker', times: Times = {}, version = 'v1.34.4'): SimulatedMachine {
    const index = this.cluster.machines.length;
    const facts = { owner: 'owner', version, address: `10.0.0.${10 + index}`, sshPort: 27_000 + index };
    this.ask('ensureMachine', { machine: name, uid: `uid-${name}`, role, times, ...facts });
    return findMachine(this.cluster, name) ?? expect.unreachable(`Machine ${name} was not created`);
  }

  /** Writes a Machine's bootstrap data for `role`, and starts the first kubeadm stage of that role. */
  startKubeadm(name: string, role: Role, generation = 1001): unknown {
    this.ask('writeFiles', { machine: name, role, paths: [] });
    return this.look(name, stagesOf[role][0], generation);
  }

  look(name: string, stage: Stage, generation = 1001): unknown {
    return this.ask('runCommand', { machine: name, operation: `kubeadm-${stage}`, stage, generation, waitMs: 0 });
  }

  /** Runs a Machine's kubeadm stages in order, and stops at the first failure. `took` is their duration in simulated milliseconds. */
  bootstrap(name: string, role: Role, generation = 1001): Ended & { readonly took: number } {
    const began = this.now;
    this.startKubeadm(name, role, generation);
    let last: Ended = { exitCode: 0, output: '' };
    for (const stage of stagesOf[role]) {
      last = this.untilEnded(name, stage, generation);
      if (last.exitCode !== 0) break;
    }
    return { ...last, took: this.now - began };
  }

  untilEnded(name: string, stage: Stage, generation = 1001): Ended {
    for (let step = 0; step < 10_000; step += 1) {
      const answer = this.look(name, stage, generation);
      if (isEnded(answer)) return { exitCode: answer.exitCode, output: answer.output };
      this.wait(100);
    }
    throw new Error(`kubeadm on ${name} does not end: ${JSON.stringify(this.cluster.machines, undefined, 1)}`);
  }

  reset(name: string, generation = 1001): Ended {
    return this.untilEnded(name, 'reset', generation);
  }

  /** Restores a snapshot that was delivered to the Machine. */
  restore(name: string, backup: string): Ended {
    this.ask('writeFiles', { machine: name, role: 'init', paths: [] });
    this.ask('runCommand', { machine: name, operation: 'kubeadm-restore', stage: 'restore', generation: 1001, backup, waitMs: 0 });
    return this.untilEnded(name, 'restore');
  }

  addNetwork(): void {
    this.ask('apply', { objects: [], network: true });
  }

  serveFrom(names: readonly string[]): void {
    const backends = this.cluster.machines
      .filter(({ name }) => names.includes(name))
      .map(({ name, address }) => ({ name, address, port: 6443 }));
    this.ask('setBackends', { backends });
  }

  member(machine: string) {
    return this.cluster.etcd.members.find(({ id }) => id === this.cluster.machines.find(({ name }) => name === machine)?.etcd?.memberId);
  }
}

type Role = 'init' | 'join-control-plane' | 'join-worker';
type Stage = RequestOf<'runCommand'>['stage'];
type Ended = { readonly exitCode: number; readonly output: string };

const stagesOf: Readonly<Record<Role, readonly [Stage, ...Stage[]]>> = {
  init: ['init'],
  'join-control-plane': ['prepare', 'etcd', 'serve'],
  'join-worker': ['join'],
};

function isEnded(answer: unknown): answer is Ended {
  return typeof answer === 'object' && answer !== null && 'exitCode' in answer && 'output' in answer;
}

/** A load balancer and its only backend, the control-plane Machine `name`, on which kubeadm has not run. */
export function firstMachine(name = 'cp-1', times: Times = {}, version?: string): Drive {
  const drive = new Drive();
  drive.ask('ensureLoadBalancer', { apiServerPort: 6443 });
  drive.addMachine(name, 'control-plane', times, version);
  drive.serveFrom([name]);
  return drive;
}

/** A running cluster of Machines cp-1 … and w-1 …, whose etcd members have been connected long enough for changes. */
export function runningCluster(controlPlanes: number, workers = 0): Drive {
  const drive = firstMachine();
  const names = Array.from({ length: controlPlanes }, (_, index) => `cp-${index + 1}`);
  for (const [index, name] of names.entries()) {
    if (index > 0) drive.addMachine(name, 'control-plane');
    const ended = drive.bootstrap(name, index === 0 ? 'init' : 'join-control-plane');
    if (ended.exitCode !== 0) throw new Error(ended.output);
    if (index === 0) drive.addNetwork();
    drive.serveFrom(names);
    drive.wait(6000);
  }
  for (let index = 1; index <= workers; index += 1) {
    drive.addMachine(`w-${index}`, 'worker');
    drive.bootstrap(`w-${index}`, 'join-worker');
  }
  drive.wait(6000);
  return drive;
}

export function isRefusal(answer: unknown): answer is Refusal {
  return typeof answer === 'object' && answer !== null && 'name' in answer && 'message' in answer;
}
