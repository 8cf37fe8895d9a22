import { defined } from '../../api/defined.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { alertedMachines, readAlertLabels } from '../../domain/remediation/find-alerted.ts';
import { actionFor } from '../../domain/signals/rules.ts';
import { alertKey, type AlertReport, type MachineAlert } from '../../domain/state/alert.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';
import { ifDamaged } from '../store/errors.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import type { SentAlert } from './alert-message.ts';

/** Maximum characters kept of an alert's own text. */
const longestMessage = 300;
/** Form of a valid cluster name. An alert's label may hold any text, and the store refuses keys with other characters. */
const clusterName = /^[a-z0-9][a-z0-9-]{0,62}$/;
/** Maximum number of alert names that the worker remembers in order to log each ignored alert only once. */
const mostNames = 1000;
/** Milliseconds after which a firing alert is sent to the cluster workflow again, because the workflow lets old alerts expire. */
const renewMs = 30 * 60_000;

/**
 * Forwards alerts to the cluster workflows. Callers set `group` only if `alerts` is a complete Alertmanager group.
 * @throws if a workflow could not be reached, so that Alertmanager sends the alerts again
 */
export type AlertTaker = (alerts: readonly SentAlert[], group?: string) => Promise<void>;

type Change = { readonly alert: MachineAlert; readonly status: SentAlert['status']; readonly key: string; readonly word: string };

/**
 * Returns a function that tells each cluster's workflow which alerts of its Machines started or ended. Alerts that the
 * workflow already knows are sent again only after `renewMs`.
 */
export function createAlertTaker(deps: {
  readonly records: Pick<ClusterRecords, 'list' | 'listAlerted' | 'findByName' | 'load'>;
  /** Sends a report of started and ended alerts to a cluster's workflow. Returns 'absent' if that workflow does not run. */
  readonly tell: (cluster: string, report: AlertReport) => Promise<'told' | 'absent'>;
  readonly log: (message: string, facts: Readonly<Record<string, string>>) => void;
}): AlertTaker {
  /** For each cluster, Machine and alert: whether this worker last reported the alert as started or as ended, and when. */
  const told = new Map<string, Change & { readonly at: number }>();
  const logged = new Set<string>();

  const passOver = ({ labels: { alertname = '', cluster = '', node = '', instance = '' }, status }: SentAlert, why: string): void => {
    if (status === 'resolved' || logged.has(alertname)) return;
    if (logged.size >= mostNames) logged.clear();
    logged.add(alertname);
    deps.log(`ignoring an alert: ${why}`, { alertname, cluster, node, instance });
  };

  const tellCluster = async ({ identity: { name, uid } }: ClusterRecord, changes: readonly Change[]): Promise<void> => {
    const of = (status: SentAlert['status']): readonly MachineAlert[] =>
      changes.filter((change) => change.status === status).map(({ alert }) => alert);
    const resolved = of('resolved').map(({ machine, signal, id }) => ({ machine, signal, id }));
    if ((await deps.tell(name, { uid, firing: of('firing'), resolved })) === 'absent') {
      deps.log('cannot deliver alerts to a cluster, because it has no workflow', { cluster: name, next: `slipway adopt cluster/${name}` });
      return;
    }
    for (const change of changes) told.set(change.key, { ...change, at: Date.now() });
  };

  /** Loads the clusters that the alerts name or that have alerts already. Loads all clusters if an alert names no cluster. */
  const loadConcerned = async (alerts: readonly SentAlert[]): Promise<readonly ClusterRecord[]> => {
    const { records } = deps;
    const named = alerts.map(({ labels }) => readAlertLabels(labels)).filter(({ place }) => place !== '');
    const names = new Set(named.map(({ cluster }) => cluster));
    if (names.has('')) return records.list();
    const uids = new Set([...told.keys()].map((key) => key.slice(0, key.indexOf('/'))));
    const found = await Promise.all([
      ...[...names].filter((name) => clusterName.test(name)).map((name) => records.findByName(name).catch(ifDamaged(undefined))),
      ...[...uids].map((uid) => records.load(uid).catch(ifDamaged(undefined))),
      records.listAlerted(),
    ]);
    const live = found.flat().filter((record): record is ClusterRecord => record !== undefined && record.deletedAt === undefined);
    return [...new Map(live.map((record) => [record.identity.uid, record])).values()];
  };

  return async (alerts, group) => {
    for (const [key, { status, at }] of told) if (status === 'resolved' && Date.now() - at >= renewMs) told.delete(key);
    const clusters = await loadConcerned(alerts);
    forgetGone(told, clusters);
    const find = alertedMachines(clusters);
    const changes = new Map<ClusterRecord, readonly Change[]>();
    for (const sent of alerts) {
      const found = find(sent.labels);
      if (found === undefined) {
        passOver(sent, "the alert's labels name no Machine of this installation");
        continue;
      }
      const { cluster, machine } = found;
      const alert = { ...describeAlert(sent, machine.name), ...defined({ group }) };
      const key = keyOf(cluster.identity, alert);
      const word = sent.status === 'firing' ? `firing since ${sent.startsAt}` : 'resolved';
      if (!told.has(key) && actionFor(cluster.desired, machine, alert.signal) === undefined) {
        passOver(sent, `no remediation rule matches the signal ${alert.signal}`);
      } else if (told.get(key)?.word !== word || Date.now() - (told.get(key)?.at ?? 0) >= renewMs) {
        changes.set(cluster, [...(changes.get(cluster) ?? []), { alert, status: sent.status, key, word }]);
      }
    }
    for (const cluster of clusters) {
      const ended = group === undefined ? [] : findEnded(knownAlerts(cluster, told), group, alerts);
      if (ended.length > 0) changes.set(cluster, [...(changes.get(cluster) ?? []), ...ended]);
    }
    const ends = await Promise.allSettled([...changes].map(([cluster, its]) => tellCluster(cluster, its)));
    const failed = ends.find((end) => end.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  };
}

/** Lists a cluster's firing alerts: those in its stored record, updated with the changes that this worker has reported since. */
function knownAlerts({ identity, standing }: ClusterRecord, told: ReadonlyMap<string, Change>): readonly Change[] {
  const place = (alert: MachineAlert): string => keyOf(identity, alert);
  const recorded = (standing?.alerts ?? []).map((alert): Change => ({ alert, status: 'firing', key: place(alert), word: '' }));
  const newer = [...told.values()].filter(({ key, alert }) => key === place(alert));
  return [...new Map([...recorded, ...newer].map((change) => [change.key, change])).values()].filter(({ status }) => status === 'firing');
}

/**
 * Finds alerts that are missing from the newest message of their group, and reports them as resolved. Alertmanager
 * itself does not report the end of an alert that a user has silenced.
 */
function findEnded(known: readonly Change[], group: string, sent: readonly SentAlert[]): readonly Change[] {
  const listed = new Set(sent.map(({ fingerprint }) => fingerprint));
  return known
    .filter(({ alert }) => alert.group === group && !listed.has(alert.id))
    .map(({ alert, key }) => ({ alert, key, status: 'resolved', word: 'resolved' }));
}

function describeAlert({ labels: { alertname = '' }, annotations, startsAt, fingerprint }: SentAlert, machine: string): MachineAlert {
  const { description, summary, message } = annotations;
  const why = scrub(description ?? summary ?? message ?? '');
  return {
    machine,
    signal: `alert/${alertname}`,
    id: fingerprint,
    message: `alert ${alertname}${why === '' ? '' : `: ${why}`}`.slice(0, longestMessage),
    since: startsAt,
  };
}

function placeOf({ uid }: ClusterRecord['identity'], machine: string): string {
  return `${uid}/${machine}`;
}

function keyOf(cluster: ClusterRecord['identity'], alert: MachineAlert): string {
  return `${placeOf(cluster, alert.machine)} ${alertKey(alert)}`;
}

function forgetGone(told: Map<string, Change>, clusters: readonly ClusterRecord[]): void {
  const places = new Set(clusters.flatMap(({ identity, machines }) => machines.map(({ name }) => placeOf(identity, name))));
  for (const key of told.keys()) if (!places.has(key.slice(0, key.indexOf(' ')))) told.delete(key);
}
