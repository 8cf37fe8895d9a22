#!/usr/bin/env node
// Makes machines on Alibaba Cloud ECS. Copy this file into a folder, and run there: npm install @alicloud/ecs20140526@7 @alicloud/vpc20160428@7
// Variables: ALIBABA_CLOUD_REGION_ID, ALIBABA_CLOUD_ACCESS_KEY_ID, ALIBABA_CLOUD_ACCESS_KEY_SECRET; optionally ALIBABA_CLOUD_SECURITY_TOKEN,
//   and ECS_ENDPOINT_URL and VPC_ENDPOINT_URL in place of the region's public endpoints.
// Parameters: image (an ID), instanceType, vSwitches (IDs in one VPC, one for each zone), allowedCIDR (who may reach SSH and the API servers);
//   optionally zone, disk ({sizeGiB: 40, category: cloud_essd}), and elasticIP ({bandwidthMbps: 10}) for a public address on each machine.
const { createHash } = require('node:crypto');
const { text } = require('node:stream/consumers');
const { setTimeout: delay } = require('node:timers/promises');

const regionId = process.env.ALIBABA_CLOUD_REGION_ID;

/** Returns a function that calls an action of one of the SDK's packages, and returns the answer's body. */
function connect(sdk, endpointURL) {
  const { protocol, host } = endpointURL ? new URL(endpointURL) : {};
  const client = new sdk.default({
    regionId,
    accessKeyId: process.env.ALIBABA_CLOUD_ACCESS_KEY_ID,
    accessKeySecret: process.env.ALIBABA_CLOUD_ACCESS_KEY_SECRET,
    securityToken: process.env.ALIBABA_CLOUD_SECURITY_TOKEN,
    endpoint: host,
    protocol: protocol?.slice(0, -1),
    connectTimeout: 60_000,
    readTimeout: 60_000,
  });
  return async (action, fields) => {
    const method = action[0].toLowerCase() + action.slice(1);
    try {
      return (await client[method](new sdk[`${action}Request`]({ regionId, ...fields }))).body;
    } catch (error) {
      // The user data is part of the URL, which the SDK's errors quote, for example after a timeout.
      throw Object.assign(new Error(`${action}: ${error.message.replace(/(UserData=)[^&\s]*/g, '$1…')}`), { code: error.code });
    }
  };
}

/** Polls until `look` returns a value. Slipway ends the program at the pool's timeout. */
async function until(look) {
  for (;;) {
    const found = await look();
    if (found) return found;
    await delay(2000);
  }
}

function need(values, ...names) {
  const missing = names.filter((name) => !values[name]);
  if (missing.length > 0) throw new Error(`${missing.join(', ')} must be set. Nothing was changed.`);
}

const tagsOf = (resource) =>
  Object.fromEntries((resource.tags?.tag ?? []).map((each) => [each.tagKey ?? each.key, each.tagValue ?? each.value]));

async function serve({ kind, pool, parameters, tags, cluster, shared, order, failureDomain, userData }) {
  need(process.env, 'ALIBABA_CLOUD_REGION_ID', 'ALIBABA_CLOUD_ACCESS_KEY_ID', 'ALIBABA_CLOUD_ACCESS_KEY_SECRET');
  const ecs = connect(require('@alicloud/ecs20140526'), process.env.ECS_ENDPOINT_URL);
  const vpc = connect(require('@alicloud/vpc20160428'), process.env.VPC_ENDPOINT_URL);
  const tag = Object.entries(tags).map(([key, value]) => ({ key, value }));
  // Checks the tags again, so that nothing foreign is deleted if a filter matches on any tag instead of all.
  const own = (resources) => resources.filter((resource) => tag.every(({ key, value }) => tagsOf(resource)[key] === value));
  const listAll = async (action, pick) => {
    const all = [];
    let nextToken;
    do {
      const page = await ecs(action, { tag, maxResults: 100, nextToken });
      all.push(...pick(page));
      nextToken = page.nextToken;
    } while (nextToken);
    return own(all);
  };
  const instances = () => listAll('DescribeInstances', (page) => page.instances.instance);
  const groups = () => listAll('DescribeSecurityGroups', (page) => page.securityGroups.securityGroup);
  const addresses = async () => own((await vpc('DescribeEipAddresses', { tag, pageSize: 100 })).eipAddresses.eipAddress);
  // A client token keeps a repeated request from making a second resource while the first is not listed yet. The user data has new keys
  // when Slipway creates a deleted order again.
  const token = (what) => createHash('sha256').update(`${what} ${userData}`).digest('hex');
  const findVSwitch = async (zone) => {
    for (const vSwitchId of parameters.vSwitches) {
      const found = await vpc('DescribeVSwitchAttributes', { vSwitchId });
      if (!found.vpcId) throw new Error(`the region ${regionId} has no vSwitch ${vSwitchId}. Nothing was changed.`);
      if (zone === undefined || found.zoneId === zone) return found;
    }
    throw new Error(`none of the vSwitches is in the zone ${zone}. Nothing was changed.`);
  };

  switch (kind) {
    case 'PrepareRequest': {
      need(parameters, 'vSwitches', 'allowedCIDR');
      // The members of a "normal" group reach each other on all ports.
      const group = { tag, securityGroupName: `slipway-${pool}-${cluster.uid}`, securityGroupType: 'normal' };
      const { securityGroupId } =
        (await groups())[0] ?? (await ecs('CreateSecurityGroup', { ...group, vpcId: (await findVSwitch()).vpcId }));
      const rule = (port) => ({ ipProtocol: 'TCP', portRange: `${port}/${port}`, sourceCidrIp: parameters.allowedCIDR });
      await ecs('AuthorizeSecurityGroup', { securityGroupId, permissions: [22, cluster.apiServerPort].map(rule) });
      return { kind: 'PrepareAnswer', shared: { securityGroupId } };
    }
    case 'CreateRequest': {
      need(parameters, 'image', 'instanceType', 'vSwitches');
      const { image, instanceType, disk = {}, elasticIP } = parameters;
      if ((await instances()).length === 0) {
        const { vSwitchId, zoneId } = await findVSwitch(failureDomain);
        await ecs('RunInstances', {
          clientToken: token('instance'),
          tag,
          instanceName: order,
          hostName: order,
          imageId: image,
          instanceType,
          instanceChargeType: 'PostPaid',
          systemDisk: { size: String(disk.sizeGiB ?? 40), category: disk.category ?? 'cloud_essd' },
          zoneId,
          vSwitchId,
          securityGroupId: shared.securityGroupId,
          userData: Buffer.from(userData).toString('base64'),
        });
      }
      const { instanceId, vpcAttributes } = await until(async () => (await instances()).find(({ status }) => status === 'Running'));
      const made = { kind: 'CreateAnswer', id: instanceId, providerID: `alicloud://${regionId}.${instanceId}` };
      if (!elasticIP) return { ...made, address: vpcAttributes.privateIpAddress.ipAddress[0] };
      if ((await addresses()).length === 0) {
        const bandwidth = String(elasticIP.bandwidthMbps ?? 10);
        await vpc('AllocateEipAddress', { clientToken: token('address'), tag, bandwidth, internetChargeType: 'PayByTraffic' });
      }
      const address = await until(async () => {
        const [{ status, allocationId, ipAddress } = {}] = await addresses();
        if (status === 'Available') await vpc('AssociateEipAddress', { clientToken: token('association'), allocationId, instanceId });
        return status === 'InUse' && ipAddress;
      });
      return { ...made, address };
    }
    case 'DeleteRequest':
      await until(async () => {
        const left = await instances();
        for (const { instanceId } of left) {
          // ECS refuses while an instance is still being made or is already being deleted.
          await ecs('DeleteInstance', { instanceId, force: true }).catch((error) => {
            if (!/^(IncorrectInstanceStatus|InvalidInstanceId\.NotFound)/.test(error.code)) throw error;
          });
        }
        return left.length === 0;
      });
      // An elastic IP outlives its instance, and can be released once it is unbound.
      await until(async () => {
        const left = await addresses();
        for (const { status, allocationId } of left) if (status === 'Available') await vpc('ReleaseEipAddress', { allocationId });
        return left.length === 0;
      });
      return { kind: 'DeleteAnswer' };
    case 'ListRequest': {
      // ECS leaves out the seconds of a time, and RFC 3339 needs them.
      const describe = (each) => ({ order: tagsOf(each)['slipway-order'], id: each.instanceId, createdAt: new Date(each.creationTime) });
      return { kind: 'ListAnswer', machines: (await instances()).map(describe) };
    }
    case 'CleanUpRequest':
      for (const { securityGroupId } of await groups()) await ecs('DeleteSecurityGroup', { securityGroupId });
      return { kind: 'CleanUpAnswer' };
    default:
      throw new Error(`unknown request ${kind}`);
  }
}

function refusalReason({ code }) {
  if (/NoStock|Zone\.NotOnSale|IpNotEnough/.test(code)) return 'NoCapacity';
  return /QuotaExceed/.test(code) ? 'QuotaExceeded' : undefined;
}

async function main() {
  const request = JSON.parse(await text(process.stdin));
  const answer = await serve(request).catch((error) => {
    const reason = ['PrepareRequest', 'CreateRequest'].includes(request.kind) && refusalReason(error);
    if (!reason) throw error;
    return { kind: 'Refusal', reason, message: error.message };
  });
  console.log(JSON.stringify({ apiVersion: 'provisioner.slipway.dev/v1alpha1', ...answer }));
}

main().catch((error) => {
  console.error(error.message);
  process.exitCode = 1;
});
