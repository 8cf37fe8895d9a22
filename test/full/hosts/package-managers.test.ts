import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { lookForSoftwareScript } from '../../../domain/hosts/install-script.ts';
import { noSourcesExitCode, readUpdates } from '../../../domain/hosts/system-updates.ts';
import { findUpdatesScript, installTools, installUpdatesScript } from '../../../domain/hosts/system/linux.ts';
import { docker, execInside, readInside } from '../../e2e/harness/docker.ts';
import { ensureDebian13, publishRpm, useOnlyRpms } from './other-systems.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';

describe.each([
  ['dnf', 'procps-ng'],
  ['zypper', 'procps'],
])('a host with only %s', (packageManager, procps) => {
  let lent: TestHosts;
  const read = (script: string) => readInside(lent.hosts[0]?.name ?? '', script);
  const run = (script: string) => execInside(lent.hosts[0]?.name ?? '', script);
  const listInstalled = async () => (await read("rpm --query --all --queryformat '%{NAME}-%{VERSION}\\n' | sort")).split('\n');

  beforeAll(async () => {
    lent = await startTestHosts({ count: 1, label: packageManager, image: await ensureDebian13() });
    await read(useOnlyRpms(packageManager));
  });
  afterAll(() => lent.remove());

  test('gets missing tools through the proxy, by the names of its packages, and without recommended ones', async () => {
    await read(publishRpm('extra', 1));
    await read(publishRpm('curl', 1, { file: '/usr/bin/curl', header: 'Recommends: extra' }));
    await read(publishRpm(procps, 1, { file: '/usr/bin/pgrep' }));
    expect((await read(lookForSoftwareScript)).match(/^missing=.*/gm)).toEqual(['missing=curl']);
    expect(await run(installTools(['curl', 'pgrep']))).toMatchObject({ code: 0 });
    expect(await read(lookForSoftwareScript)).not.toContain('missing=');
    expect(await listInstalled()).toEqual(['curl-1', `${procps}-1`]);
  });

  test('installs nothing for an unknown package, a conflict, or a packageRepository', async () => {
    await read(publishRpm('rival', 1, { header: 'Conflicts: curl' }));
    for (const [script, reason] of [
      [installTools(['absent']), 'absent'],
      [installTools(['rival']), 'conflicts'],
      [installTools(['extra'], { uri: 'http://packages.test/' }), `${packageManager} cannot read the packageRepository`],
    ] as const) {
      const { code, stdout } = await run(script);
      expect(stdout).toContain(reason);
      expect(code).not.toBe(0);
    }
    expect(await listInstalled()).toEqual(['curl-1', `${procps}-1`]);
  });

  test("finds updates without installing them, and installs all but Kubernetes' from what it has downloaded", async () => {
    const long = 'a-package-with-a-name.so-long-that-it-gets-a-line-of-its-own-in-a-table';
    for (const name of ['kubelet', long]) await read(publishRpm(name, 1));
    await read(installTools(['kubelet', long]));
    expect(readUpdates(await read(findUpdatesScript))).toEqual({ packages: [], needsReboot: false });
    for (const name of ['kubelet', long, procps]) await read(publishRpm(name, 2));
    const updates = { packages: [long, procps], needsReboot: false };
    expect(readUpdates(await read(findUpdatesScript))).toEqual(updates);
    expect(await listInstalled()).toContain(`${procps}-1`);
    await read('rm /srv/rpms/*/*.rpm');
    expect(readUpdates(await read(installUpdatesScript))).toEqual(updates);
    expect(await listInstalled()).toEqual([`${long}-2`, 'curl-1', 'kubelet-1', `${procps}-2`]);
  });

  test('needs a reboot from the installation of a kernel until the next boot', async () => {
    await read(publishRpm('kernel-core', 1));
    await read(publishRpm(procps, 3, { header: 'Requires: kernel-core' }));
    expect(readUpdates(await read(findUpdatesScript)).needsReboot).toBe(false);
    expect(readUpdates(await read(installUpdatesScript)).needsReboot).toBe(true);
    expect(readUpdates(await read(findUpdatesScript))).toEqual({ packages: [], needsReboot: true });
    await docker.getContainer(lent.hosts[0]?.name ?? '').restart();
    expect(readUpdates(await read(installUpdatesScript))).toEqual({ packages: [], needsReboot: false });
  });

  test('reports a source that does not answer, and no source at all', async () => {
    await read('rm -r /srv/rpms');
    expect([0, noSourcesExitCode]).not.toContain((await run(findUpdatesScript)).code);
    await read('rm /etc/yum.repos.d/lab.repo /etc/zypp/repos.d/lab.repo');
    expect(await run(findUpdatesScript)).toMatchObject({ code: noSourcesExitCode });
  });

  test('says which tools to install by hand once it has no package manager', async () => {
    await read(`rm /usr/bin/${packageManager}`);
    expect(await run(installTools(['tar']))).toMatchObject({ code: 1, stdout: expect.stringContaining('Install there: tar') });
    expect(await run(findUpdatesScript)).toMatchObject({ code: noSourcesExitCode });
  });
});
