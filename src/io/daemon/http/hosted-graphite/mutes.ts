/**
 * Serves the `…/muted` routes of the Hosted Graphite API. A mute is a silence whose only matcher is the alert's
 * `alertname`.
 */

import type { Context, Hono } from 'hono';
import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { actorText } from '#commands/actor.ts';
import type { Command } from '#commands/command.ts';
import { definitionKey, DEFINITIONS_MAX } from '#commands/config/definitions.ts';
import { LIMITS } from '#commands/limits.ts';
import { intervalHolds } from '#fold/alerting/muting/muting.ts';
import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import { silenceWarnings } from '#service/queries/shards/shard-writes.ts';
import type { Silence, State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { clientTimeOf } from '#state/time/client-time.ts';
import { refusalResponse } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime, localTimeOf, logTimeNow, type HttpModules } from '../modules.ts';
import { refusedSilences } from '../shard-hints.ts';
import { forbidden } from '../tocsin/identity.ts';
import { failureCheckName, monitorName } from './alert-definitions.ts';
import { ALERTS, hasText, schedulesOf, type Alert } from './alert-request.ts';
import { bodyOf, invalid, isAbsent, minutesOf, textOf, textsOf, type Form } from './form.ts';
import { SCHEDULES } from './schedules.ts';

const COMMENT = "Muted through Hosted Graphite's API";
const FIELDS = ['ids', 'search', 'duration'];
/** The number of silence commands in one log entry. Folding them takes tens of milliseconds. */
const SILENCES_PER_ENTRY = 256;

export function muteRoutes(app: Hono<HttpEnv>, modules: HttpModules): void {
  app.get('/alerts/:id/muted', async (c) => {
    const mutes = await Mutes.read(c, modules);
    const alert = ALERTS.withId(mutes.state, c.req.param('id'));
    return c.json({
      id: alert.id,
      name: alert.name,
      // `muted` is also true during a scheduled mute, but `duration` describes only a manual mute.
      muted: mutes.isMuted(alert),
      duration: Math.ceil((100 * mutes.leftMs(alert.name)) / MINUTE_MS) / 100,
      scheduled_mutes: schedulesOf(alert).map((name) => SCHEDULES.idOf(mutes.state, name)),
    });
  });
  app.on(['POST', 'DELETE'], ['/alerts/muted', '/alerts/:id/muted'], async (c) => {
    const id = c.req.param('id');
    const isMuting = c.req.method === 'POST';
    const isRead = isMuting || (id === undefined && hasBody(c));
    const form = isRead ? await bodyOf(c, FIELDS) : {};
    if (form instanceof Response) return form;
    const mutes = await Mutes.read(c, modules);
    const { state } = mutes;
    const alerts = id === undefined ? selectAlerts(c, state, form) : [ALERTS.withId(state, id)];
    const names = alerts.flatMap((alert) => checkNamesOf(state, alert));
    const commands = (): Generator<Command> =>
      isMuting
        ? mutes.set(names, minutesOf('duration', form['duration']) * MINUTE_MS)
        : mutes.ended(names, 'all');
    const refusal =
      forbidden(c, modules, isMuting ? 'silence' : 'expireSilence') ??
      (await refusedSilences(c, state, commands())) ??
      (await mutes.commit(commands()));
    const warnings = isMuting ? silenceWarnings(state) : [];
    return refusal ?? c.json(warnings.length === 0 ? {} : { warnings });
  });
}

function hasBody(c: Context<HttpEnv>): boolean {
  const { incoming } = c.env;
  const length = c.req.header('content-length');
  if (length !== undefined) return Number(length) > 0;
  const { stream } = incoming as { readonly stream?: { readonly endAfterHeaders: boolean } };
  return stream === undefined ? 'transfer-encoding' in incoming.headers : !stream.endAfterHeaders;
}

/** Returns the alerts to mute or unmute. If the request has both `ids` and `search`, an alert must match both. */
function selectAlerts(c: Context<HttpEnv>, state: State, form: Form): readonly Alert[] {
  // Without a filter, the request applies to all alerts. So a filter that is misspelled or put into the URL must be an
  // error, and not be ignored.
  const [stray] = [
    ...Object.keys(form).filter((key) => !FIELDS.includes(key)),
    ...Object.keys(c.req.query()),
  ];
  if (stray !== undefined)
    throw invalid(stray.slice(0, 100), 'is not read: put ids or search into the body');
  const ids = textsOf('ids', form['ids'], DEFINITIONS_MAX);
  const text = isAbsent(form['search']) ? '' : textOf('search', form['search'], LIMITS.seriesName);
  const alerts =
    ids.length === 0 ? [...ALERTS.in(state).values()] : ids.map((id) => ALERTS.withId(state, id));
  return alerts.filter((alert) => hasText(alert, text));
}

/** Returns the name of the alert's check, and the name of its check for failed queries if it has one. */
export function checkNamesOf(state: State, { id, name }: Alert): readonly string[] {
  const other = get(state.definitions, definitionKey('checks', failureCheckName(name)));
  return other?.text.includes(monitorName(id, '')) === true ? [name, other.name] : [name];
}

type Silences = ReadonlyMap<string, readonly (readonly [id: string, silence: Silence])[]>;

/** Reads the mutes in one state, and builds and commits the commands with which a request changes them. */
export class Mutes {
  readonly state: State;
  /** The log time at which the state was read. */
  readonly at: number;
  readonly #c: Context<HttpEnv>;
  readonly #modules: HttpModules;
  #byName: Silences = new Map();

  private constructor(c: Context<HttpEnv>, modules: HttpModules) {
    [this.#c, this.#modules] = [c, modules];
    [this.state, this.at] = [modules.node.view().state, logTimeNow(modules.node)];
  }

  static async read(c: Context<HttpEnv>, modules: HttpModules): Promise<Mutes> {
    const mutes = new Mutes(c, modules);
    mutes.#byName = await c.get('work').steps(silencesByName(mutes.state, mutes.at));
    return mutes;
  }

  leftMs(name: string): number {
    const silences = this.#byName.get(name) ?? [];
    return silences.reduce(
      (ms, [, each]) => Math.max(ms, each.endsAt - clientTimeOf(this.at, each)),
      0,
    );
  }

  /** Whether a silence or one of the alert's scheduled mutes is active. */
  isMuted(alert: Alert): boolean {
    const intervals = this.state.config?.command.config.timeIntervals ?? [];
    const holds = (name: string): boolean => {
      const interval = intervals.find((each) => each.name === name);
      return interval !== undefined && intervalHolds(interval, this.at, localTimeOf(this.#modules));
    };
    return this.#byName.has(alert.name) || schedulesOf(alert).some(holds);
  }

  /**
   * Yields the commands that mute these checks for `durationMs`. They replace this API's earlier mutes, and leave other
   * silences alone.
   */
  *set(names: readonly string[], durationMs: number): Generator<Command> {
    const { node, random } = this.#modules;
    const now = clientTime(node);
    const actor = this.#c.get('actor');
    for (const name of names) {
      const [[id, old] = ['', undefined], ...others] = this.#own(name);
      for (const [other] of others) yield { kind: 'expireSilence', id: other, actor };
      yield {
        kind: 'silence',
        id,
        freshId: random.uuid(),
        matchers: [{ name: 'alertname', op: '=', value: name }],
        startsAt: old?.startsAt ?? now,
        endsAt: now + Math.ceil(durationMs),
        createdBy: actorText(actor),
        comment: COMMENT,
        annotations: [],
        actor,
      };
    }
  }

  /** Yields the commands that unmute these checks. With `own`, only the silences that this API created are expired. */
  *ended(names: readonly string[], which: 'own' | 'all'): Generator<Command> {
    for (const name of names) {
      const silences = which === 'own' ? this.#own(name) : (this.#byName.get(name) ?? []);
      for (const [id] of silences) yield { kind: 'expireSilence', id, actor: this.#c.get('actor') };
    }
  }

  /** Commits the commands. Resolves to null on success, or else to the error response. */
  async commit(commands: Iterable<Command>): Promise<Response | null> {
    const all = [...commands];
    for (let done = 0; done < all.length; done += SILENCES_PER_ENTRY) {
      const proposed = await this.#modules.node.propose(all.slice(done, done + SILENCES_PER_ENTRY));
      if (proposed.ok) continue;
      const part = done === 0 ? '' : ` (already committed: ${done} of ${all.length} silences)`;
      return refusalResponse(this.#c, { ...proposed, message: proposed.message + part });
    }
    return null;
  }

  #own(name: string): readonly (readonly [id: string, silence: Silence])[] {
    return (this.#byName.get(name) ?? []).filter(([, { comment }]) => comment === COMMENT);
  }
}

function* silencesByName(state: State, at: number): Interruptible<Silences> {
  const byName = new Map<string, (readonly [string, Silence])[]>();
  for (const entry of entries(state.silences)) {
    yield;
    const [only, second] = entry[1].matchers;
    if (only?.name !== 'alertname' || only.op !== '=' || second !== undefined) continue;
    if (silenceStatus(entry[1], at) !== 'active') continue;
    addToList(byName, only.value, entry);
  }
  return byName;
}
