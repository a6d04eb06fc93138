/**
 * Serves `PUT /me/channels` and `POST /me/channels/verify`, with which people change their own channels. A change with a
 * new destination waits, sealed in the state, until the person sends back the code that this destination has got.
 */

import type { Context } from 'hono';
import { counted } from '#base/lib/text/counted.ts';
import { warningFields } from '#base/lib/text/form-messages.ts';
import { MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import type { Warning } from '#base/ports/forms.ts';
import {
  CODE_MS,
  CODE_TRIES_MAX,
  CODE_WINDOW_MS,
  CODES_MAX,
  type IssueCode,
} from '#commands/on-call/channel-codes.ts';
import { recentCodes } from '#fold/admin/definitions/channel-codes.ts';
import { codeSchema, type ChangedChannels, type OwnChannel } from '#service/api/people/me.ts';
import { get } from '#state/store/table.ts';
import { badRequest, problem, refusalResponse, refusedChange } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime, logTimeNow, type HttpModules } from '../modules.ts';
import { validatedDraft } from '../tocsin/definition-changes.ts';
import { forbidden, principalOf } from '../tocsin/identity.ts';
import { codeSender, newCode, sealChannels, unsealChannels, withoutCode } from './codes.ts';
import {
  ownPersonOfApi,
  pendingJson,
  shownChannels,
  waitingCode,
  type OwnPerson,
} from './own-person.ts';
import { planChannels, quietWarnings, readChannels, type WantedChannel } from './plan-channels.ts';
import { MASK, TYPES, type Written } from './stored-channels.ts';

type Own = OwnPerson & { readonly version: number };

const START_AGAIN = 'save the change again to get a new code';
const UNCONFIRMED = `Twilio has not confirmed that the code has arrived. If it does not come, check the number, and ${START_AGAIN}.`;

/** Returns the client's person if the client may change their channels, or else the response that refuses the request. */
async function personToChange(c: Context<HttpEnv>, modules: HttpModules): Promise<Own | Response> {
  const denied = forbidden(c, modules, 'changeOwnChannels');
  return denied ?? ownPersonOfApi(c, modules);
}

export async function putChannels(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const own = await personToChange(c, modules);
  if (own instanceof Response) return own;
  const given = readChannels(c.get('body'));
  if (!given.ok) return badRequest(c, given);
  const planned = planChannels(given.value, own);
  if (!planned.ok) return badRequest(c, planned);
  const { person, unverified } = planned.value;
  if (unverified === null) return save(c, modules, own, person);
  // Nobody should get a code for a change that would be refused afterwards.
  const valid = await validatedDraft(c, modules, { kind: 'people', name: own.name, value: person });
  if (valid instanceof Response) return valid;
  return sendCode(c, modules, own, { channels: given.value, unverified, warnings: valid.warnings });
}

async function sendCode(
  c: Context<HttpEnv>,
  modules: HttpModules,
  own: Own,
  change: {
    readonly channels: readonly OwnChannel[];
    readonly unverified: WantedChannel;
    readonly warnings: readonly Warning[];
  },
): Promise<Response> {
  const { node, random } = modules;
  const { name, tagKey: clusterKey, version } = own;
  const { to, type } = change.unverified;
  const code = newCode();
  const id = random.uuid();
  const value = codeSender(change.unverified, code);
  const sender = await validatedDraft(c, modules, { kind: 'people', name, value });
  if (sender instanceof Response) return sender;
  if (sender.model.receivers === undefined) throw new Error('a draft has no person');
  const command: IssueCode = {
    kind: 'issueCode',
    person: name,
    id,
    user: c.get('actor').name,
    version,
    type,
    to: TYPES[type].isSecret ? MASK : to,
    sealed: sealChannels(change.channels, { clusterKey, id, code }),
    endsAt: clientTime(node) + CODE_MS,
  };
  const early = tooManyCodes(c, modules, name);
  if (early !== null) return early;
  const proposed = await node.propose([command]);
  if (!proposed.ok) return refusalResponse(c, proposed);
  const issued = get(node.view().state.channelCodes, name);
  // A request on another member may have taken the last code of this hour, or may have replaced this code.
  if (issued?.id !== id)
    return tooManyCodes(c, modules, name) ?? problem(c, 409, 'a later request has got a code');
  const [sent] =
    (await modules.testReceiver(sender.model.receivers, {}, { onlySends: true })) ?? [];
  if (sent?.result === 'rejected' || sent?.result === 'retry')
    return problem(c, 502, `the code could not be sent: ${withoutCode(sent.detail, code)}`);
  const isUnconfirmed = type === 'sms' && sent?.result === 'unconfirmed';
  const warnings = [...change.warnings, ...(isUnconfirmed ? [UNCONFIRMED] : [])];
  const answer: ChangedChannels = { channels: shownChannels(own), pending: pendingJson(issued) };
  return c.json({ ...answer, ...warningFields(warnings) }, 202);
}

/** Returns the response with 429 if the person cannot get another code now, or else null. */
function tooManyCodes(c: Context<HttpEnv>, { node }: HttpModules, name: string): Response | null {
  const now = logTimeNow(node);
  const recent = recentCodes(get(node.view().state.channelCodes, name), now);
  if (recent.length < CODES_MAX) return null;
  const waitMs = Math.min(...recent) + CODE_WINDOW_MS - now;
  c.header('Retry-After', String(Math.ceil(waitMs / SECOND_MS)));
  const wait = counted(Math.ceil(waitMs / MINUTE_MS), 'minute');
  return problem(c, 429, `you have had ${CODES_MAX} codes within an hour; retry in ${wait}`);
}

export async function verifyCode(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const { node, random } = modules;
  const own = await personToChange(c, modules);
  if (own instanceof Response) return own;
  const code = codeSchema.safeParse(c.get('body')).data?.code.replaceAll(/\s/g, '') ?? '';
  if (!/^\d{6}$/.test(code))
    return problem(c, 400, 'code: must be six digits, in a body such as {"code": "123456"}');
  const waiting = waitingCode(c, modules, own);
  if (typeof waiting === 'string') return problem(c, 409, `${waiting}; ${START_AGAIN}`);
  // Count the try before looking at the code. Otherwise many requests at once would each get a guess.
  const { id, sealed } = waiting;
  const attempt = random.uuid();
  const proposed = await node.propose([{ kind: 'tryCode', person: own.name, id, attempt }]);
  if (!proposed.ok) return refusalResponse(c, proposed);
  const tries =
    (get(node.view().state.channelCodes, own.name)?.attempts.indexOf(attempt) ?? -1) + 1;
  if (tries === 0) return problem(c, 409, `the code is no longer valid; ${START_AGAIN}`);
  const channels = unsealChannels(sealed, { clusterKey: own.tagKey, id, code });
  if (channels === null) {
    const left = CODE_TRIES_MAX - tries;
    const next = left === 0 ? START_AGAIN : `you have ${counted(left, 'more try', 'more tries')}`;
    return problem(c, 400, `the code is wrong; ${next}`);
  }
  // Plan again, because a provider may be gone, or another person may have taken the number meanwhile.
  const planned = planChannels(channels, own);
  return planned.ok ? save(c, modules, own, planned.value.person) : badRequest(c, planned);
}

async function save(
  c: Context<HttpEnv>,
  modules: HttpModules,
  own: Own,
  person: Written,
): Promise<Response> {
  const { name, version: expected } = own;
  // `mayAct` has allowed `changeOwnChannels`, and the plan has changed nothing but these channels.
  const principal = { ...principalOf(c, modules), scopes: ['admin'] } as const;
  const changed = await modules.definitions.change(
    () => [{ kind: 'people', name, value: person, expected, onlyIfChanged: true }],
    principal,
  );
  if ('declined' in changed) return changed.declined;
  if (!changed.ok) return refusedChange(c, changed);
  const warnings = [...quietWarnings(person), ...changed.warnings];
  const channels = shownChannels({ ...own, person });
  return c.json({
    channels,
    ...warningFields(warnings),
  } satisfies ChangedChannels);
}
