import { execFile } from 'node:child_process';
import { hash, X509Certificate } from 'node:crypto';
import { createServer } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { noGuests, Rejected, serve, type Asked, type CloudConsole, type Guests } from './stand-in.ts';

export const token = 'slipway@pve!prod=canary-0000-0000';

type Fields = Record<string, string>;
/** `ha` is the state in which HA keeps the machine. `address` is set from its first start on. */
type Machine = { node: string; readonly vmid: number; config: Fields; lock?: string; address?: string; isOff?: boolean; ha?: string };
type Task = { readonly upid: string; readonly node: string; readonly type: string; readonly id: string; exitstatus?: string };

const reject = (reason: string, status = 500) => new Rejected({ status, reason, value: { data: null } });
const nameOf = (value: string | File): string => (typeof value === 'string' ? value : value.name);
const GIB = 2 ** 30;

/** Returns the fields of a request's query or form. */
export async function readFields({ url, body, headers }: Asked): Promise<FormData | URLSearchParams> {
  return body.length === 0
    ? url.searchParams
    : new Response(body, { headers: { 'content-type': headers['content-type'] ?? '' } }).formData();
}

/** Starts a stand-in of Proxmox VE's API, with three nodes of 16 GiB and a self-signed certificate. */
export async function startProxmox({ guests = noGuests }: { guests?: Guests } = {}) {
  const nodes = ['pve1', 'pve2', 'pve3'];
  const machines = new Map<number, Machine>();
  /** Contents by node and volume, as in "pve1 local:iso/a.iso". */
  const volumes = new Map<string, Buffer>();
  const tasks: Task[] = [];
  /** `hidden`: the IDs of machines on which the token has no rights. */
  const limits = { isStorageFull: false, offline: new Set<string>(), hidden: new Set<number>() };

  /** Starts a task. Those of one virtual machine exclude each other. */
  function start(node: string, type: string, id: string | number, work: () => unknown): string {
    const isLocked = type.startsWith('qm') && tasks.some((each) => each.id === String(id) && each.exitstatus === undefined);
    const task: Task = { upid: `UPID:${node}:${tasks.length}:0:0:${type}:${id}:slipway@pve!prod:`, node, type, id: String(id) };
    tasks.push(task);
    void delay(300)
      .then(() => (isLocked ? Promise.reject(new Error(`can't lock file 'lock-${id}.conf' - got timeout`)) : work()))
      .then(
        () => (task.exitstatus = 'OK'),
        (error: unknown) => (task.exitstatus = String(error)),
      );
    return task.upid;
  }

  const describeTask = (task: Task) => ({ ...task, pid: 1, pstart: 1, starttime: 1, user: 'slipway@pve' });
  const statusOf = ({ address, isOff }: Machine): string => (address === undefined || isOff === true ? 'stopped' : 'running');
  const seedOf = ({ node, config }: Machine): Buffer | undefined => volumes.get(`${node} ${config['scsi1']?.split(',')[0]}`);

  function listResources(): readonly object[] {
    const ofMachines = [...machines.values()]
      .filter(({ vmid }) => !limits.hidden.has(vmid))
      .map((machine) => {
        const { node, vmid, lock, config } = machine;
        const status = limits.offline.has(node) ? 'unknown' : statusOf(machine);
        const maxmem = Number(config['memory'] ?? 0) * 2 ** 20;
        return { id: `qemu/${vmid}`, type: 'qemu', node, vmid, lock, maxmem, status, tags: config['tags'] };
      });
    return [
      ...nodes.map((node) => ({
        id: `node/${node}`,
        type: 'node',
        node,
        status: limits.offline.has(node) ? 'offline' : 'online',
        maxmem: 16 * GIB,
      })),
      ...ofMachines,
    ];
  }

  /** The ID is taken at once, and the configuration is written when the task ends. */
  function define(node: string, { vmid: id, ...config }: Fields): string {
    if (machines.has(Number(id))) throw reject(`unable to create VM ${id} - VM ${id} already exists`);
    const machine: Machine = { node, vmid: Number(id), config: {}, lock: 'create' };
    machines.set(machine.vmid, machine);
    return start(node, 'qmcreate', machine.vmid, () => Object.assign(machine, { config, lock: undefined }));
  }

  function onMachine(machine: Machine, request: string, { digest: expected, ...fields }: Fields): unknown {
    const { node, vmid, config } = machine;
    const digest = hash('sha1', JSON.stringify(config));
    if (request.startsWith('GET')) {
      if (request === 'GET config') {
        return { digest, name: config['name'], scsi0: config['scsi0'], scsi1: config['scsi1'], description: config['description'] };
      }
      if (request === 'GET status/current') {
        return {
          vmid,
          status: statusOf(machine),
          lock: machine.lock,
          ha: { managed: Number(machine.ha !== undefined), state: machine.ha },
        };
      }
      if (statusOf(machine) === 'stopped') throw reject('QEMU guest agent is not running');
      const mac = /virtio=([^,]+)/.exec(config['net0'] ?? '')?.[1];
      const addresses = ['fe80::1', machine.address].map((address) => ({ 'ip-address': address }));
      return { result: [{ 'ip-addresses': [{ 'ip-address': '127.0.0.1' }] }, { 'hardware-address': mac, 'ip-addresses': addresses }] };
    }
    if (machine.lock !== undefined) throw reject(`VM is locked (${machine.lock})`);
    if ((expected ?? digest) !== digest) throw reject('checksum mismatch (file change by other user?)');
    const work: Record<string, readonly [string, () => unknown]> = {
      'POST config': ['qmconfig', () => configure(machine, fields)],
      'PUT resize': ['resize', () => (config['scsi0'] = config['scsi0']?.replace(/size=\w+/, `size=${fields['size']}`) ?? '')],
      'POST status/start': machine.ha === undefined ? ['qmstart', () => boot(machine)] : ['hastart', () => askHa(machine, 'started')],
      'POST status/stop': machine.ha === undefined ? ['qmstop', () => kill(machine)] : ['hastop', () => askHa(machine, 'stopped')],
      'DELETE ': ['qmdestroy', () => (statusOf(machine) === 'stopped' ? destroy(machine) : Promise.reject(new Error('VM is running')))],
    };
    const [type, run] = work[request] ?? [];
    if (type === undefined || run === undefined) throw reject('not implemented', 501);
    return start(node, type, vmid, run);
  }

  async function boot(machine: Machine): Promise<void> {
    if (statusOf(machine) === 'running') throw new Error(`VM ${machine.vmid} already running`);
    const name = machine.config['name'] ?? '';
    // Only the test in QEMU reads the seed as a file system.
    const userData = /#cloud-config\n\{"ssh_keys.*\n/.exec(String(seedOf(machine)))?.[0] ?? '';
    Object.assign(machine, await (machine.address === undefined ? guests.start(name, userData) : guests.startAgain?.(name)), {
      isOff: false,
    });
  }

  async function kill(machine: Machine): Promise<void> {
    if (statusOf(machine) === 'running') await guests.kill?.(machine.config['name'] ?? '');
    machine.isOff = true;
  }

  async function destroy({ vmid, address, config }: Machine): Promise<void> {
    if (address !== undefined) await guests.remove(config['name'] ?? '');
    machines.delete(vmid);
  }

  /** The task of a request to HA ends before HA acts. */
  function askHa(machine: Machine, to: 'started' | 'stopped'): void {
    void delay(1500)
      .then(() => (to === 'started' ? boot(machine) : kill(machine)))
      .then(() => (machine.ha = to));
  }

  function findMachine(name: string): Machine {
    const machine = machines.values().find(({ config }) => config['name'] === name);
    if (machine === undefined) throw new Error(`the stand-in has no machine ${name}`);
    return machine;
  }

  const byHand: CloudConsole = { cutPower: (name) => kill(findMachine(name)), deleteServer: (name) => destroy(findMachine(name)) };

  function configure(machine: Machine, fields: Fields): void {
    const needed = [/import-from=([^,]+)/.exec(fields['scsi0'] ?? '')?.[1], fields['scsi1']?.split(',')[0]];
    if (needed.some((volume) => volume !== undefined && !volumes.has(`${machine.node} ${volume}`))) {
      throw new Error('volume does not exist');
    }
    if (fields['scsi0'] !== undefined && limits.isStorageFull) throw new Error('No space left on device');
    Object.assign(machine.config, fields, fields['scsi0'] !== undefined && { scsi0: `local-lvm:vm-${machine.vmid}-disk-0,size=3G` });
  }

  async function onStorage(node: string, storage: string, request: string, form: FormData | URLSearchParams): Promise<unknown> {
    const file = form.get('filename') ?? '';
    const key = `${node} ${storage}:${nameOf(form.get('content') ?? '')}/${nameOf(file)}`;
    const content = Buffer.from(await new Blob([file]).arrayBuffer());
    if (request === 'POST upload') return start(node, 'imgcopy', '', () => volumes.set(key, content));
    if (request === 'POST download-url') {
      return start(node, 'download', '', () =>
        volumes.has(key) ? Promise.reject(new Error('the file exists')) : volumes.set(key, content),
      );
    }
    if (request.startsWith('DELETE')) {
      return start(node, 'imgdel', '', () => volumes.delete(`${node} ${decodeURIComponent(request.slice('DELETE content/'.length))}`));
    }
    return [...volumes.keys()]
      .filter((each) => each.startsWith(`${node} ${storage}:`))
      .map((each) => ({ volid: each.split(' ')[1], format: 'raw', size: 1 }));
  }

  async function answer(asked: Asked): Promise<unknown> {
    if (asked.headers.authorization !== `PVEAPIToken=${token}`) throw reject('authentication failure', 401);
    if (asked.headers['transfer-encoding'] !== undefined) throw reject('chunked transfer encoding not supported', 501);
    const [, , , top, node = '', kind, id = '', ...rest] = asked.url.pathname.split('/');
    if (top === 'cluster') return listResources();
    if (top === 'access') {
      const path = asked.url.searchParams.get('path') ?? '';
      return { [path]: limits.hidden.has(Number(path.split('/')[2])) ? {} : { 'VM.Audit': 1, 'VM.PowerMgmt': 1 } };
    }
    if (limits.offline.has(node)) throw reject('No route to host', 595);
    if (kind === 'qemu' && limits.hidden.has(Number(id))) throw reject(`Permission check failed (/vms/${id}, VM.Audit)`, 403);
    const [form, request] = [await readFields(asked), `${asked.method} ${rest.join('/')}`];
    if (kind === 'storage') return onStorage(node, id, request, form);
    const fields = Object.fromEntries([...form].map(([name, value]) => [name, nameOf(value)]));
    if (kind === 'tasks') {
      const task = tasks.find(({ upid }) => upid === decodeURIComponent(id));
      if (task !== undefined) return { ...describeTask(task), status: task.exitstatus === undefined ? 'running' : 'stopped' };
      return tasks.filter((each) => each.id === fields['vmid'] && each.exitstatus === undefined).map(describeTask);
    }
    if (id === '') return define(node, fields);
    const machine = machines.get(Number(id));
    if (machine?.node !== node) throw reject(`Configuration file 'nodes/${node}/qemu-server/${id}.conf' does not exist`);
    return onMachine(machine, request, fields);
  }

  const selfSigned = 'req -x509 -newkey ed25519 -nodes -subj /CN=pve -keyout - -out -'.split(' ');
  const { stdout: pem } = await promisify(execFile)('openssl', selfSigned);
  const api = await serve(createServer({ key: pem, cert: pem }), async (asked) => ({ status: 200, value: { data: await answer(asked) } }));
  return {
    ...api,
    ...byHand,
    findMachine,
    limits,
    machines,
    seedOf,
    env: { PROXMOX_TOKEN: token },
    parameters: {
      url: `https://127.0.0.1:${api.port}`,
      fingerprint: new X509Certificate(pem).fingerprint256,
      image: 'https://127.0.0.1/cloud.qcow2',
    },
    /** Returns the virtual machines and seeds. The downloaded image is kept for later machines. */
    listEverything: (): readonly string[] => [
      ...[...machines.values()].map(({ config }) => config['name'] ?? ''),
      ...[...volumes.keys()].filter((each) => each.includes(':iso/')),
    ],
  };
}
