import { expect, test } from 'vitest';
import { isPoweredOff } from '../../../../domain/hosts/power-status.ts';

test.each([
  ['Chassis Power is off\n', true],
  ['Chassis Power is on\n', false],
  ['shut off\n', true],
  ['running\n', false],
  ['false', true],
  ['true', false],
  ['PoweredOff', true],
  ['', false],
  ['Error: Unable to establish IPMI v2 session', false],
])('whether the output %j of a power status command means that the host is off: %s', (printed, off) =>
  expect(isPoweredOff(printed)).toBe(off),
);
