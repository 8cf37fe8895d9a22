import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { flannelObjects } from '../../../activities/addons/flannel.ts';

const request = {
  podCIDR: '10.200.0.0/16',
  image: 'ghcr.io/flannel-io/flannel:v0.28.4',
  apiServer: { address: '172.30.4.2', port: 7443 },
};

test('the objects of the network add-on match the golden file', async () => {
  const documents = flannelObjects(request).map((object) => stringify(object));
  await expect(documents.join('---\n')).toMatchFileSnapshot('../../golden/addons/flannel.yaml');
});
