// @ts-check
/** What Machines need of a Docker engine. Set-up asks before it builds, and the worker before it creates. */

/** kubeadm's minimum for a control plane. */
const leastMebibytes = 1700;

/** @typedef {{SecurityOptions?: readonly string[] | null, MemTotal?: number, MemoryLimit?: boolean}} EngineInfo as `docker info` has it */

/**
 * Returns why no Machine can run in an engine, or undefined if Machines can.
 * @param {EngineInfo} info
 * @returns {{what: string, remedy: string} | undefined}
 */
export function findEngineProblem({ SecurityOptions, MemTotal = Infinity, MemoryLimit }) {
  if (SecurityOptions?.includes('name=rootless')) {
    return {
      what: "the Docker engine is rootless, and a Machine's kubelet needs the host's root",
      remedy: 'use an engine that runs as root: sudo systemctl enable --now docker; unset DOCKER_HOST; docker context use default',
    };
  }
  const mebibytes = Math.floor(MemTotal / 2 ** 20);
  if (mebibytes < leastMebibytes) {
    return {
      what: `the Docker engine has ${mebibytes} MiB of memory, and a control plane needs ${leastMebibytes} MiB`,
      remedy: "give it 4 GiB: in Docker Desktop under Settings > Resources, in WSL's .wslconfig, or with colima start --memory 4",
    };
  }
  if (MemoryLimit === false) {
    return {
      what: "the kernel of the Docker engine has no memory cgroup, without which a Machine's kubelet does not start",
      remedy: "add cgroup_enable=memory to the kernel's command line (on a Raspberry Pi: /boot/firmware/cmdline.txt), and reboot",
    };
  }
  return undefined;
}
