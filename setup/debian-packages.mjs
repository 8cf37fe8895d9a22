// @ts-check
/** Debian packages for the images of Machines and load balancers, apart from Kubernetes itself. */

export const basePackages = Object.freeze([
  // The base system, with systemd, which runs the kubelet.
  'systemd',
  'systemd-sysv',
  'dbus',
  'openssh-server',
  'sudo',
  'ca-certificates',
  'procps',
  'util-linux',
  'mount',
  'kmod',
  // The container runtime and its dependencies.
  'containerd',
  'runc',
  'containernetworking-plugins',
  // Programs that kubeadm's preflight checks and kube-proxy require.
  'iptables',
  'nftables',
  'ipset',
  'conntrack',
  'ethtool',
  'ebtables',
  'socat',
  'iproute2',
  // HAProxy, and socat for its runtime socket. The Machine image removes them again.
  'haproxy',
  // Tools that pack container images much faster than gzip and sha256sum.
  'zstd',
  'openssl',
  // Tools for troubleshooting on a Machine.
  'curl',
  'iputils-ping',
]);

/** Command that deletes manuals from an image, run in its root folder. The folders stay, because packages put links into them. */
export const removeManuals = [
  'find usr/share/man usr/share/locale ! -type d -delete',
  'find usr/share/doc ! -type d ! -name copyright -delete',
].join(' && ');
