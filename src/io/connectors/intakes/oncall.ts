/**
 * Reads the bodies that Grafana OnCall's webhooks took: OnCall's own fields, Kapacitor's alerts, and the alerts of
 * Grafana's legacy alerting. It is the last format that is tried, so any other object opens an alert too.
 */

import { firstText, textOf, timeOf, wordOf, type Fields, type Read } from './draft.ts';

const KAPACITOR_LEVELS: readonly unknown[] = ['OK', 'INFO', 'WARNING', 'CRITICAL'];

function isKapacitor(body: Fields): boolean {
  return KAPACITOR_LEVELS.includes(body['level']) && 'id' in body;
}

/** Returns the id that the body has in one of these formats, or the empty string. */
export function onCallIdOf(body: Fields): string {
  return firstText(body['alert_uid'], isKapacitor(body) ? body['id'] : body['ruleName']);
}

export function readOnCall(body: Fields): Read {
  const level = isKapacitor(body) ? wordOf(body['level']).toLowerCase() : '';
  const id = onCallIdOf(body);
  const state = firstText(body['state'], level).toLowerCase();
  if (state === 'ok' || (state === 'resolved' && id !== '')) {
    return id === ''
      ? { refusal: 'alert_uid is missing: send the same alert_uid when the alert opens and closes' }
      : [{ action: 'close', id, data: body }];
  }
  return [
    {
      action: 'trigger',
      id,
      data: body,
      severity: firstText(body['severity'], level),
      summary: wordOf(body['title']),
      description: textOf(body['message']),
      urls: [body['link_to_upstream_details'], body['ruleUrl'], body['url']].map(wordOf),
      // Kapacitor's `time` is the start of the problem only in the first event after a recovery.
      senderAt: body['previousLevel'] === 'OK' ? timeOf(body['time']) : 0,
    },
  ];
}
