#!/bin/bash
# Makes machines as Docker containers. The parameter "image" has systemd and sshd; arguments are options of `docker create`.
set -euo pipefail
request=$(cat)
get() { jq -r "$1" <<<"$request"; }
answer() { jq -n "{apiVersion: \"provisioner.slipway.dev/v1alpha1\"} + $1" "${@:2}"; }
mapfile -t tags < <(get '.tags | to_entries[] | "\(.key)=\(.value)"')
mapfile -t found < <(docker ps --all --quiet "${tags[@]/#/--filter=label=}"); wait $!
order=$(get .order)
case $(get .kind) in
PrepareRequest) answer '{kind: "PrepareAnswer"}' ;;
CleanUpRequest) answer '{kind: "CleanUpAnswer"}' ;;
CreateRequest)
  ((${#found[@]})) || docker create --name "$order" --hostname "$order" "${tags[@]/#/--label=}" "$@" "$(get .parameters.image)" >&2
  # A container has no cloud-init, so these lines put the two keys of the user data in place.
  files=$(mktemp -d); trap 'rm -r "$files"' EXIT; umask 077; mkdir -p "$files/root/.ssh"
  get '.userData | sub("#cloud-config"; "") | fromjson | .ssh_keys.ed25519_private' >"$files/key"
  get '.userData | sub("#cloud-config"; "") | fromjson | .users[-1].ssh_authorized_keys[]' >"$files/root/.ssh/authorized_keys"
  docker cp "$files/key" "$order:/etc/ssh/ssh_host_ed25519_key" >&2; docker cp "$files/root" "$order:/" >&2
  docker start "$order" >&2
  answer '{kind: "CreateAnswer", id: $c[0].Id, providerID: "container://\($c[0].Id)", address: $c[0].NetworkSettings.Networks[].IPAddress}' \
    --argjson c "$(docker inspect "$order")" ;;
DeleteRequest)
  ((${#found[@]} == 0)) || docker rm --force --volumes "${found[@]}" >&2
  answer '{kind: "DeleteAnswer"}' ;;
ListRequest)
  all='[]'; ((${#found[@]} == 0)) || all=$(docker inspect "${found[@]}" | jq 'map({order: .Config.Labels["slipway-order"], id: .Id, createdAt: .Created})')
  answer '{kind: "ListAnswer", machines: $all}' --argjson all "$all" ;;
*) echo "unknown request $(get .kind)" >&2; exit 1 ;;
esac
