import { describe } from 'vitest';
import { testProgram } from './program-suite.ts';

describe('with the oldest supported client, that of Debian 12', () => {
  testProgram({ version: '6.0.0' });
});
