/** The sections of the status page that summarize the node and the members of its cluster. */

import type { FitnessReport, MemberStatus } from '#base/ports/status.ts';
import type { PageFacts } from '#base/ports/ui.ts';
import { html, type Markup, type Part } from '#base/template/markup.ts';
import { seriesTotal } from '#fold/sources/series/series-ids.ts';
import { section } from './section.ts';
import { twoUnitsText, untrusted, timeElement } from './words.ts';

export function nodeSection({ status, view, isReady, now }: PageFacts): Markup {
  const { state } = view;
  const facts: readonly (readonly [name: string, value: Part])[] = [
    ['Node', html`${untrusted(status.name)} <span class="why">${status.nodeId}</span>`],
    ['State', isReady ? '● ready' : '○ not ready'],
    ['Role', status.shadow ? html`${status.role}, shadow: it notifies nobody` : status.role],
    ['Leader', status.leader === null ? '✗ none known' : untrusted(status.leader)],
    ['Term', status.term],
    ['Log', `${status.firstIndex} to ${status.lastIndex}`],
    ['Committed, applied', `${status.commitIndex}, ${status.appliedIndex}`],
    ['Snapshot at', status.snapshotIndex === 0 ? 'none yet' : status.snapshotIndex],
    ['Started', timeElement(status.startedAt, now)],
    ['Series', seriesTotal(state.facts)],
    ['Silences, with expired', state.silences.size],
    ['Configuration', configuration(view)],
  ];
  return html`<section aria-labelledby="node">
      <h2 id="node">Node</h2>
      <dl class="facts">
        ${facts.map(
          ([name, value]) =>
            html`<div>
              <dt>${name}</dt>
              <dd>${value}</dd>
            </div>`,
        )}
      </dl>
    </section>
    ${section({
      id: 'members',
      title: 'Members',
      columns: ['Name', 'Role', 'Health', 'Peers', 'HTTP', 'Fitness'],
      items: status.members,
      count: status.members.length,
      row: memberRow,
      empty: 'This node knows of no member.',
    })}`;
}

function memberRow(member: MemberStatus): Markup {
  const { name, role, peerAddress, httpAddress, fitness, health } = member;
  return html`<tr>
    <td data-name="Name">${untrusted(name)}</td>
    <td data-name="Role">${role === 'leader' ? '★ leader' : role}</td>
    <td data-name="Health">${healthText(member)}</td>
    <td data-name="Peers"><code>${untrusted(peerAddress)}</code></td>
    <td data-name="HTTP"><code>${untrusted(httpAddress)}</code></td>
    <td data-name="Fitness">${fitnessText(health === 'down' ? null : fitness)}</td>
  </tr>`;
}

function healthText({ away, health, silentMs }: MemberStatus): Part {
  const duration = silentMs === null ? '' : ` for ${twoUnitsText(silentMs)}`;
  if (away !== undefined) return `○ away${duration}`;
  if (health !== 'down') return health === 'up' ? '● up' : '? unknown';
  return html`<strong>✗ down${duration}</strong>`;
}

/** Describes the fitness of a member. Fitness decides whether leadership moves to that member. */
function fitnessText(fitness: FitnessReport | null): Part {
  if (fitness === null) return 'not known';
  const { descriptorsFree, heapPercent, lagMs, syncMs, unreachable } = fitness;
  const parts = [
    syncMs === null ? 'no recent sync' : `sync ${syncMs} ms`,
    `event loop ${lagMs} ms late`,
    ...(descriptorsFree === null ? [] : [`${descriptorsFree} descriptors free`]),
    ...(heapPercent === null ? [] : [`heap ${heapPercent} % full`]),
  ];
  if (unreachable.length === 0) return parts.join(', ');
  return html`${parts.join(', ')},
    <strong>✗ cannot reach ${untrusted(unreachable.join(', '))}</strong>`;
}

function configuration({ state }: PageFacts['view']): Part {
  if (state.config === null) return 'none yet';
  return html`${untrusted(state.config.command.origin)}, log index ${state.config.index}`;
}
