/**
 * Prints a report as one JSON document with the schema `tocsin.report/1`. The document has all rows, or says which rows
 * it leaves out.
 */

import { timeText } from '#base/lib/time/time-text.ts';
import { actorText } from '#commands/actor.ts';
import { labelsObject } from '#views/views.ts';
import { omissionsOf } from './omissions.ts';
import type { Report } from './report.ts';

export function jsonOf(report: Report): string {
  const { build, chain, clusterId, configurations, entries, facts, readings, root } = report;
  const { alerts, beganAt, endedAt, firstIndex, inForce, lastIndex } = facts;
  const omissions = omissionsOf(report);
  const document = {
    schema: 'tocsin.report/1',
    title: report.title,
    notes: report.notes,
    build,
    clusterId,
    range: { from: beganAt, to: endedAt, firstIndex, lastIndex, entries, readings },
    leaders: facts.leaders,
    leaderless: facts.leaderless,
    gaps: facts.gaps,
    ...(report.outages.length > 0 && { outages: report.outages }),
    ...(facts.memberChanges.size > 0 && { memberChanges: [...facts.memberChanges.values()] }),
    lost: facts.lost,
    configurationInForce:
      inForce === null
        ? null
        : { index: inForce.index, at: inForce.at, origin: inForce.command.origin },
    configurations,
    ...(facts.definitions.length > 0 && {
      definitions: facts.definitions.map(({ actor, at, change, changes, index, kind, name }) => {
        return { index, at, by: actorText(actor), kind, name, change, changes: changes ?? [] };
      }),
      moreDefinitions: facts.moreDefinitions,
    }),
    silences: [...facts.silences.values()],
    alerts: alerts.all.map(({ headline: _headline, labels, ...alert }) => ({
      ...alert,
      labels: labelsObject(labels),
    })),
    notifications: facts.notifications.all,
    withheld: facts.withheld.all,
    ...(facts.onCall.all.length > 0 && { onCall: facts.onCall.all }),
    deferred: facts.deferrals.all.map((row) => ({ ...row, labels: labelsObject(row.labels) })),
    moreDeferred: facts.deferrals.more,
    ...(facts.unreached.all.length > 0 && { reachingNobody: facts.unreached.all }),
    stories: report.stories,
    without: report.without,
    noise: report.noise,
    ...(omissions.length > 0 && { omissions }),
    proof: { index: lastIndex, chain, root },
  };
  return `${JSON.stringify(document, timesAsText, 2)}\n`;
}

/** A JSON replacer that writes times as RFC 3339. A time that the range does not show becomes null. */
function timesAsText(this: unknown, key: string, value: unknown): unknown {
  const isTime =
    key === 'at' || key === 'from' || key === 'to' || key === 'until' || key.endsWith('At');
  if (!isTime || typeof value !== 'number') return value;
  return value === 0 || !Number.isFinite(value) ? null : timeText(value);
}
