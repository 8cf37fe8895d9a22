import type { Segment, StepBar, TimelineOperation } from '../history/timeline.ts';
import { formatDuration } from './age.ts';
import { html, type Html } from './html.ts';
import { describeStep, renderTip } from './timeline-details.ts';

/** Sizes in the timeline chart, in pixels: the height of a bar, the gap between parallel bars, and the padding of a row. */
const lane = 22;
const laneGap = 5;
const rowPadding = 6;
/** Percentage of the timeline chart's width that is used for steps when idle time is drawn after them. */
const beforeWait = 86;

/** Returns the chart of an operation's steps on a time axis, with a row for each part of the cluster and each Machine. */
export function renderChart(operation: TimelineOperation): Html {
  const { rows, critical, waited } = operation;
  const heights = rows.map((row) => 2 * rowPadding + row.lanes * lane + (row.lanes - 1) * laneGap);
  const tops = heights.map((_, index) => heights.slice(0, index).reduce((sum, height) => sum + height, 0));
  const height = heights.reduce((sum, each) => sum + each, 0);
  const scale = scaleOf(operation);
  return html`<div class="chart">
<div class="corner"></div>
<div class="axis" aria-hidden="true">${ticksOf(operation).map((tick) => html`<span style="left:${percent(scale(operation.start + tick))}">${tickLabel(tick)}</span>`)}</div>
<div class="labels">${rows.map((row, index) => html`<div class="label" style="height:${heights[index] ?? 0}px" title="${row.label}"><bdi>${row.label}</bdi></div>`)}</div>
<div class="plot" style="height:${height}px" role="list" aria-label="steps of ${operation.id}">
${ticksOf(operation).map((tick) => html`<i class="grid" style="left:${percent(scale(operation.start + tick))}"></i>`)}
${rows.map((_, index) => html`<i class="band${index % 2 === 0 ? '' : ' odd'}" style="top:${tops[index] ?? 0}px;height:${heights[index] ?? 0}px"></i>`)}
${waited === undefined ? '' : html`<div class="wait"><span>${waited.reason} ${formatDuration(waited.end - waited.start)}</span></div>`}
${rows.flatMap((row, index) => row.bars.map((bar) => renderBar(bar, { operation, top: (tops[index] ?? 0) + rowPadding })))}
${renderPath({ operation, critical, tops, height })}
</div>
</div>`;
}

function renderBar(bar: StepBar, place: { readonly operation: TimelineOperation; readonly top: number }): Html {
  const { operation, top } = place;
  const scale = scaleOf(operation);
  const [left, right] = [scale(bar.start), scale(bar.end)];
  const { step, lanes } = bar;
  const height = lanes.length * lane + (lanes.length - 1) * laneGap;
  const tries = (step.attempts ?? 1) > 1 ? html`<b class="tries">×${step.attempts ?? 1}</b>` : '';
  const side = left > 50 ? 'bar right' : 'bar';
  return html`<div class="${side} o-${step.outcome}" role="listitem" tabindex="0" aria-label="${describeStep(step, operation)}" style="left:${percent(left)};width:${percent(right - left)};top:${top}px;height:${height}px">
${lanes.flatMap((segments, index) => segments.map((segment, nth) => renderSegment(segment, { bar, index, alternate: nth % 2 === 1 })))}${tries}${renderTip(step, operation)}</div>`;
}

function renderSegment(segment: Segment, place: { readonly bar: StepBar; readonly index: number; readonly alternate: boolean }): Html {
  const { bar, index, alternate } = place;
  const whole = Math.max(1, bar.end - bar.start);
  const left = ((segment.start - bar.start) / whole) * 100;
  const width = ((segment.end - segment.start) / whole) * 100;
  const classes = ['seg', segmentOutcome(segment), ...(alternate ? ['alt'] : [])].join(' ');
  return html`<span class="${classes}" style="left:${percent(left)};width:${percent(width)};top:${index * (lane + laneGap)}px"><em>${segment.name}</em></span>`;
}

/** Returns the CSS class that colours a phase in the timeline chart. A successful step can contain a failed phase that was retried. */
function segmentOutcome({ step, failed, open, start }: Segment): string {
  const isLastFailure = step.phases.findLast((phase) => phase.failed === true)?.startedAt === start;
  if (failed) return step.outcome === 'blocked' && isLastFailure ? 'o-blocked' : 'o-retried';
  if (step.outcome === 'blocked') return open ? 'o-blocked' : 'o-done';
  if (step.outcome === 'running') return open ? 'o-running' : 'o-done';
  return `o-${step.outcome}`;
}

/** Returns the SVG line that underlines and connects the phases of the critical path in the timeline chart. */
function renderPath(drawn: {
  readonly operation: TimelineOperation;
  readonly critical: readonly Segment[];
  readonly tops: readonly number[];
  readonly height: number;
}): Html | string {
  const { operation, critical, tops, height } = drawn;
  if (critical.length === 0) return '';
  const scale = scaleOf(operation);
  const spots = critical.map((segment) => {
    const row = operation.rows.findIndex(({ bars }) => bars.some(({ step }) => step === segment.step));
    const index =
      operation.rows[row]?.bars.find(({ step }) => step === segment.step)?.lanes.findIndex((segments) => segments.includes(segment)) ?? 0;
    const y = (tops[row] ?? 0) + rowPadding + index * (lane + laneGap) + lane + 2;
    return { from: scale(segment.start) * 10, to: scale(segment.end) * 10, y };
  });
  // In the chart, the critical path runs horizontally along each phase until the next phase starts, and then vertically to that phase.
  const points = spots.flatMap(({ from, to, y }, nth) => [from, spots[nth + 1]?.from ?? to].map((x) => `${x.toFixed(2)},${y}`));
  return html`<svg class="path" viewBox="0 0 1000 ${height}" preserveAspectRatio="none" style="height:${height}px" aria-hidden="true"><polyline points="${points.join(' ')}"/></svg>`;
}

/** Returns a function that converts a time to its position on the timeline chart's axis in percent. */
function scaleOf({ start, end, waited }: TimelineOperation): (time: number) => number {
  const width = waited === undefined ? 100 : beforeWait;
  return (time) => ((Math.min(Math.max(time, start), end) - start) / Math.max(1, end - start)) * width;
}

const SECOND = 1000;
const steps = [0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 14_400, 43_200, 86_400].map(
  (each) => each * SECOND,
);

/** Returns up to ten evenly spaced ticks for the timeline chart's time axis, in milliseconds from the operation's start. */
function ticksOf({ start, end }: TimelineOperation): readonly number[] {
  const span = end - start;
  const step = steps.find((each) => span / each <= 10) ?? span;
  // The time axis gets no tick at its very end, because the label would not fit.
  return Array.from({ length: Math.floor((span * 0.985) / step) + 1 }, (_, index) => index * step);
}

function tickLabel(milliseconds: number): string {
  const seconds = milliseconds / SECOND;
  if (seconds < 60) return `${Number(seconds.toFixed(1))} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)}:${String(Math.round(seconds % 60)).padStart(2, '0')}`;
  return `${Math.floor(seconds / 3600)} h ${Math.round((seconds % 3600) / 60)} m`;
}

function percent(value: number): string {
  return `${Number(value.toFixed(3))}%`;
}
