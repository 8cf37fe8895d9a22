import { localVolume, scratchClass } from '../../volumes.ts';
import { namesOf } from '../cluster-fixture.ts';
import { simulatedDesired } from '../simulated-world.ts';
import { describeMatrix } from './describe-matrix.ts';

const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'motd', namespace: 'default' }, data: { text: 'hello' } };
const deployment = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'motd' }, spec: { replicas: 0 } };

describeMatrix({
  name: 'workers',
  manifest: (cluster, { controlPlanes, workers }) => ({
    ...simulatedDesired(cluster, controlPlanes, workers),
    resourceSets: [
      {
        name: 'base',
        strategy: 'ApplyOnce',
        resources: [{ kind: 'ConfigMap', name: 'base', content: { plain: JSON.stringify([configMap, deployment]) } }],
      },
    ],
  }),
  drive: async (cluster) => {
    await cluster.create({ controlPlanes: 1, workers: 1 });
    await cluster.scale('worker', 2);
    const volumes = namesOf((await cluster.look()).state, 'worker').flatMap((node) => localVolume(node, node, 'scratch'));
    await cluster.simulate('apply', (uid) => ({ cluster: uid, objects: [], stored: [scratchClass, ...volumes] }));
    await cluster.deleteMachine('worker');
    await cluster.scale('worker', 1);
    await cluster.delete();
  },
});
