import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { listen } from '../listen.ts';

/** A model class of Alibaba's SDK: the names of its fields on the wire, and their types. */
type Model = { readonly names: () => Record<string, string>; readonly types: () => Record<string, FieldType> };
type FieldType = string | Model | { readonly type: 'array'; readonly itemType: FieldType };
type Query = Readonly<Record<string, string>>;
type Resource = { readonly id: string; readonly query: Query; status: string; instance?: string };

export const REGION = 'eu-central-1';
const PACKAGES: Query = { '2014-05-26': '@alicloud/ecs20140526', '2016-04-28': '@alicloud/vpc20160428' };
const ZONES: Query = { 'vsw-a': `${REGION}a`, 'vsw-b': `${REGION}b` };
/** The status that a resource has after it was listed in a passing one. */
const NEXT: Query = { Pending: 'Running', Associating: 'InUse', Unassociating: 'Available', Stopping: 'gone', Releasing: 'gone' };

/** Checks one value against a model. `path` is like ["Tag", "1", "Key"]. @throws if the model has no such field or another type */
function checkField(type: FieldType | undefined, [name, ...rest]: readonly string[], value: string): void {
  if (typeof type === 'object' && 'itemType' in type && /^\d+$/.test(name ?? '')) return checkField(type.itemType, rest, value);
  if (type !== undefined && typeof type !== 'string' && 'names' in type) {
    const [field = ''] = Object.entries(type.names()).find(([, onWire]) => onWire === name) ?? [];
    return checkField(type.types()[field], rest, value);
  }
  const pattern = typeof type === 'string' ? { string: /^/, number: /^\d+$/, boolean: /^(true|false)$/ }[type] : undefined;
  if (name !== undefined || pattern?.test(value) !== true) throw new Error('InvalidParameter');
}

const flatten = (value: unknown, path: readonly string[] = []): readonly (readonly [readonly string[], string])[] =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).flatMap(([name, each]) => flatten(each, [...path, name]))
    : [[path, String(value)]];

const tagsOf = (query: Query): readonly (readonly [string, string])[] =>
  Object.entries(query).flatMap(([name, key]) => (/^Tag\.\d+\.Key$/.test(name) ? [[key, query[name.replace('Key', 'Value')] ?? '']] : []));

/**
 * Starts a mock of ECS and VPC on loopback. It checks each request, and each of its own answers, against the models of the SDK in `folder`.
 * Its lists have one instance on a page, and match on any tag, so that a caller cannot rely on more.
 */
export async function startAlibabaMock(folder: string) {
  const load: (name: string) => Record<string, Model | undefined> = createRequire(join(folder, 'package.json'));
  const resources: Resource[] = [];
  const rules = new Set<string>();
  /** Error codes by action. "hang up" closes the connection after the action has taken effect. */
  const faults = new Map<string, string>();
  const existing = (kind: string): readonly Resource[] => resources.filter(({ id, status }) => id.startsWith(kind) && status !== 'gone');
  const add = (kind: string, query: Query, status: string): string => {
    const known = resources.find((each) => query['ClientToken'] !== undefined && each.query['ClientToken'] === query['ClientToken']);
    if (known !== undefined) return known.id;
    return `${kind}${resources.push({ id: `${kind}${resources.length + 1}`, query, status })}`;
  };
  const find = (id: string | undefined, status: string, error: string): Resource => {
    const found = resources.find((each) => each.id === id && each.status === status);
    if (found === undefined) throw new Error(error);
    return found;
  };
  const list = (kind: string, query: Query, [key, value]: readonly [string, string]) =>
    existing(kind)
      .filter((each) => tagsOf(each.query).some((tag) => tagsOf(query).some((wanted) => wanted.join() === tag.join())))
      .map((each) => {
        const { id, status } = each;
        each.status = NEXT[status] ?? status;
        return { id, status, Tags: { Tag: tagsOf(each.query).map((tag) => ({ [key]: tag[0], [value]: tag[1] })) } };
      });

  const actions: Record<string, (query: Query) => object> = {
    DescribeVSwitchAttributes: ({ VSwitchId = '' }) => (VSwitchId in ZONES ? { VSwitchId, VpcId: 'vpc-1', ZoneId: ZONES[VSwitchId] } : {}),
    CreateSecurityGroup: (query) => ({ SecurityGroupId: add('sg-', query, 'Available') }),
    AuthorizeSecurityGroup(query) {
      find(query['SecurityGroupId'], 'Available', 'InvalidSecurityGroupId.NotFound');
      for (const n of [1, 2]) {
        rules.add(['IpProtocol', 'PortRange', 'SourceCidrIp'].map((name) => query[`Permissions.${n}.${name}`]).join(' '));
      }
      return {};
    },
    DescribeSecurityGroups: (query) => ({
      SecurityGroups: { SecurityGroup: list('sg-', query, ['TagKey', 'TagValue']).map(({ id, Tags }) => ({ SecurityGroupId: id, Tags })) },
    }),
    DeleteSecurityGroup({ SecurityGroupId }) {
      if (existing('i-').some(({ query }) => query['SecurityGroupId'] === SecurityGroupId)) throw new Error('DependencyViolation');
      find(SecurityGroupId, 'Available', 'InvalidSecurityGroupId.NotFound').status = 'gone';
      return {};
    },
    RunInstances(query) {
      find(query['SecurityGroupId'], 'Available', 'InvalidSecurityGroupId.NotFound');
      return { InstanceIdSets: { InstanceIdSet: [add('i-', query, 'Pending')] } };
    },
    DescribeInstances(query) {
      const all = list('i-', query, ['TagKey', 'TagValue']);
      const index = Number(query['NextToken'] ?? 0);
      const Instance = all.slice(index, index + 1).map(({ id, status, Tags }) => ({
        InstanceId: id,
        Status: status,
        Tags,
        CreationTime: '2026-01-02T03:04Z',
        VpcAttributes: { PrivateIpAddress: { IpAddress: [`10.0.0.${id.slice(2)}`] } },
      }));
      return { Instances: { Instance }, NextToken: index + 1 < all.length ? String(index + 1) : '' };
    },
    DeleteInstance({ InstanceId, Force }) {
      find(Force === 'true' ? InstanceId : undefined, 'Running', 'IncorrectInstanceStatus').status = 'Stopping';
      for (const address of existing('eip-')) if (address.instance === InstanceId) address.status = 'Unassociating';
      return {};
    },
    AllocateEipAddress: (query) => ({ AllocationId: add('eip-', query, 'Available') }),
    AssociateEipAddress({ AllocationId, InstanceId }) {
      const { id } = find(InstanceId, 'Running', 'IncorrectInstanceStatus');
      Object.assign(find(AllocationId, 'Available', 'IncorrectEipStatus'), { status: 'Associating', instance: id });
      return {};
    },
    DescribeEipAddresses(query) {
      const all = list('eip-', query, ['Key', 'Value']);
      const EipAddress = all.map(({ id, status, Tags }) => ({
        AllocationId: id,
        Status: status,
        Tags,
        IpAddress: `192.0.2.${id.slice(4)}`,
      }));
      return { EipAddresses: { EipAddress } };
    },
    ReleaseEipAddress({ AllocationId }) {
      find(AllocationId, 'Available', 'IncorrectEipStatus').status = 'Releasing';
      return {};
    },
  };

  const server = createServer(({ url = '', headers }, response) => {
    const action = String(headers['x-acs-action']);
    const query = Object.fromEntries(new URL(url, 'http://127.0.0.1').searchParams);
    const fault = faults.get(action);
    try {
      const sdk = load(PACKAGES[String(headers['x-acs-version'])] ?? '');
      for (const [name, value] of Object.entries(query)) checkField(sdk[`${action}Request`], name.split('.'), value);
      if (headers.authorization?.startsWith('ACS3-HMAC-SHA256 Credential=test,') !== true) throw new Error('InvalidAccessKeyId.NotFound');
      if (fault !== undefined && fault !== 'hang up') throw new Error(fault);
      const answer = actions[action]?.(query);
      for (const [path, value] of flatten(answer)) checkField(sdk[`${action}ResponseBody`], path, value);
      if (fault === undefined) response.end(JSON.stringify(answer));
      else response.destroy();
    } catch (error) {
      response.writeHead(400).end(JSON.stringify({ Code: error instanceof Error ? error.message : '', Message: 'sorry', RequestId: '1' }));
    }
  });
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${await listen(server)}`, existing, rules, faults };
}
