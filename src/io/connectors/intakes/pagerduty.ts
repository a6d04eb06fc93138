/** Reads an event of PagerDuty's Events API v2. */

import { isObject } from '#base/lib/text/json-values.ts';
import { fieldsOf, itemsOf, textOf, wordOf, type Draft, type Fields, type Read } from './draft.ts';

const ACTIONS: ReadonlyMap<string, Draft['action']> = new Map([
  ['trigger', 'trigger'],
  ['acknowledge', 'acknowledge'],
  ['resolve', 'close'],
] as const);

export function readPagerDuty(body: Fields): Read {
  const action = ACTIONS.get(wordOf(body['event_action']).toLowerCase());
  if (action === undefined)
    return { refusal: 'event_action is missing or unknown: send trigger, acknowledge or resolve' };
  const id = wordOf(body['dedup_key']);
  if (action !== 'trigger') {
    return id === ''
      ? { refusal: 'dedup_key is missing: send the dedup_key of the trigger' }
      : [{ action, id, data: body }];
  }
  const payload = fieldsOf(body['payload']);
  const summary = wordOf(payload['summary']);
  if (summary === '')
    return { refusal: 'payload.summary is missing: a trigger must say what is wrong' };
  const details = payload['custom_details'];
  const links = itemsOf(body['links']).map((link) => fieldsOf(link)['href']);
  return [
    {
      action,
      id,
      data: body,
      summary,
      severity: wordOf(payload['severity']),
      source: textOf(payload['source']),
      // A link leads to the problem. `client_url` often leads only to the start page of the sender.
      urls: [...links, body['client_url']].map(wordOf),
      details: {
        component: payload['component'],
        group: payload['group'],
        class: payload['class'],
        ...(isObject(details) ? details : { details }),
      },
    },
  ];
}
