/** Folder in which containerd looks for the Pod network. It uses the first file by name. */
const networkFolder = '/etc/cni/net.d';

/** A CNI file with one of these words in its name belongs to another container tool on the host, not to a cluster. */
const ownersTools = ['podman', 'nerdctl', 'crio'];

/** Suffix that hides a host's own CNI configuration files from containerd while the host is a Machine. */
const aside = '.before-slipway';

/** Defines a shell function that tests whether a CNI file belongs to another container tool, such as Podman, and not to a cluster. */
const isOwners = `is_owners() { case "\${1##*/}" in ${ownersTools.map((tool) => `*${tool}*`).join('|')}) true ;; *) false ;; esac; }`;

const eachNetwork = (folder: string): string => `for file in ${folder}/*.conf ${folder}/*.conflist ${folder}/*.json`;

/** Returns a script that runs `command` for each CNI configuration file of a Kubernetes cluster, with its path in "$file". */
export function forEachNetwork(command: string, folder: string = networkFolder): string {
  return `${isOwners}
${eachNetwork(folder)}; do if [ -e "$file" ] && ! is_owners "$file"; then ${command}; fi; done`;
}

/** Renames all CNI configuration files before a host becomes a Machine, so that its Pods use only the network of their own cluster. */
export function setNetworksAside(folder: string = networkFolder): string {
  return `${eachNetwork(folder)}; do [ ! -e "$file" ] || mv -f "$file" "$file${aside}"; done`;
}

/** Deletes the CNI configuration files that clusters have left, and restores those of the host's other container tools. */
export function removeNetworks(folder: string = networkFolder): string {
  return `${isOwners}
for file in ${folder}/*; do
  if ! is_owners "$file"; then rm -rf "$file"
  elif [ "$file" != "\${file%${aside}}" ]; then mv -f "$file" "\${file%${aside}}"; fi
done`;
}

/** Folder in which CNI plugins store the addresses that they gave to containers, by network. */
const leasesFolder = '/var/lib/cni';

/** Sets $owners to a pattern of the CNI networks that the host's other tools use, such as "podman|bridge". Empty: there are none. */
export function nameOwnersNetworks(folder: string = networkFolder): string {
  return `${isOwners}
owners=$(for file in ${folder}/*; do ! is_owners "$file" || sed -n 's/.*"name": *"\\([^"]*\\)".*/\\1/p' "$file" | head -n 1; done 2>/dev/null | paste -s -d '|')`;
}

/** Returns a script that deletes the IP leases that CNI plugins stored for Pods. Keeps those of other container tools, such as Podman. */
export function removeLeases(folder: string = leasesFolder): string {
  return `if [ -z "$owners" ]; then rm -rf ${folder}; fi
for leases in ${folder}/flannel ${folder}/networks/*; do
  echo "\${leases##*/}" | grep -qxE "$owners" || rm -rf "$leases"
done`;
}
