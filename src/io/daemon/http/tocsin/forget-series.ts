/** Serves `POST /series/forget`, which forgets the series of a pattern or of an alert, and so ends their alerts. */

import type { Context } from 'hono';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { auditText } from '#commands/cluster/admin.ts';
import type { ByHand } from '#commands/input/series.ts';
import { LIMITS } from '#commands/limits.ts';
import { seriesGenerationOf, seriesTotal } from '#fold/sources/series/series-ids.ts';
import { bodyProblem, readAuthor } from '#service/actions/posted-fields.ts';
import {
  forgetRequestSchema,
  NEEDS_CONFIRMATION,
  type ForgetRequest,
  type ForgottenAnswer,
} from '#service/api/forgetting.ts';
import {
  forgettable,
  forgottenBetween,
  idsBelow,
  idsMatching,
  idsNamed,
  leftWarnings,
  seriesText,
} from '#service/queries/checks/forgetting.ts';
import { nearestSeries } from '#service/queries/checks/series-search.ts';
import { alertName } from '#service/queries/wording/names.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { NoDataFinder } from '#views/census/no-data.ts';
import { badRequest, problem, refusalResponse } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { logTimeNow, type HttpModules } from '../modules.ts';
import { forbidden, withSignedInAuthor } from './identity.ts';
import { globOf } from './watched.ts';

const FORM = 'write {"match": PATTERN, "author": TEXT} or {"alert": FINGERPRINT, "author": TEXT}';

/**
 * Matches a name such as `queue[0].lag`, whose only wildcards are brackets with one character. Nobody means it as a
 * pattern. If its series is already forgotten, a repeated request must not forget `queue0.lag`.
 */
const INDEXED_NAME = /^[^*?[{<]*(?:\[\w\][^*?[{<]*)+$/;

/** The series that a request names, and the words for them in the audit and the timeline. */
interface Selection {
  readonly ids: readonly number[];
  readonly subject: string;
  /** Sentences about the series that the request leaves, although the user may have meant them too. */
  readonly left: readonly string[];
}

export async function postForget(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const { node } = modules;
  const request = readRequest(withSignedInAuthor(c, modules, c.get('body')));
  if (!request.ok) return badRequest(c, request);
  const { alert, author } = request.value;
  const denied = forbidden(
    c,
    modules,
    'forgetSeries',
    alert === undefined ? {} : { alerts: [alert] },
  );
  if (denied !== null) return denied;
  const { state } = node.view();
  const now = logTimeNow(node);
  const selection =
    alert === undefined
      ? await selectMatching(c, state, request.value)
      : await selectOfAlert(
          c,
          state,
          new NoDataFinder(state, now, (name) => node.seriesId(name)),
          alert,
        );
  if (selection instanceof Response) return selection;
  const work = c.get('work');
  const { ids, warnings } = await work.steps(forgettable(state, selection.ids, now));
  if (ids.length === 0) return problem(c, 409, warnings.join('; '));
  const byHand: ByHand = {
    subject: auditText(selection.subject),
    generation: seriesGenerationOf(state.facts),
    author,
    actor: c.get('actor') ?? null,
  };
  const entryTimes = new Set<number>();
  for (let first = 0; first < ids.length; first += LIMITS.forgottenPerCommand) {
    const some = Int32Array.from(ids.slice(first, first + LIMITS.forgottenPerCommand));
    const proposed = await node.propose([
      { kind: 'forgetSeries', ids: some, knownUntil: now, byHand },
    ]);
    if (!proposed.ok) {
      const done =
        first === 0 ? '' : ` (${first} series are already forgotten; repeat the request)`;
      return refusalResponse(c, { ...proposed, message: proposed.message + done });
    }
    entryTimes.add(proposed.at);
  }
  const forgotten = await work.steps(forgottenBetween(state, node.view().state, ids, entryTimes));
  return c.json({
    ...forgotten,
    warnings: [...selection.left, ...warnings],
  } satisfies ForgottenAnswer);
}

function readRequest(body: unknown): Parsed<ForgetRequest> {
  const parsed = forgetRequestSchema.safeParse(body);
  if (!parsed.success) return bad(bodyProblem(parsed.error), FORM);
  const { alert, match, recursive } = parsed.data;
  if ((alert === undefined) === (match === undefined))
    return bad('give either match or alert', FORM);
  if (recursive === true && match === undefined) return bad('recursive needs match', FORM);
  if (match === '') return bad('match is empty', 'give a pattern such as servers.web-1.*');
  const author = readAuthor(parsed.data.author, 'say who forgets the series');
  return author.ok ? good({ ...parsed.data, author: author.value }) : author;
}

async function selectMatching(
  c: Context<HttpEnv>,
  state: State,
  { all = false, match = '', recursive = false }: ForgetRequest,
): Promise<Selection | Response> {
  const glob = globOf(match);
  const subject = recursive ? `${match} and everything below it` : match;
  const ids =
    typeof glob === 'string'
      ? []
      : await c.get('work').steps((recursive ? idsBelow : idsMatching)(state, glob));
  // A name may have characters that are special in a pattern. The name wins, because it forgets the least.
  // A path without such characters is no name: the series below it may have further tags.
  const isPlainPath = recursive && typeof glob !== 'string' && !/[*?[{<]/.test(match);
  const named = isPlainPath ? [] : await c.get('work').steps(idsNamed(state, match, recursive));
  const isNamed = new Set(named);
  const others = ids.filter((id) => !isNamed.has(id));
  if (named.length > 0 && (others.length > 0 || named.length > ids.length)) {
    const sentence = `${match} was taken as a name; as a pattern it also matches ${seriesText(state, others)}`;
    return { ids: named, subject, left: others.length > 0 ? [`${sentence}, which stayed`] : [] };
  }
  if (typeof glob === 'string') return problem(c, 400, glob);
  if (ids.length > 0 && named.length === 0 && INDEXED_NAME.test(match)) {
    const sentence = `no series is named ${match}; as a pattern it matches ${seriesText(state, ids)}`;
    return problem(c, 404, `${sentence} (hint: to forget that, leave out the brackets)`);
  }
  const left = recursive ? [] : await c.get('work').steps(leftWarnings(state, glob, ids));
  if (ids.length === 0) {
    const nearest = await c.get('work').steps(nearestSeries(state, glob));
    const hasShards = state.senders.size > 0 || state.config?.command.config.shard !== undefined;
    const sentences = [
      `no series matches ${match}`,
      ...left,
      ...(nearest.length === 0 ? [] : [`similar series: ${nearest.join(', ')}`]),
      ...(hasShards ? ['each shard has its own series, so ask the shards that have them'] : []),
    ];
    return problem(c, 404, sentences.join('; '));
  }
  const isBroad = recursive || (glob.literal === null && named.length === 0);
  if (!all && isBroad && ids.length === seriesTotal(state.facts)) {
    const message = `${match} matches every series of the cluster, ${ids.length} in all`;
    return problem(c, NEEDS_CONFIRMATION, `${message}; to forget them, add "all": true`);
  }
  return { ids, left, subject };
}

async function selectOfAlert(
  c: Context<HttpEnv>,
  state: State,
  noData: NoDataFinder,
  fingerprint: string,
): Promise<Selection | Response> {
  const alert = get(state.alerts, fingerprint);
  if (alert === undefined || alert.resolved)
    return problem(c, 404, `no firing alert has the fingerprint ${fingerprint}`);
  const name = alertName(alert.labels);
  const missing = await c.get('work').steps(noData.of(alert));
  if (missing !== null) return { ids: missing.series, left: [], subject: `the series of ${name}` };
  return problem(c, 409, `${name} still gets data, or no check of this cluster raises it`);
}
