import { expect, test } from 'vitest';
import { nameAuthorities, readOccupant } from '../../../../domain/hosts/occupant.ts';
import { findLosses } from '../../../../domain/loss/find-losses.ts';

const pem = (body: string): string => `-----BEGIN CERTIFICATE-----\nMIID\n${body}\n-----END CERTIFICATE-----\n`;
const [own, next, other] = [pem('own'), pem('next'), pem('other')];
const was = { machine: 'demo-x', authorities: nameAuthorities(own + next) };
const [named, kubelet] = ['occupant-node=demo-x\n', 'occupant-kubelet\n'];

test.each([
  ['nothing', '', was, false],
  ['the Machine', named + kubelet + own, was, false],
  ['the Machine, after a rotation of its authority', named + next, was, false],
  ['the Machine, half cleaned', named, was, false],
  ["an adopted Machine with its host's name", kubelet + own, was, false],
  ['the Machine, whose authority is not recorded', named + own, { machine: 'demo-x' }, false],
  ['another Node of the same cluster', `occupant-node=db-1\n${own}`, was, true],
  ['a Node of the same name in another cluster', named + other, was, true],
  ["a Node with its host's name in another cluster", other, was, true],
  ["a Node with its host's name, while no authority is recorded", own, { machine: 'demo-x' }, true],
  ['a kubelet without kubeadm', kubelet, was, true],
  ['any Node, while none is expected', named + own, undefined, true],
])('wiping a host that runs %s', (_, printed, expected, isLoss) => {
  expect(findLosses({ action: 'wipe host', host: 'one', found: readOccupant(printed), was: expected })).toHaveLength(Number(isLoss));
});
