import type { FleetView } from '../../domain/fleet/view-fleet.ts';
import { clusterWorkflowId } from '../contracts/messages.ts';
import { commands, moment, lastLine, paragraphs, plain, table, workflowLink } from './markdown.ts';

/** Maximum number of rows in a list, because the Web UI puts the page into a URL. */
const shownRows = 20;

/** Returns the "current details" of a fleet workflow in Temporal's Web UI, as Markdown. */
export function renderFleetDetails({ name, phase, reasons, soakEnd, clusters, next, history }: FleetView, namespace: string): string {
  const waves = [...Map.groupBy(clusters, ({ wave }) => wave)].map(([wave, members]) => {
    const counts = [...Map.groupBy(members, (member) => member.phase)].map(([each, { length }]) => `${length} ${each}`);
    return [plain(wave), counts.join(', ')];
  });
  const notable = clusters
    .filter((cluster) => ['Failed', 'Checking', 'Changing'].includes(cluster.phase))
    .toSorted((a, b) => Number(b.phase === 'Failed') - Number(a.phase === 'Failed'))
    .slice(0, shownRows)
    .map((cluster) => {
      const link = workflowLink({ id: clusterWorkflowId(cluster.name), namespace, text: cluster.name });
      return `- ${link}: **${cluster.phase}** ${plain(cluster.reasons.join('; '))}`;
    });
  const events = history
    .slice(-shownRows)
    .map(({ at, message, actor }) => `- ${moment(Date.parse(at))} ${plain(actor === null ? message : `${actor}: ${message}`)}`);
  return paragraphs(
    `## Fleet ${plain(name)}: ${phase}`,
    `${plain(reasons.join('; '))}${soakEnd === null ? '' : ` until ${moment(Date.parse(soakEnd))}`}`,
    table(['wave', 'clusters'], waves),
    notable.join('\n'),
    next.length === 0 ? undefined : commands(next),
    '### History',
    events.join('\n'),
    lastLine,
  );
}
