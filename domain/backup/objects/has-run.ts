import { isMap } from '../../../api/read/manifest-document.ts';
import { fieldOf, type ApiResource, type StoredObject } from './api-resource.ts';

/** An export has no status, so to its controller a task that has run is a new one. Operators say in many ways that one has. */

const taskKind = /(Restore|Backup|Snapshot|Run|Workflow|Migration|Operation|Request)(Session|Job)?$/;
const endFields = ['completionTime', 'completionTimestamp', 'completedAt', 'finishedAt', 'finishTime', 'stoppedAt', 'finished'];
/** Fields and kinds of what runs on, whatever its last result was. */
const lastingFields = ['schedule', 'schedules', 'cron', 'interval', 'replicas', 'instances'];
const lastingKinds = ['ClusterServiceVersion', 'Canary'];

/** True for a task that has ended or is under way, and that would run again if it were applied. */
export function hasRun({ name, group }: ApiResource, object: StoredObject): boolean {
  const { kind, status } = object;
  if (!isMap(status)) return false;
  const has = (types: readonly string[], ...values: readonly string[]): boolean =>
    [status['conditions']]
      .flat()
      .some((each) => types.includes(String(fieldOf(each, 'type'))) && values.includes(String(fieldOf(each, 'status'))));
  if (name === 'pods') return ['Succeeded', 'Failed'].includes(String(status['phase']));
  if (name === 'jobs.batch') return has(['Complete', 'Failed'], 'True');
  if (!group.includes('.') || lastingKinds.includes(kind) || lastingFields.some((field) => fieldOf(object, `spec.${field}`))) return false;
  // Such a snapshot only names one that exists.
  if (fieldOf(object, 'spec.source.volumeSnapshotContentName') !== undefined) return false;
  return (
    (taskKind.test(kind) && Object.keys(status).length > 0) ||
    endFields.some((field) => status[field]) ||
    ['phase', 'state', 'applicationState.state'].some((field) =>
      /^(succeeded|completed?|finished)$/i.test(String(fieldOf(status, field))),
    ) ||
    has(['Complete', 'Completed', 'Finished'], 'True') ||
    has(['Succeeded'], 'True', 'False')
  );
}
