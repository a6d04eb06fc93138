/**
 * The texts of a notification: the templates of its receiver, rendered with its data.
 *
 * Promise: a rendering is bounded, for every template (`TEMPLATE_LIMITS`). A template that fails
 * does not prevent the notification: its text is replaced, and the outcome has the reason.
 */

import type { Clock, Delivery } from '../ports.ts';
import { dataValue, dataValueInSteps, type TemplateData } from '../template/data.ts';
import { TemplateError } from '../template/errors.ts';
import { TEMPLATE_LIMITS } from '../template/limits.ts';
import { htmlEscaped } from '../template/quoting.ts';
import type { GoValue, Zones } from '../template/values.ts';
import { inParts, turnToRender } from './long-work.ts';
import { templateData, templateDataInSteps } from './template-data.ts';
import { DEFAULTS, templatesOf } from './template-set.ts';

export interface NotificationTexts {
  /** What the templates are about. */
  readonly data: TemplateData;
  /**
   * Renders a text such as `{{ template "slack.default.title" . }}`. One that fails gives `instead`: a
   * line that names the group and the fault, unless given.
   */
  readonly text: (template: string, instead?: string) => string;
  /** The same for HTML: each value is escaped for the place where it stands. */
  readonly html: (template: string, instead?: string) => string;
  /**
   * Renders a text without a possible replacement, such as a URL or a key. Throws {@link
   * TemplateError}, which ends the notification.
   */
  readonly exact: (template: string) => string;
  /** The reasons for replaced texts, so far. */
  readonly faults: readonly string[];
}

/** Alerts of a text that takes too long with all of them. */
const SHOWN_MAX = 200;

export interface TextsModules {
  readonly clock: Pick<Clock, 'now'>;
  readonly zones: Zones;
}

type Described = Pick<Delivery, 'externalUrl' | 'notification' | 'templates'>;

/** The texts of a notification that may be about thousands of alerts. */
export async function preparedTexts(
  delivery: Described,
  modules: TextsModules,
): Promise<NotificationTexts> {
  const { externalUrl, notification } = delivery;
  const data = await inParts(templateDataInSteps(notification, externalUrl));
  const isLarge = notification.alerts.length > SHOWN_MAX;
  const value = isLarge ? await inParts(dataValueInSteps(data)) : undefined;
  await turnToRender();
  return notificationTexts(delivery, modules, data, value);
}

/** `data` is that of the notification, and `value` the same for its templates: made when it is needed. */
export function notificationTexts(
  delivery: Described,
  { clock, zones }: TextsModules,
  data = templateData(delivery.notification, delivery.externalUrl),
  value?: GoValue,
): NotificationTexts {
  const { externalUrl, notification, templates: files } = delivery;
  const budget = { used: 0, limit: TEMPLATE_LIMITS.notificationSteps };
  const context = { nowMs: clock.now(), zones };
  const faults: string[] = [];
  let made = value;
  const dot = (): GoValue => (made ??= dataValue(data));
  const render = (type: 'text' | 'html', template: string): string => {
    const isSpent = budget.used > budget.limit;
    // Each text has its own time limit, so that a title is not affected by a slow text before it.
    const own = isSpent ? { used: 0, limit: TEMPLATE_LIMITS.shortSteps } : budget;
    return templatesOf(files)[type](template, dot(), { ...context, budget: own });
  };
  const lenient =
    (type: 'text' | 'html') =>
    (template: string, instead?: string): string => {
      try {
        return render(type, template);
      } catch (error) {
        if (!(error instanceof TemplateError)) throw error;
        faults.push(error.message);
        if (instead !== undefined) return instead;
        const { length } = notification.alerts;
        if (error.overLimit && length > SHOWN_MAX) return shortened(type, template);
        return summary(type, error);
      }
    };
  /** A group of thousands of alerts: shows some of them. */
  const shortened = (type: 'text' | 'html', template: string): string => {
    const { alerts } = notification;
    const some = dataValue(templateData(notification, externalUrl, alerts.slice(0, SHOWN_MAX)));
    try {
      const own = { used: 0, limit: TEMPLATE_LIMITS.shownSteps };
      const text = templatesOf(files)[type](template, some, { ...context, budget: own });
      return `Shows ${SHOWN_MAX} of ${alerts.length} alerts.\n${text}`;
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      return summary(type, error);
    }
  };
  const summary = (type: 'text' | 'html', { message }: TemplateError): string => {
    const text = `${DEFAULTS.text(SUMMARY, dot(), context)} (${message})`;
    return type === 'html' ? htmlEscaped(text) : text;
  };
  return {
    data,
    text: lenient('text'),
    html: lenient('html'),
    exact: (template) => render('text', template),
    faults,
  };
}

const SUMMARY = '{{ template "__subject" . }}';
