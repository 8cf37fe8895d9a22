import { expect, test } from 'vitest';
import { readPowerStatus } from '../../../../domain/hosts/power-status.ts';

const chassis = (state: string) => `System Power         : ${state}\nPower Overload       : false\nPower Restore Policy : always-off\n`;
const redfish = (state: string) => JSON.stringify({ IndicatorLED: 'Off', PowerState: state, Status: { State: 'Enabled' }, Hot: false });

test.each([
  ['Chassis Power is off\n', 'off'],
  ['Chassis Power is on\n', 'on'],
  ['shut off\n\n', 'off'],
  ['running\n', 'on'],
  ['false', 'off'],
  ['true', 'on'],
  ['PoweredOff', 'off'],
  ['status: stopped\n', 'off'],
  [chassis('on'), 'on'],
  [chassis('off'), 'off'],
  [redfish('On'), 'on'],
  [redfish('Off'), 'off'],
  [redfish('PoweringOff'), 'unknown'],
  ['{"locked": false}', 'unknown'],
  ['outlet 1 on, outlet 2 off', 'unknown'],
  ['', 'unknown'],
  ['Error: the link is down', 'unknown'],
])('the output %j of a power status command means %s', (printed, status) => expect(readPowerStatus(printed)).toBe(status));
