/**
 * Sends notifications to VictorOps (Splunk On-Call). It merges them by the group's incident key, so any attempt is safe
 * to repeat.
 */

import { jsonObject } from '#base/lib/text/json-values.ts';
import { inRunes, inUnits } from '#base/lib/text/truncate.ts';
import { cutTitle } from '../fitted-fields.ts';
import { goMap } from '../go-json.ts';
import {
  classifyByStatus,
  httpIntegration,
  jsonMessage,
  readUrl,
  type HttpAnswer,
  type ResultKind,
} from '../http-integration.ts';
import { readSecret } from '../http-settings.ts';
import { incidentKey } from '../incident.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { readableFrom } from '../readable-message.ts';
import { cutAsAlertmanager, cutText } from '../text-limits.ts';
import { victoropsSchema } from './schema.ts';

const MESSAGE = inRunes(20_480);

/** The limit for every field other than `state_message`. */
const FIELD = inUnits(1_024);

export const victorops = httpIntegration({
  schema: victoropsSchema,
  repeatability: 'freely',
  extractReadable: readableFrom('entity_display_name', 'state_message'),
  url: (settings) => readUrl('api_url', settings.api_url, undefined),
  message: async ({ notification }, settings, texts) => {
    const { exact, text } = texts;
    const key = await readSecret('api_key', settings.api_key, settings.api_key_file);
    const url = await readUrl('api_url', settings.api_url, undefined);
    const home = url.pathname.replace(/\/?$/, '/');
    // The `pathname` setter escapes everything that needs it except the percent sign.
    url.pathname = `${home}${key}/${exact(settings.routing_key ?? '').replaceAll('%', '%25')}`;
    const own = Object.entries(settings.custom_fields ?? {}).map(([name, each]) => [
      name,
      cutText(texts, 'custom field', text(each, ''), FIELD),
    ]);
    const title = text(settings.entity_display_name);
    const body = {
      ...(Object.fromEntries(own) as Record<string, string>),
      message_type: messageType(text(settings.message_type, ''), texts),
      entity_id: incidentKey(notification),
      entity_display_name: cutTitle(texts, 'entity_display_name', title, FIELD),
      state_message: cutAsAlertmanager(
        texts,
        'state_message',
        text(settings.state_message),
        MESSAGE,
      ),
      monitoring_tool: cutText(texts, 'monitoring_tool', text(settings.monitoring_tool, ''), FIELD),
    };
    return { url, ...jsonMessage(goMap(body)), secrets: [key] };
  },
  classify: classifyVictorops,
});

function messageType(wanted: string, { adjustments, data }: NotificationTexts): string {
  if (data.Status !== 'firing') return 'RECOVERY';
  if (['INFO', 'WARNING', 'CRITICAL'].includes(wanted)) return wanted;
  adjustments.add('invalid message_type replaced by CRITICAL');
  return 'CRITICAL';
}

/** VictorOps can report a failure with status 200, so the body is checked too. */
function classifyVictorops(answer: HttpAnswer): ResultKind {
  const resultKind = classifyByStatus(answer);
  const isFailure = jsonObject(answer.body)?.['result'] === 'failure';
  return resultKind === 'delivered' && isFailure ? 'rejected' : resultKind;
}
