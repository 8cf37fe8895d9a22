import { DEFAULT_HOST } from '../../../api/defaults.ts';
import { defined } from '../../../api/defined.ts';
import { showValue } from '../../../api/validation/hidden.ts';
import { arrangeGroups, everybody, findUnknownChildren } from './ansible-groups.ts';
import type { AnsibleStatement, AnsibleText, Variables } from './ansible-statement.ts';
import { expandPattern } from './host-pattern.ts';
import type { HostField, HostList, ListedHost, ListProblem, Written, WrittenHost } from './listed-host.ts';
import { readHost } from './read-host.ts';
import { listUnusedOptions, readJumpArguments } from './ssh-arguments.ts';

/** Maps Ansible variables to the host fields that they set. Later entries override earlier ones, as in Ansible's SSH plugin. */
const fields: Readonly<Record<string, HostField>> = {
  ansible_host: 'address',
  ansible_ssh_host: 'address',
  ansible_port: 'port',
  ansible_ssh_port: 'port',
  ansible_user: 'user',
  ansible_ssh_user: 'user',
  ansible_private_key_file: 'keyFile',
  ansible_ssh_private_key_file: 'keyFile',
  slipway_node_address: 'nodeAddress',
  slipway_pool: 'pool',
  slipway_failure_domain: 'failureDomain',
  slipway_host_key: 'hostKey',
  slipway_jump_host_key: 'jumpHostKey',
};

type Found = { readonly line: number; readonly groups: Set<string>; readonly own: Record<string, Written> };

/**
 * Returns the hosts of an Ansible inventory with the variables of their groups. Each group becomes a label, for example
 * "group.web=true".
 */
export function readAnsibleHosts({ statements, problems: before }: AnsibleText): HostList {
  const problems = [...before, ...findUnknownChildren(statements)];
  const groups = arrangeGroups(statements);
  const unused = new Set<string>();
  const hosts = [...findHosts(statements, problems)].map(([name, { line, groups: direct, own }]) => {
    const above = groups.filter(({ name: group, members }) => group === everybody || [...direct].some((each) => members.has(each)));
    const variables: Variables = Object.assign({}, ...above.map((group) => group.variables), own);
    const connection = variables['ansible_connection'];
    if (connection !== undefined && !/^(ssh|smart|paramiko(_ssh)?)$/.test(connection.text)) {
      problems.push({
        line: connection.line,
        message: `${name} is reached by ${showValue([], connection.text)}, not by SSH`,
        expected: 'leave it out: Slipway reaches hosts only by SSH',
      });
    }
    const labels = above.flatMap(({ name: group }) => (group === everybody || group === 'ungrouped' ? [] : [`group.${group}=true`]));
    // An inventory entry that is an IP address is not used as the host's name.
    const alias = /^[\d.]+$|:/.test(name) ? {} : { name: { text: name, line } };
    const jump = readJumpArguments(sshArguments.flatMap((argument) => variables[argument] ?? []));
    if ('message' in jump) problems.push(jump);
    const { host, problems: wrong } = readHost(
      {
        address: { text: name, line },
        ...defined({ nodeAddress: findIp(variables) }),
        ...toFields(variables),
        ...alias,
        ...('message' in jump ? {} : jump),
        labels: { text: labels.join(';'), line },
      },
      line,
    );
    problems.push(...findTemplates(variables), ...wrong);
    for (const setting of listUnused(variables)) unused.add(setting);
    return { ...host, line };
  });
  return problems.length > 0 ? { problems } : withoutJumpHosts(hosts, [...unused]);
}

/** Returns kubespray's `ip`, unless it is a template or an IPv6 address. Those are valid there, so they do not refuse the inventory. */
function findIp({ ip }: Variables): Written | undefined {
  return ip === undefined || /\{\{|:/.test(ip.text) ? undefined : ip;
}

/** Names the variables about reaching a host, and kubespray's about its addresses, that Slipway does not use. */
function listUnused(variables: Variables): readonly string[] {
  return Object.entries(variables).flatMap(([name, { text }]) => {
    if (sshArguments.includes(name)) return listUnusedOptions(text).map((option) => `${option} of ${name}`);
    // An access_ip that differs from ip is behind NAT, so etcd and the kubelet cannot listen on it.
    if (/^(access_)?ip$/.test(name) && text === findIp(variables)?.text) return [];
    if (/^(access_)?ip6?$/.test(name)) return [`${name} (does not set the Node's address)`];
    return /^(ansible|slipway)_\w+$/.test(name) && !(name in fields) && name !== 'ansible_connection' ? [name] : [];
  });
}

/** Returns the hosts that kubespray reaches all others through: the one called "bastion", and those in the group of that name. */
function findBastions(hosts: readonly ListedHost[]): readonly ListedHost[] {
  const bastions = new Set([
    ...hosts.filter(({ name }) => name === 'bastion'),
    ...hosts.filter(({ labels = {} }) => 'group.bastion' in labels),
  ]);
  return bastions.size < hosts.length ? [...bastions] : [];
}

function findHosts(statements: readonly AnsibleStatement[], problems: ListProblem[]): ReadonlyMap<string, Found> {
  const hosts = new Map<string, Found>();
  for (const statement of statements) {
    if (statement.kind !== 'host') continue;
    const { pattern, line, group, variables } = statement;
    const names = expandPattern(pattern);
    if ('problem' in names) {
      problems.push({
        line,
        message: `${showValue([], pattern)} ${names.problem}`,
        expected: 'write a range as Ansible does: node[01:10]',
      });
      continue;
    }
    for (const whole of names) {
      const [, bracketed, plain, port] = /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(whole) ?? [];
      const name = bracketed ?? plain ?? whole;
      const found = hosts.get(name) ?? { line, groups: new Set(), own: {} };
      found.groups.add(group);
      Object.assign(found.own, port === undefined ? {} : { ansible_port: { text: port, line } }, variables);
      hosts.set(name, found);
    }
  }
  return hosts;
}

function toFields(variables: Variables): WrittenHost {
  return Object.fromEntries(
    Object.entries(fields).flatMap(([name, field]) => (variables[name] === undefined ? [] : [[field, variables[name]]])),
  );
}

/** Ansible variables that contain options for the ssh command, in the order in which Ansible passes them. */
const sshArguments = ['ansible_ssh_args', 'ansible_ssh_common_args', 'ansible_ssh_extra_args'];

/**
 * Leaves out the hosts that are the jump host of others, so that they get no Machine. Their entries supply the jump host's address, user,
 * key file and host key, as far as the other hosts do not name them.
 */
function withoutJumpHosts(listed: readonly (ListedHost & { readonly line: number })[], unused: readonly string[]): HostList {
  const bastions = findBastions(listed);
  const [bastion] = bastions;
  const common: Pick<ListedHost, 'jumpHost'> | undefined = bastion && {
    jumpHost: { address: bastion.address, port: bastion.port ?? DEFAULT_HOST.port },
  };
  const hosts = listed.map((host) => (bastions.includes(host) ? host : { ...common, ...host }));
  const entryOf = ({ jumpHost: jump }: ListedHost) =>
    typeof jump === 'object'
      ? [...bastions, ...hosts].find(
          ({ name, address, port = jump.port }) => name === jump.address || (address === jump.address && port === jump.port),
        )
      : undefined;
  const entries = new Set([...bastions, ...hosts.flatMap((host) => entryOf(host) ?? [])]);
  const behind = hosts
    .filter((host) => !entries.has(host))
    .map((host) => {
      const entry = entryOf(host);
      if (entry === undefined || typeof host.jumpHost !== 'object') return host;
      const { port, user = entry.user } = host.jumpHost;
      const jumpHost = { address: entry.address, port: port === DEFAULT_HOST.port ? (entry.port ?? port) : port, ...defined({ user }) };
      return { ...defined({ jumpKeyFile: entry.keyFile, jumpHostKey: entry.hostKey }), ...host, jumpHost };
    });
  const ofEntries = [...entries].flatMap((entry) => {
    const name = entry.name ?? entry.address;
    const isChained = typeof entry.jumpHost === 'object' && entryOf(entry) !== entry;
    return [`${name} (a jump host)`, ...(isChained ? [`the jump host before ${name}`] : [])];
  });
  return { hosts: behind, unused: [...ofEntries, ...unused] };
}

function* findTemplates(variables: Variables): Iterable<ListProblem> {
  for (const name of Object.keys(fields)) {
    const value = variables[name];
    if (value === undefined || !value.text.includes('{{')) continue;
    yield { line: value.line, message: `${name} is a template, which only Ansible can expand`, expected: 'write the value itself' };
  }
}
