import { describe } from 'vitest';
import { testProgram } from './program-suite.ts';

describe('with the client of Ubuntu 24.04', () => {
  testProgram({
    version: '6.6.0',
    python: '3.12',
    libraries: [
      'openstacksdk==3.0.0',
      'osc-lib==3.0.1',
      'keystoneauth1==5.6.0',
      'cliff==4.6.0',
      'python-novaclient==18.5.0',
      'python-cinderclient==9.5.0',
      'python-keystoneclient==5.4.0',
    ],
  });
});
