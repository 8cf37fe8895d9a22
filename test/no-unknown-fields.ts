import { afterAll, afterEach } from 'vitest';

// The store drops a field that its schema does not know, with the warning of activities/store/documents.ts. No test may cause one.
const warnings: string[] = [];
const collect = (warning: Error): void => {
  if ('code' in warning && warning.code === 'UNKNOWN_STORED_FIELDS') warnings.push(warning.message);
};

process.on('warning', collect);
afterAll(() => void process.off('warning', collect));
afterEach(() => {
  if (warnings.length > 0) throw new Error(warnings.splice(0).join('\n'));
});
