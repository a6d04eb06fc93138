/** Finds the key of a request, and the intake that has this key. */

import type { Context } from 'hono';
import { keyHashOf } from '#base/lib/key-hash.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Intake } from '#commands/input/intakes.ts';
import { fieldsOf, firstText } from '#connectors/intakes/draft.ts';
import type { IntakeRoute } from '#connectors/intakes/translate.ts';
import { intakeWithKey } from '#state/config/intakes.ts';
import { schemeAndCredentials } from '../auth/authorization.ts';
import { failureOfProposal, type Failure } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { IntakeBody } from './bodies.ts';

/** Returns the key of a request to Opsgenie's API, or the empty string if the request has none. */
export function opsgenieKeyOf(c: Context<HttpEnv>): string {
  const [scheme, credentials] = schemeAndCredentials(c.req.header('authorization') ?? '');
  if (scheme.toLowerCase() === 'geniekey' && credentials !== '') return credentials;
  // `apiKey` comes before the password, because the password may be meant for a proxy.
  const inQuery = c.req.query('apiKey') ?? '';
  // In a query `+` means a space, but no key has a space.
  if (inQuery !== '') return inQuery.replaceAll(' ', '+');
  if (scheme.toLowerCase() !== 'basic') return '';
  const pair = Buffer.from(credentials, 'base64').toString();
  return pair.slice(pair.indexOf(':') + 1).trim();
}

/** How many bytes of a body that cannot be parsed are searched for its key. */
const SEARCHED_BYTES = 65_536;

/**
 * Returns the key of a request to PagerDuty's API, or the empty string if the request has none. The key is also found in
 * a body that cannot be parsed, so that the refusal shows in the status of its intake.
 */
export function pagerDutyKeyOf(c: Context<HttpEnv>, body: IntakeBody): string {
  const inBody = body.ok
    ? fieldsOf(body.value)['routing_key']
    : /"routing_key"\s*:\s*"([^"]+)"/.exec(
        body.bytes?.toString('utf8', 0, SEARCHED_BYTES) ?? '',
      )?.[1];
  return firstText(inBody, c.req.header('x-routing-key'));
}

const KEY_PLACES: Readonly<Record<IntakeRoute, string>> = {
  pagerduty: 'in the field routing_key',
  opsgenie: 'in the header "Authorization: GenieKey KEY"',
  webhook: 'at the end of the path, as in /in/webhook/KEY',
};

export function unknownKey(route: IntakeRoute, problem = 'no intake has this key'): Failure {
  return { status: 401, message: `${problem}: send the key of an intake ${KEY_PLACES[route]}` };
}

/** Returns the intake with this key in the member's own state, which may be behind the leader's state. */
export function knownIntake(node: NodeHandle, key: string): Intake | undefined {
  return key === '' ? undefined : intakeWithKey(node.view().state, keyHashOf(key));
}

/**
 * Returns the intake with this key, or why there is none. A member that does not know the key first catches up with the
 * leader, because senders do not repeat a request after a 401.
 */
export async function findIntake(
  node: NodeHandle,
  route: IntakeRoute,
  key: string,
): Promise<Intake | Failure> {
  if (key === '') return unknownKey(route, 'the key is missing');
  const known = knownIntake(node, key);
  if (known !== undefined) return known;
  const behind = await node.linearizableRead();
  const current = knownIntake(node, key);
  return current ?? (behind === null ? unknownKey(route) : failureOfProposal(behind));
}
