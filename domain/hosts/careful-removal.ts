/**
 * Defines shell functions, and makes every later `rm -rf` of the script delete around mounts and folders with backups. rm's own
 * --one-file-system is not enough, because a bind mount, such as a local volume, has the device of the folder around it.
 *
 *   mount_points       prints all mount points
 *   kept_in FOLDER     prints the mounts and folders with backups at or below a folder, each with a final slash
 *   empty_folder PATH  deletes what is in a folder
 */
export const carefulRemoval = String.raw`mount_points() { cut -d ' ' -f 2 /proc/mounts | sed 's/\\040/ /g; s/\\011/\t/g; s/\\012/\n/g; s/\\134/\\/g'; }
kept_in() (
  [ -d "$1" ] && real=$(readlink -f "$1") || exit 0
  mount_points | sed 's,$,/,' | while IFS= read -r point; do case $point in "$real"/*) printf '%s\n' "$point" ;; esac; done
  find "$real" -xdev \( -name .slipway-backups -o -name '*.slipway-backup' \) -printf '%h/\n'
)
empty_folder() { [ -z "$1" ] || for entry in "$1"/* "$1"/.[!.]* "$1"/..?*; do rm -rf "$entry"; done; }
rm() (
  [ "$1" = -rf ] || { command rm "$@"; exit; }
  shift
  for path; do
    [ -e "$path" ] || [ -L "$path" ] || continue
    kept=$([ -L "$path" ] || kept_in "$path")
    if [ -z "$kept" ]; then command rm -rf --one-file-system "$path"
    elif ! printf '%s\n' "$kept" | grep -qxF "$(readlink -f "$path")/"; then empty_folder "$path"; fi
  done
)`;
