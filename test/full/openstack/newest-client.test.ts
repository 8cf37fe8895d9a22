import { describe } from 'vitest';
import { testProgram } from './program-suite.ts';

describe('with the newest client', () => {
  testProgram({ version: '10.5.0', libraries: [] });
});
