/**
 * Serves `/notifications` of the Hosted Graphite API. Each notification channel is a receiver with one integration.
 *
 * Destinations are secrets. Only the addresses of an email channel can be read back, and no error message quotes a
 * destination.
 */

import type { Context, Hono } from 'hono';
import { MESSAGE_TEXT, WEBHOOK_PAYLOAD } from '#base/lib/channel-texts.ts';
import type { WantedChange } from '#base/ports/definitions.ts';
import { LIMITS } from '#commands/limits.ts';
import type { State } from '#state/state.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import { commit, createdResponse, renamedInUsers } from './changes.ts';
import { bodyOf, choiceOf, invalid, isAbsent, nameOf, textOf, type Form } from './form.ts';
import { Collection, removal, type Item } from './items.ts';
import { matchingAny, pageOf, valuesOf } from './lists.ts';

const SECRET = '<secret>';
const FIELDS = ['type', 'description', 'destination', 'auto_resolve'];

interface ChannelType {
  /** The receiver's key for this integration type, such as `email_configs`. */
  readonly list: string;
  readonly settingsOf: (destination: string) => Form;
  /**
   * Set for services that track incidents. `auto_resolve` then decides whether recoveries are sent. Other types always
   * get them.
   */
  readonly hasIncidents?: true;
}

const TYPES = {
  email: { list: 'email_configs', settingsOf: (to) => ({ to: addressesOf(to) }) },
  pagerduty: {
    list: 'pagerduty_configs',
    settingsOf: (key) => ({ routing_key: key }),
    hasIncidents: true,
  },
  slack: {
    list: 'slack_configs',
    settingsOf: (url) => ({ api_url: urlOf(url), text: MESSAGE_TEXT }),
  },
  webhook: {
    list: 'webhook_configs',
    settingsOf: (url) => ({ url: urlOf(url), payload: WEBHOOK_PAYLOAD }),
  },
  victorops: { list: 'victorops_configs', settingsOf: victorOpsSettings, hasIncidents: true },
  opsgenie: {
    list: 'opsgenie_configs',
    settingsOf: (key) => ({ api_key: key, description: MESSAGE_TEXT }),
  },
  msteams: {
    list: 'msteamsv2_configs',
    settingsOf: (url) => ({ webhook_url: urlOf(url), text: MESSAGE_TEXT }),
  },
} as const satisfies Readonly<Record<string, ChannelType>>;

const TYPE_NAMES = Object.keys(TYPES) as readonly (keyof typeof TYPES)[];

interface ChannelRequest {
  readonly type: keyof typeof TYPES;
  readonly auto_resolve: boolean;
}

export const CHANNELS = new Collection<ChannelRequest>('receivers', 'notification channel');

export function channelRoutes(app: Hono<HttpEnv>, modules: HttpModules): void {
  const { node, random } = modules;
  app.get('/notifications', (c) => list(c, node.view().state));
  // The example in Hosted Graphite's documentation uses the singular path.
  app.on('GET', ['/notifications/:id', '/notification/:id'], (c) =>
    c.json(channelJson(CHANNELS.withId(node.view().state, c.req.param('id')))),
  );
  app.post('/notifications', async (c) => {
    const form = await bodyOf(c, FIELDS);
    const id = random.uuid();
    if (form instanceof Response) return form;
    const changes = changesOf(id, form, null);
    return (await commit(c, modules, () => changes, explain)) ?? createdResponse(c, id);
  });
  app.put('/notifications/:id', async (c) => {
    const form = await bodyOf(c, FIELDS);
    if (form instanceof Response) return form;
    const plan = (state: State): readonly WantedChange[] => {
      const before = CHANNELS.withId(state, c.req.param('id'));
      const whole = { ...channelJson(before), destination: SECRET, ...form };
      const changes = changesOf(before.id, whole, before);
      return [
        ...changes,
        ...renamedInUsers(state, before, nameOf('description', whole.description)),
      ];
    };
    return (await commit(c, modules, plan, explain)) ?? c.json({});
  });
  app.delete('/notifications/:id', async (c) => {
    const plan = (state: State) => [removal(CHANNELS.withId(state, c.req.param('id')).row)];
    return (await commit(c, modules, plan)) ?? c.json({});
  });
}

function list(c: Context<HttpEnv>, state: State): Response {
  const types = valuesOf(c, 'type').map((type) => choiceOf('type', type, TYPE_NAMES));
  const matching = matchingAny(CHANNELS.in(state).values(), [
    [types, ({ request }) => request.type],
    [valuesOf(c, 'description', 'descriptions'), ({ name }) => name],
    [valuesOf(c, 'id'), ({ id }) => id],
  ]);
  const { next, page } = pageOf(c, matching);
  return c.json({ notifications: page.map(channelJson), next_page: next });
}

function channelJson(item: Item<ChannelRequest>) {
  const { auto_resolve, type } = item.request;
  const destination = type === 'email' ? storedSettings(item)['to'] : SECRET;
  return { type, description: item.name, destination, id: item.id, auto_resolve };
}

function storedSettings({ request, row }: Item<ChannelRequest>): Form {
  const receiver = JSON.parse(row.text) as Readonly<Record<string, readonly Form[]>>;
  return receiver[TYPES[request.type].list]?.[0] ?? {};
}

function changesOf(
  id: string,
  form: Form,
  before: Item<ChannelRequest> | null,
): readonly WantedChange[] {
  const type = choiceOf('type', form['type'], TYPE_NAMES);
  const name = nameOf('description', form['description']);
  const request = { type, auto_resolve: flagOf('auto_resolve', form['auto_resolve']) };
  const destination = textOf('destination', form['destination'], LIMITS.seriesName).trim();
  const { hasIncidents, list: key, settingsOf }: ChannelType = TYPES[type];
  const kept = destination === SECRET && before?.request.type === type ? before : null;
  if (kept === null && (destination === '' || destination.includes(SECRET))) {
    throw invalid('destination', `is required: none is stored for the type ${type}`);
  }
  // The integration would execute such a destination as a template.
  if (destination.includes('{{')) throw invalid('destination', 'cannot contain {{');
  const settings = kept === null ? settingsOf(destination) : storedSettings(kept);
  const integration = { ...settings, send_resolved: hasIncidents !== true || request.auto_resolve };
  return CHANNELS.stored(id, request, { name, [key]: [integration] }, before);
}

function explain(message: string): string {
  if (!message.includes('no SMTP')) return message;
  return 'an email channel needs smtp_smarthost and smtp_from under global in the configuration file: set them and reload';
}

function flagOf(field: string, value: unknown): boolean {
  if (isAbsent(value) || typeof value === 'boolean') return value === true;
  if (typeof value === 'string' && /^(?:true|false)$/i.test(value)) return /^t/i.test(value);
  throw invalid(field, 'must be true or false');
}

function urlOf(text: string): string {
  if (/^https?:\/\/\S+$/i.test(text) && URL.canParse(text)) return text;
  throw invalid('destination', 'must be an http or https URL');
}

function addressesOf(text: string): string {
  const isAddress = (each: string): boolean => /^[^\s@]+@[^\s@]+$/.test(each.trim());
  if (text.split(',').every(isAddress) && !/\p{Cc}/u.test(text)) return text;
  throw invalid('destination', 'must be email addresses, separated by commas');
}

/**
 * Parses a VictorOps destination: `KEY`, `KEY/ROUTING_KEY`, or the URL of a REST endpoint that ends with one of these.
 */
function victorOpsSettings(destination: string): Form {
  const url = destination.includes('://') ? new URL(urlOf(destination)) : null;
  const parts = (url?.pathname ?? destination).split('/').filter((part) => part !== '');
  const own = parts.at(-2) === 'alert' ? 1 : 2;
  const [api_key, routing_key = 'default'] = parts.slice(-own);
  if (api_key === undefined || (url === null && parts.length > own)) {
    throw invalid('destination', 'must be API_KEY/ROUTING_KEY, or a URL that ends with them');
  }
  const home = [url?.origin, ...parts.slice(0, -own), ''].join('/');
  return { api_key, routing_key, state_message: MESSAGE_TEXT, ...(url && { api_url: home }) };
}
