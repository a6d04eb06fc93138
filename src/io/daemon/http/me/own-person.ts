/** Looks up the person of a request with everything that the routes below `/me` need, and serves the two that only read. */

import type { Context } from 'hono';
import { durationText } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { hasScope } from '#base/ports/principal.ts';
import { channelTraits } from '#commands/config/channel-traits.ts';
import { integrationKey, type Integration, type Receiver } from '#commands/config/config.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import { CODE_TRIES_MAX } from '#commands/on-call/channel-codes.ts';
import { linkKeyOf } from '#fold/alerting/on-call/acks.ts';
import { noPersonText } from '#service/actions/may-act.ts';
import type { OwnChannel, OwnChannels, OwnOverview, PendingCode } from '#service/api/people/me.ts';
import { settingsOf } from '#state/config/settings.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { ChannelCode } from '#state/tables/on-call/channel-codes.ts';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime, type HttpModules } from '../modules.ts';
import { principalOf } from '../tocsin/identity.ts';
import type { Situation } from './plan-channels.ts';
import {
  providedTypes,
  shownChannel,
  storedChannels,
  TYPES,
  type Written,
} from './stored-channels.ts';

export interface OwnPerson extends Situation {
  readonly name: string;
  readonly model: Receiver;
  /** The version of the person's definition, or null if the configuration file defines the person. */
  readonly version: number | null;
  /** The state in which all of this was looked up. */
  readonly state: State;
}

/** Returns the client's person, or the response with 403 if the client has no person. */
export async function ownPerson(
  c: Context<HttpEnv>,
  modules: HttpModules,
): Promise<OwnPerson | Response> {
  const providers = await modules.definitions.providers();
  const { state } = modules.node.view();
  const { actor, matchedPerson, person } = principalOf(c, modules);
  const config = state.config?.command.config;
  const people = config?.receivers.filter(({ isPerson }) => isPerson === true) ?? [];
  const model = people.find((each) => each.name === (person ?? matchedPerson));
  if (model === undefined) return problem(c, 403, noPersonText(actor));
  const row = get(state.definitions, definitionKey('people', model.name));
  return {
    name: model.name,
    model,
    version: row?.version ?? null,
    state,
    person: JSON.parse(row?.text ?? '{}') as Written,
    others: people.filter((each) => each !== model),
    providers,
    tagKey: linkKeyOf(state) ?? '',
  };
}

/** Returns the client's person if the API defines it, or else the response that refuses the request. */
export async function ownPersonOfApi(
  c: Context<HttpEnv>,
  modules: HttpModules,
): Promise<(OwnPerson & { readonly version: number }) | Response> {
  const own = await ownPerson(c, modules);
  if (own instanceof Response) return own;
  const { name, tagKey, version } = own;
  if (version === null) {
    const why = `the configuration file defines the person ${JSON.stringify(name)}`;
    return problem(c, 409, `${why}: ask an administrator to change your channels there`);
  }
  // The leader makes the key within a moment of the first person of the API.
  if (tagKey === '') return problem(c, 503, 'the cluster has no secret key yet; retry later');
  return { ...own, version };
}

export function shownChannels({
  person,
  providers,
  tagKey,
}: Pick<Situation, 'person' | 'providers' | 'tagKey'>): readonly OwnChannel[] {
  const stored = storedChannels(person, providers);
  return stored.map((each) => shownChannel(each, stored, tagKey));
}

/** Returns the code that the client can still verify, or else the reason why there is no such code. */
export function waitingCode(
  c: Context<HttpEnv>,
  { node }: HttpModules,
  { name, state, version }: OwnPerson,
): ChannelCode | string {
  const code = get(state.channelCodes, name);
  if (code?.user !== c.get('actor').name) return 'no code waits for you';
  if (code.version !== version) return 'your profile has changed since the code was sent';
  if (code.endsAt <= clientTime(node)) return 'the code has expired';
  return code.attempts.length < CODE_TRIES_MAX ? code : `the code has had ${CODE_TRIES_MAX} tries`;
}

export function pendingJson({ attempts, endsAt, to, type }: ChannelCode): PendingCode {
  return { type, to, endsAt: timeText(endsAt), triesLeft: CODE_TRIES_MAX - attempts.length };
}

export async function getChannels(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const own = await ownPersonOfApi(c, modules);
  if (own instanceof Response) return own;
  return c.json({ channels: shownChannels(own) } satisfies OwnChannels);
}

export async function getOverview(
  c: Context<HttpEnv>,
  modules: HttpModules,
  hasAccounts: boolean,
): Promise<Response> {
  const own = await ownPerson(c, modules);
  if (own instanceof Response) return own;
  const { model, name, person, providers, tagKey, version } = own;
  const canChange = version !== null && tagKey !== '';
  const stored = canChange ? storedChannels(person, providers) : [];
  const integrations = model.integrations
    .toSorted((a, b) => (a.afterMs ?? 0) - (b.afterMs ?? 0))
    .map((each) => {
      const channel = stored.find(
        ({ position, type }) => position === each.position && TYPES[type].integration === each.type,
      );
      return {
        integration: integrationKey(name, each),
        title: titleOf(each),
        ...(each.afterMs !== undefined && { after: durationText(each.afterMs) }),
        ...(each.urgency !== undefined && { urgency: each.urgency }),
        ...(channel && { channel: shownChannel(channel, stored, tagKey) }),
      };
    });
  const code = waitingCode(c, modules, own);
  // Whoever knows a topic can acknowledge its pages, so a viewer does not get the topic.
  const showsTopics =
    c.req.query('topics') === 'true' &&
    hasAccounts &&
    principalOf(c, modules).person !== null &&
    hasScope(c.get('scopes'), 'silence');
  return c.json({
    person: name,
    isOfFile: version === null,
    types: canChange ? providedTypes(providers) : [],
    ntfyServer: providers.ntfy?.url ?? null,
    integrations,
    ...(showsTopics && { topics: version === null ? [] : model.integrations.flatMap(topicOf) }),
    pending: typeof code === 'string' ? null : pendingJson(code),
  } satisfies OwnOverview);
}

/** Returns the topic of an ntfy channel, and its server without credentials. A topic in a file or a template is left out. */
function topicOf(integration: Integration): NonNullable<OwnOverview['topics']> {
  if (integration.type !== 'ntfy') return [];
  const { api_url: url, topic } = settingsOf(integration);
  const server = typeof url === 'string' ? URL.parse(url) : null;
  if (server === null || typeof topic !== 'string' || !/^[\w-]+$/.test(topic)) return [];
  return [{ server: server.origin, name: topic }];
}

function titleOf(integration: Integration): string {
  const { type } = integration;
  if (type === 'twilio') return settingsOf(integration)['type'] === 'call' ? 'Call' : 'SMS';
  return channelTraits(type)?.title ?? type;
}
