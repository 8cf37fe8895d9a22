import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readPods } from '../../../cli/autoscaler/simulate.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { capture } from '../../unit/cli/support/capture.ts';

const service = `
apiVersion: v1
kind: Service
metadata: {name: shop}
spec: {selector: {app: shop}, ports: [{port: 80}]}
`;
const deployment = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 5
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      containers: [{name: shop, image: shop, resources: {requests: {cpu: "1"}}}]
`;

async function read(...documents: readonly string[]) {
  const file = join(await temporaryDirectory(), 'chart.yaml');
  await writeFile(file, documents.join('---'));
  const stderr = capture(process.stderr);
  return { pods: await readPods([file]), told: stderr.text() };
}

test('an autoscaler simulation reads the output of Helm, and names the objects that create no Pods', async () => {
  const { pods, told } = await read(service, deployment);
  expect(pods).toMatchObject([{ name: 'shop', count: 5, podClass: { requests: { cpu: 1000 } } }]);
  expect(told).toBe('Service/shop is skipped: it makes no Pods\n');
});

test('an autoscaler simulation refuses a file without any object that creates Pods', async () => {
  await expect(read(service)).rejects.toThrow(/nothing in .* creates Pods/);
});
