/**
 * The section of the status page for the monitors that this node runs. It shows whether their polls succeed, and which
 * readings were dropped as invalid.
 */

import type { MonitorReport } from '#base/ports/status.ts';
import type { PageFacts } from '#base/ports/ui.ts';
import { html, type Markup } from '#base/template/markup.ts';
import { section } from './section.ts';
import { untrusted, timeElement } from './words.ts';

const ROWS_MAX = 200;

export function monitorsSection({ monitors, now }: PageFacts): Markup {
  // Monitors with problems come first, because the table may be cut.
  const sorted = monitors.toSorted((a, b) => troubles(b) - troubles(a));
  return section({
    id: 'monitors',
    title: 'Monitors',
    columns: ['Name', 'Type', 'State', 'Polls', 'What is wrong'],
    items: sorted.slice(0, ROWS_MAX),
    count: sorted.length,
    row: (monitor) => monitorRow(monitor, now),
    empty: 'No monitor runs here: by default they run on the leader.',
  });
}

function monitorRow(monitor: MonitorReport, now: number): Markup {
  const { failures, name, polls, problem, type } = monitor;
  return html`<tr>
    <td data-name="Name">${untrusted(name)}</td>
    <td data-name="Type">${type}</td>
    <td data-name="State">${stateOf(monitor)}</td>
    <td data-name="Polls">${polls}, ${failures} failed</td>
    <td data-name="What is wrong">
      ${problem === null ? '' : html`<div>${untrusted(problem)}</div>`} ${partsOf(monitor, now)}
    </td>
  </tr>`;
}

function partsOf({ dropped, shared }: MonitorReport, now: number): readonly Markup[] {
  const parts = dropped.map(
    ({ at, count, reason, sample }) =>
      html`<div>
        ${count} dropped, ${reason}: ${untrusted(sample)}
        <span class="why">last ${timeElement(at, now)}</span>
      </div>`,
  );
  if (shared === null) return parts;
  const both = html`<div>
    ${untrusted(shared.series)} comes from monitor ${untrusted(shared.monitor)}, too
  </div>`;
  return [...parts, both];
}

function stateOf({ polls, problem, ...monitor }: MonitorReport): string {
  if (problem !== null) return '✗ fails';
  if (polls === 0) return '○ not polled yet';
  return monitor.dropped.length > 0 || monitor.shared !== null ? '▲ in part' : '● well';
}

function troubles({ dropped, problem, shared }: MonitorReport): number {
  if (problem !== null) return 2;
  return dropped.length > 0 || shared !== null ? 1 : 0;
}
