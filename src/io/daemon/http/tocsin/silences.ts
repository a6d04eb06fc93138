/**
 * Serves `GET /silences`: what each silence matches now and has withheld so far, and the preview of a new silence.
 *
 * The preview uses the same matching code as muting does, so it shows what would really happen.
 */

import type { Context } from 'hono';
import { timeOrNull } from '#base/lib/time/time-text.ts';
import type { Matcher } from '#commands/matchers.ts';
import { matchingSilences } from '#decisions/suppressors/silence.ts';
import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import { NOTHING_WITHHELD } from '#fold/alerting/muting/withheld.ts';
import { API } from '#service/api/operations.ts';
import type {
  ListedSilence,
  MatchedAlert,
  SilenceDetails,
  SilencePreview,
} from '#service/api/silences.ts';
import { teamsOfAlert } from '#service/queries/alerts/alert-teams.ts';
import { hasRule } from '#state/fold-rules.ts';
import { matchesAll } from '#state/match/matching.ts';
import type { Alert, Silence, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { firstOf, type Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { matchesOfSilences } from '#views/silence-matches.ts';
import { isFiring, labelsObject } from '#views/views.ts';
import { isMetByNothing } from '../alertmanager/posted-silence.ts';
import { QueryText } from '../alertmanager/query-text.ts';
import { filtersOf } from '../alertmanager/query.ts';
import { matcherJson, silenceJson, silencesInOrder } from '../alertmanager/silence-rows.ts';
import { jsonList, problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS } from '../limits.ts';
import { logTimeNow, type HttpModules } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { compileRegexesInTurn } from '../server/work-middleware.ts';

export function silenceRoutes(serve: Serve, modules: HttpModules): void {
  const { node } = modules;
  serve(API.silences.list, (c) => jsonList(c, silenceList(node.view().state, logTimeNow(node))));
  serve(API.silences.preview, getPreview);
  serve(API.silences.get, async (c) => {
    const id = c.req.param('id') ?? '';
    const task = silenceDetails(node.view().state, logTimeNow(node), id);
    const details = await c.get('work').steps(task);
    return details === null ? problem(c, 404, `silence not found: ${id}`) : c.json(details);
  });
}

async function getPreview(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const query = new QueryText(c.req.url);
  const matchers = await compileRegexesInTurn(c, () => filtersOf(query, modules));
  if (!matchers.ok) return problem(c, 400, matchers.message);
  if (matchers.value.length === 0) {
    return problem(c, 400, 'filter=… is required: give a matcher, such as alertname="Down"');
  }
  const { index, state } = modules.node.view();
  const now = logTimeNow(modules.node);
  const preview = await c.get('work').steps(silencePreview(state, now, matchers.value));
  return c.json({ index, ...preview } satisfies SilencePreview);
}

/** Yields all silences in the order of API v2: active, then pending, then expired. */
export function* silenceList(state: State, now: number): Generator<ListedSilence | void> {
  const counts = yield* matchesOfSilences(state, now);
  for (const [id, silence] of yield* silencesInOrder(state, now, () => true)) {
    yield toListedSilence(state, now, id, silence, counts.get(id) ?? 0);
  }
}

/** Returns the details of a silence, or null if there is no such silence. */
export function* silenceDetails(
  state: State,
  now: number,
  id: string,
): Interruptible<SilenceDetails | null> {
  const silence = get(state.silences, id);
  if (silence === undefined) return null;
  const isOver = silenceStatus(silence, now) === 'expired';
  const found = isOver ? NONE : yield* matchedAlerts(state, now, silence.matchers);
  const latest = Object.entries(get(state.withheld, id)?.latest ?? {});
  return {
    ...toListedSilence(state, now, id, silence, found.matching),
    alerts: found.alerts,
    latest: latest
      .sort(([, a], [, b]) => b.lastAt - a.lastAt || b.firstAt - a.firstAt)
      .map(([fingerprint, { firstAt, labels, lastAt }]) => {
        const times = { firstAt: timeText(firstAt), lastAt: timeText(lastAt) };
        return { fingerprint, labels, ...times };
      }),
  };
}

export function* silencePreview(
  state: State,
  now: number,
  matchers: readonly Matcher[],
): Interruptible<Omit<SilencePreview, 'index'>> {
  const found = yield* matchedAlerts(state, now, matchers);
  return {
    matchers: matchers.map(matcherJson),
    problem: matchers.every(isMetByNothing)
      ? 'at least one matcher must not match the empty string'
      : null,
    ...found,
  };
}

function toListedSilence(
  state: State,
  now: number,
  id: string,
  silence: Silence,
  matching: number,
): ListedSilence {
  const row = get(state.withheld, id) ?? NOTHING_WITHHELD;
  const { alerts, decisions, firstAt, lastAt } = row;
  const notifications = decisions === 0 ? 0 : (row.notifications ?? null);
  const withheld = {
    alerts,
    decisions,
    notifications,
    firstAt: timeOrNull(firstAt),
    lastAt: timeOrNull(lastAt),
  };
  return {
    ...silenceJson(id, silence, now),
    matching: silenceStatus(silence, now) === 'expired' ? null : matching,
    withheld: hasRule(state, 'withheldCounts') ? withheld : null,
  };
}

type Matched = Pick<
  SilencePreview,
  'firing' | 'matching' | 'silenced' | 'receivers' | 'teams' | 'alerts'
>;

const NONE: Matched = { firing: 0, matching: 0, silenced: 0, receivers: [], alerts: [] };

/** Returns the firing alerts that satisfy all matchers, and the receivers to which they are routed. */
function* matchedAlerts(
  state: State,
  now: number,
  matchers: readonly Matcher[],
): Interruptible<Matched> {
  const silencesOf = yield* matchingSilences(state.silences, now);
  const activeSilences = (alert: Alert): readonly string[] =>
    silencesOf
      .of(alert.labels)
      .flatMap(([id, silence]) => (silenceStatus(silence, now) === 'active' ? [id] : []));
  // Equality matchers are checked first, because a regular expression takes a hundred times as
  // long.
  const isExpression = ({ op }: Matcher): boolean => op.endsWith('~');
  const cheapFirst = [
    ...matchers.filter((matcher) => !isExpression(matcher)),
    ...matchers.filter(isExpression),
  ];
  let firing = 0;
  let silenced = 0;
  const receivers = new Map<string, number>();
  const teams = new Map<string, number>();
  const matching: (readonly [fingerprint: string, alert: Alert])[] = [];
  for (const entry of entries(state.alerts)) {
    yield;
    const [, alert] = entry;
    if (!isFiring(alert, now)) continue;
    firing++;
    if (!matchesAll(cheapFirst, alert.labels)) continue;
    matching.push(entry);
    yield* silencesOf.lookInto(alert.labels);
    if (activeSilences(alert).length > 0) silenced++;
    for (const name of receiversOf(state, alert)) {
      receivers.set(name, (receivers.get(name) ?? 0) + 1);
    }
    for (const name of teamsOfAlert(state, alert)) teams.set(name, (teams.get(name) ?? 0) + 1);
  }
  const { items } = yield* firstOf(
    matching,
    HTTP_LIMITS.silencedAlertsListed,
    ([a, left], [b, right]) => right.startsAt - left.startsAt || compareStrings(a, b),
  );
  const alerts: MatchedAlert[] = [];
  for (const [fingerprint, alert] of items) {
    yield* silencesOf.lookInto(alert.labels);
    alerts.push({
      fingerprint,
      labels: labelsObject(alert.labels),
      startsAt: timeText(alert.startsAt),
      receivers: receiversOf(state, alert),
      silencedBy: activeSilences(alert),
    });
  }
  const ofTeams = [...teams].map(([name, count]) => ({ name, alerts: count }));
  return {
    ...(teams.size > 0 && { teams: ofTeams.sort((a, b) => compareStrings(a.name, b.name)) }),
    firing,
    matching: matching.length,
    silenced,
    receivers: [...receivers]
      .map(([name, alerts]) => ({ name, alerts }))
      .sort((a, b) => b.alerts - a.alerts || compareStrings(a.name, b.name)),
    alerts,
  };
}

function receiversOf(state: State, alert: Alert): readonly string[] {
  const names = alert.groups.flatMap((key) => get(state.groups, key)?.receiver ?? []);
  return [...new Set(names)].sort();
}

function timeText(epochMs: number): string {
  return new Date(epochMs).toISOString();
}
