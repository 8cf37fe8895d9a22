import { describe, expect, test } from 'vitest';
import { parseHostList } from '../../../../domain/hosts/import/parse-host-list.ts';

const blob = 'AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g';
const fingerprint = `SHA256:${'A'.repeat(43)}`;

/** Parses a host list, and returns its hosts without their line numbers. */
function hostsOf(text: string): readonly object[] {
  const list = parseHostList(text);
  if ('problems' in list) throw new Error(JSON.stringify(list.problems));
  return list.hosts.map(({ line: _line, ...host }) => host);
}

function problemsOf(text: string): readonly string[] {
  const list = parseHostList(text);
  return 'problems' in list ? list.problems.map(({ line, message }) => `${line}: ${message}`) : [];
}

describe('a host list in CSV', () => {
  const web = {
    address: '192.0.2.10',
    port: 2222,
    user: 'admin',
    name: 'web-1',
    pool: 'racks',
    failureDomain: 'a',
    labels: { disk: 'ssd', rack: '7' },
    keyFile: '~/.ssh/id_ed25519',
    hostKey: fingerprint,
  };
  const header = 'address,port,user,name,pool,failure domain,labels,key file,fingerprint';
  const row = `192.0.2.10,2222,admin,web-1,racks,a,disk=ssd;rack=7,~/.ssh/id_ed25519,${fingerprint}`;

  test.each([
    ['all columns', `${header}\n${row}\n`],
    [
      'columns in any order and case, and their synonyms',
      `Host Key;LABELS;IP-Address;ssh_port;User;NAME;Pool;failureDomain;Key_File\n${fingerprint};"disk=ssd;rack=7";192.0.2.10;2222;admin;web-1;racks;a;~/.ssh/id_ed25519\n`,
    ],
    ['tabs', `${header}\n${row}`.replaceAll(',', '\t')],
    ['a byte order mark and the line ends of Windows', `\uFEFF${header}\r\n${row}\r\n`],
    ['the line ends of old Macs', `${header}\r${row}\r`],
    ['a title, empty rows, comments', `Our machines,,,,,,,,\n,,,,,,,,\n${header}\n# the first rack\n\n${row}\n,,,,,,,,\n`],
    [
      'quotes, blanks, numbers with a decimal part',
      `${header}\n "192.0.2.10" , 2222.0 ,"admin",Web_1,racks,a,"rack=7, disk=ssd",~/.ssh/id_ed25519,${fingerprint}=\n`,
    ],
  ])('reads a CSV host list with %s', (_, text) => {
    expect(hostsOf(text)).toEqual([web]);
  });

  test('reads a CSV host list that has only addresses', () => {
    expect(hostsOf('address\nNode1.example.com\n2001:DB8::1\n[2001:db8::2]\n')).toEqual([
      { address: 'node1.example.com' },
      { address: '2001:db8::1' },
      { address: '2001:db8::2' },
    ]);
  });

  test('reads a CSV host list with unknown columns, and returns their names', () => {
    expect(parseHostList('serial,address,remarks\n4711,192.0.2.1,noisy\n')).toEqual({
      hosts: [{ address: '192.0.2.1', line: 2 }],
      unused: ['serial', 'remarks'],
    });
  });

  test.each<readonly [string, string, readonly string[]]>([
    [
      'every line that is wrong',
      'address,port\n192.0.2.300,22\n192.0.2.1,0\n192.0.2.2,22\n,22\n',
      ['2: address "192.0.2.300" is neither an IP address nor a host name', '3: port "0" is not a port', '5: a host without an address'],
    ],
    ['a mistyped column', 'address,prot\n192.0.2.1,22\n', ['1: the column "prot" is not known']],
    ['two columns with the same meaning', 'address,ip\n192.0.2.1,192.0.2.2\n', ['1: the column "ip" duplicates another column']],
    [
      'a duplicate host',
      'address,name\n192.0.2.1,a\n192.0.2.1,b\n192.0.2.3,a\n',
      ['3: 192.0.2.1 port 22 is already listed in line 2', '4: the name a is already listed in line 2'],
    ],
    ['an address with extra parts', 'address\nadmin@192.0.2.1:22\n', ['2: address "admin@192.0.2.1:22" must not have the user in it']],
    [
      'invalid labels',
      'address,labels\n192.0.2.1,rack\n192.0.2.2,"a=b,a=c"\n',
      ['2: labels "rack" has "rack", which is not a label', '3: labels "a=b,a=c" has a twice'],
    ],
    [
      'an SSH host key of an unsupported type',
      `address,host key\n192.0.2.1,3072 ${fingerprint} root@a (RSA)\n192.0.2.2,MD5:00:11\n`,
      [
        '2: host key "3072 SHA256:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA root@a (RSA)" is of type RSA: Slipway supports only Ed25519 host keys',
        '3: host key "MD5:00:11" is neither a fingerprint nor a public host key',
      ],
    ],
    ['an unclosed quote, where it begins', 'address,name\n192.0.2.1,"a\n192.0.2.2,b\n', ['2: a quote opens here and is never closed']],
    ['more values than columns', 'address,labels\n192.0.2.1,a=b,c=d\n', ['2: there are more values than columns']],
    [
      'a lookalike character',
      'address,user\n192.0.2.1,ad\u2011min\n',
      ['2: user "ad‑min" is not the name of a user, and holds a no-break hyphen (U+2011)'],
    ],
  ])('refuses a CSV host list, and reports %s', (_, text, problems) => {
    expect(problemsOf(text)).toEqual(problems);
  });

  test('refuses a private key in a CSV host list without printing it', () => {
    const [problem = ''] = problemsOf('address,key file\n192.0.2.1,"-----BEGIN OPENSSH PRIVATE KEY-----\ncanary4711\n"\n');
    expect(problem).toBe('2: key file (hidden) is a private key, not a path');
  });
});

test.each([
  ['what ssh-keygen -l prints', `256 ${fingerprint} root@web (ED25519)`, fingerprint],
  ['a public key', `ssh-ed25519 ${blob} root@web`, `ssh-ed25519 ${blob}`],
  ['a line of known_hosts', `192.0.2.1 ssh-ed25519 ${blob}`, `ssh-ed25519 ${blob}`],
])('the SSH host key in a CSV host list may be %s', (_, text, hostKey) => {
  expect(hostsOf(`address,host key\n192.0.2.1,${text}\n`)).toEqual([{ address: '192.0.2.1', hostKey }]);
});

test('a CSV host list may name a jump host', () => {
  expect(hostsOf(`address,jump host,jump key file,jump fingerprint\n10.0.0.1,gate:2222,key,${fingerprint}\n`)).toEqual([
    { address: '10.0.0.1', jumpHost: { address: 'gate', port: 2222 }, jumpKeyFile: 'key', jumpHostKey: fingerprint },
  ]);
});

const behind = (sshArguments: string): string => `[web]\n10.0.0.1\n[web:vars]\nansible_ssh_common_args='${sshArguments}'\n`;

describe('an Ansible inventory', () => {
  test('reads an Ansible INI inventory with ranges, ports and comments', () => {
    expect(
      hostsOf(
        '# our machines\nbastion.example.com ansible_user=jump   # ungrouped\n\n[web]\nnode[08:10].example.com:2222 Ansible_User="deploy"\n',
      ),
    ).toEqual([
      { address: 'bastion.example.com', name: 'bastion.example.com', user: 'jump' },
      ...['08', '09', '10'].map((number) => ({
        address: `node${number}.example.com`,
        name: `node${number}.example.com`,
        port: 2222,
        user: 'deploy',
        labels: { 'group.web': 'true' },
      })),
    ]);
  });

  const grouped = {
    ini: `[all:vars]
ansible_user = root
slipway_pool=everything

[db]
db_1 ansible_host=192.0.2.21
192.0.2.22 ansible_port=2022

[web]
web1 ansible_host=192.0.2.11 ansible_user=ubuntu

[web:vars]
ansible_user=nobody
ansible_ssh_private_key_file='~/keys/my key'

[prod:children]
web
db

[prod:vars]
ansible_user=admin
slipway_failure_domain=north
`,
    yaml: `all:
  vars: { ansible_user: root, slipway_pool: everything }
  children:
    prod:
      vars:
        ansible_user: admin
        slipway_failure_domain: north
        ansible_become_password: !vault |
          $ANSIBLE_VAULT;1.1;AES256
          6162
      children:
        db:
          hosts:
            db_1: { ansible_host: 192.0.2.21 }
            192.0.2.22:
              ansible_port: 2022
        web:
          hosts:
            web1:
              ansible_host: 192.0.2.11
              ansible_user: ubuntu
          vars:
            ansible_user: nobody
            ansible_ssh_private_key_file: ~/keys/my key
`,
  };

  test.each(Object.entries(grouped))(
    'reads an Ansible inventory as %s: inner variables override outer ones, and groups become labels',
    (_, text) => {
      const common = { pool: 'everything', failureDomain: 'north' };
      expect(hostsOf(text)).toEqual([
        { ...common, address: '192.0.2.21', name: 'db-1', user: 'admin', labels: { 'group.db': 'true', 'group.prod': 'true' } },
        { ...common, address: '192.0.2.22', port: 2022, user: 'admin', labels: { 'group.db': 'true', 'group.prod': 'true' } },
        {
          ...common,
          address: '192.0.2.11',
          name: 'web1',
          user: 'ubuntu',
          keyFile: '~/keys/my key',
          labels: { 'group.prod': 'true', 'group.web': 'true' },
        },
      ]);
    },
  );

  test('reads an Ansible JSON inventory with a host in two groups', () => {
    expect(hostsOf('{"a":{"hosts":{"192.0.2.1":null}},"b":{"hosts":{"192.0.2.1":{"ansible_user":"x"}}}}')).toEqual([
      { address: '192.0.2.1', user: 'x', labels: { 'group.a': 'true', 'group.b': 'true' } },
    ]);
  });

  const listed = [
    { address: '192.0.2.11', name: 'node1', user: 'ann', labels: { 'group.kube-node': 'true' } },
    { address: 'node2', name: 'node2', labels: { 'group.kube-node': 'true' } },
  ];
  const meta = { hostvars: { node1: { ansible_host: { __ansible_unsafe: '192.0.2.11' }, ansible_user: 'ann' } } };
  test.each([
    [
      'what ansible-inventory --list prints',
      { _meta: meta, all: { children: ['ungrouped', 'kube-node'] }, 'kube-node': { hosts: ['node1', 'node2'] } },
    ],
    ['what older inventory scripts print', { _meta: meta, 'kube-node': ['node1', 'node2'] }],
  ])('reads an Ansible JSON inventory whose groups list their hosts, such as %s', (_, inventory) => {
    expect(hostsOf(JSON.stringify(inventory, undefined, 2))).toEqual(listed);
  });

  const gate = { address: '192.0.2.10', port: 22, user: 'ann' };

  test.for<readonly [string, object, string?]>([
    ['-o ProxyJump=ann@192.0.2.10', gate],
    ['-C -J ann@192.0.2.10:2222', { ...gate, port: 2222 }],
    ['-CJann@192.0.2.10', gate],
    ['-o "proxyjump ssh://ann@[2001:db8::1]:22" -J other', { ...gate, address: '2001:db8::1' }],
    ['-oProxyJump=Gate.example.com', { address: 'gate.example.com', port: 22 }],
    ['-o StrictHostKeyChecking=no -o ProxyCommand="ssh -W %h:%p -q ann@192.0.2.10"', gate],
    ['-o ProxyCommand="ssh ann@192.0.2.10 -p 2222 -qW [%h]:%p -i ~/.ssh/gate"', { ...gate, port: 2222 }, '~/.ssh/gate'],
    ['-o ProxyCommand="/usr/bin/ssh -o Port=2222 -o IdentityFile=gate -l ann -W%h:%p 192.0.2.10"', { ...gate, port: 2222 }, 'gate'],
    ['-o ProxyCommand="ssh ann@192.0.2.10 nc %h %p"', gate],
  ])('reads the jump host of %s', ([sshArguments, jumpHost, jumpKeyFile]) => {
    expect(hostsOf(behind(sshArguments))).toEqual([{ address: '10.0.0.1', labels: { 'group.web': 'true' }, jumpHost, jumpKeyFile }]);
  });

  test.each([
    ['-J ann@192.0.2.10,192.0.2.11', 'is a chain'],
    ['-J ann@192.0.2.10:ssh', 'is not [USER@]HOST[:PORT]'],
    ['-o ProxyJump={{ gate }}', 'is a template'],
    ['-o ProxyCommand="ssh -W %h:%p {{ gate }}"', 'is a template'],
    ['-o ProxyCommand="nc -X 5 -x 192.0.2.10:1080 %h %p"', 'runs no other command'],
    ['-o ProxyCommand="ssh -J 192.0.2.11 -W %h:%p 192.0.2.10"', 'runs no other command'],
    ['-o ProxyCommand="ssh -W 10.0.0.2:22 192.0.2.10"', 'runs no other command'],
  ])('refuses %s', (sshArguments, message) => {
    expect(problemsOf(behind(sshArguments))).toEqual([expect.stringContaining(message)]);
  });

  test.each(['gate', '192.0.2.10'])('the entry of the jump host %s gets no Machine, and supplies its login', (name) => {
    const entry = `gate ansible_host=192.0.2.10 ansible_user=ann ansible_private_key_file=gate slipway_host_key=${fingerprint}`;
    expect(parseHostList(`${entry}\n10.0.0.1\n[all:vars]\nansible_ssh_extra_args=-J ${name}\n`)).toEqual({
      hosts: [{ address: '10.0.0.1', line: 2, jumpHost: gate, jumpKeyFile: 'gate', jumpHostKey: fingerprint }],
      unused: ['gate (a jump host)'],
    });
  });

  test('an Ansible inventory may have ssh arguments that use no jump host', () => {
    const text = "10.0.0.1 ansible_ssh_common_args='-o ProxyJump=none -o StrictHostKeyChecking=no -o ControlPath=/tmp/a-Jb'\n";
    expect(hostsOf(text)).toEqual([{ address: '10.0.0.1', jumpHost: 'none' }]);
  });

  test('Ansible groups that contain each other are read without an endless loop', () => {
    expect(hostsOf('[a]\n192.0.2.1\n[a:children]\nb\n[b:children]\na\n')).toEqual([
      { address: '192.0.2.1', labels: { 'group.a': 'true', 'group.b': 'true' } },
    ]);
  });

  test.each<readonly [string, string, readonly string[]]>([
    ['a wrong group variable once, at its line', '[web]\n192.0.2.[1:9]\n[web:vars]\nansible_port=ssh\n', ['4: port "ssh" is not a port']],
    ['a range that goes backwards', 'node[9:1]\n', ['1: "node[9:1]" has the range [9:1], which is not in ascending order']],
    ['a range without an end', 'node[1:99999999]\n', ['1: "node[1:99999999]" stands for more than 10000 hosts']],
    ['stray words after a host', 'web1 ansible_port = 22\n', ['1: "ansible_port" follows a host, but is not a variable']],
    ['an invalid section heading', '[web:hots]\nweb1\n', ['1: "[web:hots]" is not a valid section heading']],
    ['an unknown group', '[web:children]\nwbe\n[web]\nweb1\n', ['2: there is no group wbe']],
    ['a connection type other than SSH', 'localhost ansible_connection=local\n', ['1: localhost is reached by "local", not by SSH']],
    [
      'a Jinja template as a value',
      'web1 ansible_host="{{ ip }}"\n',
      ['1: ansible_host is a template, which only Ansible can expand', '1: address "{{ ip }}" is neither an IP address nor a host name'],
    ],
    ['invalid YAML', 'all:\n  hosts:\n    web1: {\n', ['4: invalid YAML: the indentation is wrong']],
    ['an unknown key of a group', 'all:\n  host:\n    web1:\n', ['2: "host" is not a valid key of a group']],
    [
      'a no-break space in YAML',
      'all:\n  vars:\n    ansible_user:\u00A0admin\n  hosts:\n    web1:\n',
      ['3: this character is a no-break space (U+00A0)'],
    ],
    ['a list of maps', 'all:\n  hosts:\n    - web1: {}\n', ['2: hosts of the group all is a list']],
    ['a list of variables', 'all:\n  vars:\n    - ansible_user\n', ['2: vars of the group all is a list']],
    ['encryption with Ansible Vault', '$ANSIBLE_VAULT;1.1;AES256\n62313365\n', ['1: the file is encrypted with Ansible Vault']],
    [
      'encryption with SOPS',
      'all:\n  hosts:\n    web1: {ansible_host: "ENC[AES256_GCM,data:8QmB,type:str]"}\nsops: {version: 3.9.0}\n',
      ['3: the file is encrypted with SOPS'],
    ],
    ['a Markdown code fence that was copied into the file', '```ini\nweb1\n```\n', ['1: this line is a Markdown fence']],
    ['a file without hosts', '\n# nobody\n', ['1: the file names no host']],
    ['too many hosts', 'node[0001:1001]\n', ['1: there are 1001 hosts']],
  ])('refuses an invalid Ansible inventory, and reports %s', (_, text, problems) => {
    expect(problemsOf(text)).toEqual(problems);
  });
});

test("ansible_ssh_host, _port and _user override the general variables, as in Ansible's SSH plugin", () => {
  const variables =
    'ansible_ssh_host=192.0.2.2 ansible_host=192.0.2.1 ansible_ssh_port=2 ansible_port=1 ansible_ssh_user=bob ansible_user=ann';
  expect(hostsOf(`[web]\none ${variables}\n`)).toMatchObject([{ address: '192.0.2.2', port: 2, user: 'bob' }]);
});

test.each([
  ['a CSV file', 'address,name,pool\n192.0.2.1,Web_01,Rack_A\n'],
  ['an inventory', '[web]\nWeb_01 ansible_host=192.0.2.1 slipway_pool=Rack_A\n'],
])('host and pool names in capitals become lower case in %s', (_, text) => {
  expect(hostsOf(text)).toMatchObject([{ name: 'web-01', pool: 'rack-a' }]);
});

describe("another tool's file", () => {
  test.for<readonly [string, string]>([
    [
      'a manifest of kind Cluster (k0sctl.k0sproject.io/v1beta1)',
      'apiVersion: k0sctl.k0sproject.io/v1beta1\nkind: Cluster\nspec:\n  hosts:\n    - ssh: {address: 192.0.2.7}\n',
    ],
    ['a manifest of kind List (v1)', '{"apiVersion": "v1", "kind": "List", "items": [{"kind": "Node"}]}'],
    [
      "YAML or JSON without Ansible's groups of hosts",
      'nodes:\n  - address: 192.0.2.7\n    role: [etcd]\nservices:\n  etcd: {snapshot: true}\n',
    ],
    ['an Ansible playbook', '---\n- hosts: web\n  tasks: []\n'],
    ['a list in YAML or JSON', '[\n  {"ip": "192.0.2.7"}\n]\n'],
    [
      "the configuration of Ansible's inventory plugin aws_ec2, not what ansible-inventory --list prints",
      'plugin: aws_ec2\nregions: [eu-west-1]\n',
    ],
    ['the output of Terraform', '{"ips": {"sensitive": false, "type": "string", "value": "192.0.2.7"}}'],
    ['a Terraform state', '{"version": 4, "terraform_version": "1.9.0", "resources": []}'],
    ['a Terraform configuration', 'resource "hcloud_server" "web" {\n  name = "web"\n}\n'],
    ['an SSH client configuration', 'Host web\n  HostName 192.0.2.7\n  User ann\n'],
    ['a known_hosts file', `192.0.2.7 ssh-ed25519 ${blob}\n`],
    ['a hosts file like /etc/hosts', '127.0.0.1 localhost\n192.0.2.7 web\n'],
    ['in no format that Slipway reads', 'NAME   STATUS\nweb-1  Ready\n'],
    ['in no format that Slipway reads', 'server,login\n192.0.2.7,ann\n'],
  ])('gets one error that says it is %s', ([format, text]) => {
    const expected = 'give a CSV file with a column "address", an Ansible inventory, or an SSHHostPool';
    expect(parseHostList(text)).toEqual({ problems: [{ line: 1, message: `the file is ${format}`, expected }] });
  });

  test('an Ansible inventory whose only group has a mistyped key is not taken for one', () => {
    expect(problemsOf('web:\n  host:\n    a.example.com:\n')).toEqual(['2: "host" is not a valid key of a group']);
  });
});

test.for([
  'web1 ansible_password=my canary',
  'web1 ansible_become_pass:canary',
  '[web]\nansible_password=canary',
  '[web]\nansible_password: canary',
  'web1 ansible_host=ann:canary@192.0.2.1',
  'all:\n  vars:\n    ansible_password: |canary\n',
])('the problems of the inventory %j do not show its password', (text) => {
  expect(problemsOf(text)).not.toEqual([]);
  expect(problemsOf(text).join()).not.toContain('canary');
});

describe("kubespray's inventory", () => {
  test.for(['bastion', '[bastion]\nbastion', '[bastion]\ngate'])('%j is the jump host of the hosts that name none', (bastion) => {
    const nodes = '[kube_node]\nnode1\nnode2 ansible_ssh_common_args="-J none"';
    expect(hostsOf(`${bastion} ansible_host=192.0.2.1 ansible_port=2222 ansible_user=ann\n${nodes}`)).toMatchObject([
      { name: 'node1', jumpHost: { address: '192.0.2.1', port: 2222, user: 'ann' } },
      { name: 'node2', jumpHost: 'none' },
    ]);
  });

  test.for<readonly [string, string | undefined, readonly string[]]>([
    ['a ip=10.0.0.5 access_ip=10.0.0.5', '10.0.0.5', []],
    ['all:\n  hosts:\n    a: {ip: 10.0.0.5}', '10.0.0.5', []],
    ['a ip=10.0.0.5 slipway_node_address=10.1.0.0/24', '10.1.0.0/24', []],
    ['a ip="{{ private }}"', undefined, ["ip (does not set the Node's address)"]],
    ['ip,node address\na,10.0.0.5', '10.0.0.5', []],
  ])('%j has the node address %s', ([text, nodeAddress, unused]) => {
    expect(parseHostList(text)).toMatchObject({ hosts: [{ address: 'a', ...(nodeAddress && { nodeAddress }) }], unused });
  });

  test('a mistyped ip refuses the inventory', () => {
    expect(problemsOf('a ip=10.0.0.256')).toEqual([expect.stringContaining('is not an IPv4 address')]);
  });

  test('each ignored address and SSH setting is named once, without its value', () => {
    const settings = `ip=192.0.2.9 access_ip=192.0.2.8 etcd_member_name=a ansible_password=canary ansible_ssh_common_args='-AF own -o User=bob -J gate'`;
    expect(parseHostList(`node[1:2] ansible_user=ann ${settings}`)).toMatchObject({
      unused: [
        "access_ip (does not set the Node's address)",
        'ansible_password',
        ...['-A', '-F', '-o User'].map((option) => `${option} of ansible_ssh_common_args`),
      ],
    });
  });
});
