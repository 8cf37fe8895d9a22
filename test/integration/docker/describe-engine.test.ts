import { createServer } from 'node:net';
import Docker from 'dockerode';
import { expect, it, onTestFinished } from 'vitest';
import { describeEngine } from '../../../activities/docker/describe-engine.ts';
import { listen } from '../../listen.ts';

it('describing a Docker engine that does not answer returns the reason instead of failing, because simulated clusters work without Docker', async () => {
  const description = await describeEngine(new Docker({ socketPath: '/nowhere/docker.sock' }));
  expect(description).toEqual({
    dockerProblem: expect.stringMatching(/no Docker engine answers .*nowhere.*DOCKER_HOST/),
    kubernetesVersions: [],
  });
});

it('describing a Docker engine that hangs gives up soon', async () => {
  const silent = createServer(() => undefined);
  const port = await listen(silent);
  onTestFinished(() => void silent.close());
  const description = await describeEngine(new Docker({ host: '127.0.0.1', port }), 200);
  expect(description).toEqual({ dockerProblem: 'the Docker engine has not answered for 0.2 s', kubernetesVersions: [] });
});
