import { describe } from 'vitest';
import { describeImages } from '../contract/provider/images.contract.ts';
import { createDockerWorld } from '../contract/seams/docker-world.ts';
import { describeRunningCluster } from '../contract/seams/running-cluster.contract.ts';
import { describeUpgrade } from '../contract/seams/upgrade.contract.ts';
import { withSmallImage } from './small-image.ts';

/** Runs contract tests against real Machines. test/integration/simulator/seams.test.ts runs the same ones against the simulator. */
describe('real: Docker, SSH, kubeadm, etcdctl and Kubernetes', () => {
  describeImages(createDockerWorld, withSmallImage('docker'));
  describeRunningCluster(createDockerWorld);
  describeUpgrade(createDockerWorld);
});
