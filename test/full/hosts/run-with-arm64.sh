#!/bin/bash
# run-with-arm64.sh COMMAND...: runs a command as root where arm64 programs are emulated.
# It registers the emulator in a user namespace of its own (Linux 6.7 or later), so that the host's kernel settings stay as they are.
set -o errexit -o nounset -o pipefail

register='mount -t binfmt_misc none /proc/sys/fs/binfmt_misc; cat /usr/lib/binfmt.d/qemu-aarch64.conf >/proc/sys/fs/binfmt_misc/register'
# The second shell has root's capabilities, because it starts after the users are mapped.
unshare --user --mount sh -ec 'until grep -q . /proc/self/uid_map; do sleep 0.1; done; exec "$@"' sh sh -ec "$register"'; exec "$@"' sh "$@" &
while [[ /proc/$!/ns/user -ef /proc/self/ns/user ]]; do sleep 0.1; done
for map in gid_map uid_map; do echo '0 0 65536' >"/proc/$!/$map"; done
wait $!
