#!/bin/bash
# Makes machines on Amazon EC2. Needs bash 4.4, jq and the aws client (1.22 or later), which takes region and credentials from its usual places.
# Parameters: image (an AMI), instanceType, subnets (one for each zone), allowedCIDR (who may reach SSH and the API servers).
set -euo pipefail
shopt -s inherit_errexit
request=$(cat)
get() { jq -r "$1" <<<"$request"; }
need() { get ".parameters.$1 // (\"the parameter $1 is missing\n\" | halt_error(1))"; }
answer() { jq -n "{apiVersion: \"provisioner.slipway.dev/v1alpha1\"} + $1" "${@:2}"; }
ec2() { aws ec2 --output json "$@"; }
tags() { get "[{ResourceType: $1[], Tags: (.tags | to_entries | map({Key: .key, Value: .value}))}]"; }
filters=$(get '.tags | to_entries | map({Name: "tag:\(.key)", Values: [.value]})')
# EC2 lists a terminated instance for another hour.
instances() { ec2 describe-instances --filters "$filters" | jq '[.Reservations[].Instances[] | select(.State.Name != "terminated")]'; }
groups() { ec2 describe-security-groups --filters "$filters" | jq -r '.SecurityGroups[].GroupId'; }
subnets() { ec2 describe-subnets --subnet-ids "$1" | jq .Subnets; }

errors=$(mktemp)
trap 'rm "$errors"' EXIT
# Runs the client. If EC2 has no room, answers with a Refusal and ends the program.
make() {
  if made=$(ec2 "$@" 2>"$errors"); then return; fi
  case $(<"$errors") in
  *'(InvalidPermission.Duplicate)'*) return ;;
  *'(Insufficient'*) reason=NoCapacity ;;
  *'(RequestLimitExceeded)'*) cat "$errors" >&2; exit 1 ;;
  *'LimitExceeded)'*) reason=QuotaExceeded ;;
  *) cat "$errors" >&2; exit 1 ;;
  esac
  answer '{kind: "Refusal", $reason, message: ($message | ltrimstr("\n") | rtrimstr("\n"))}' --arg reason "$reason" --rawfile message "$errors"
  exit 0
}

case $(get .kind) in
PrepareRequest)
  wanted=$(need subnets); allowed=$(need allowedCIDR); group=$(groups)
  if [[ -z $group ]]; then
    vpc=$(subnets "$wanted" | jq -r '.[0].VpcId')
    make create-security-group --group-name "slipway-$(get '"\(.pool)-\(.cluster.uid)"')" --description "Cluster $(get .cluster.name)" \
      --vpc-id "$vpc" --tag-specifications "$(tags '["security-group"]')"
    group=$(jq -r .GroupId <<<"$made")
  fi
  make authorize-security-group-ingress --group-id "$group" --protocol all --source-group "$group"
  for port in 22 "$(get .cluster.apiServerPort)"; do
    make authorize-security-group-ingress --group-id "$group" --protocol tcp --port "$port" --cidr "$allowed"
  done
  answer '{kind: "PrepareAnswer", shared: {$group}}' --arg group "$group" ;;
CreateRequest)
  image=$(need image); type=$(need instanceType); wanted=$(need subnets); id=$(instances | jq -r '.[0].InstanceId // empty')
  if [[ -z $id ]]; then
    subnet=$(subnets "$wanted" | jq -r --arg zone "$(get '.failureDomain // .parameters.zone // ""')" \
      'map(select($zone == "" or .AvailabilityZone == $zone))[0].SubnetId // ("none of the subnets is in the zone \($zone)\n" | halt_error(1))')
    # The client token keeps a repeated request from making a second instance while EC2 does not list the first one yet. It is a
    # digest of the user data, whose keys are new when Slipway creates a deleted order again.
    make run-instances --client-token "$(get .userData | sha256sum | cut -c 1-64)" --image-id "$image" --instance-type "$type" --subnet-id "$subnet" \
      --security-group-ids "$(get .shared.group)" --tag-specifications "$(tags '["instance", "volume"]')" \
      --user-data file:///dev/stdin < <(jq -j .userData <<<"$request")
    id=$(jq -r '.Instances[0].InstanceId' <<<"$made")
  fi
  ec2 wait instance-running --instance-ids "$id"
  found=$(ec2 describe-instances --instance-ids "$id" | jq '.Reservations[0].Instances[0] | {id: .InstanceId, address: (.PublicIpAddress // .PrivateIpAddress),
    providerID: "aws:///\(.Placement.AvailabilityZone)/\(.InstanceId)"}')
  answer '{kind: "CreateAnswer"} + $found' --argjson found "$found" ;;
DeleteRequest)
  ids=$(instances | jq -c 'map(.InstanceId)')
  if [[ $ids != '[]' ]]; then
    ec2 terminate-instances --instance-ids "$ids" >/dev/null
    ec2 wait instance-terminated --instance-ids "$ids"
  fi
  answer '{kind: "DeleteAnswer"}' ;;
ListRequest)
  all=$(instances | jq 'map({order: (.Tags | from_entries)["slipway-order"], id: .InstanceId, createdAt: .LaunchTime})')
  answer '{kind: "ListAnswer", machines: $all}' --argjson all "$all" ;;
CleanUpRequest)
  found=$(groups)
  for group in $found; do ec2 delete-security-group --group-id "$group" >/dev/null; done
  answer '{kind: "CleanUpAnswer"}' ;;
*) echo "unknown request $(get .kind)" >&2; exit 1 ;;
esac
