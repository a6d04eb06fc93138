/**
 * The texts of a notification: the templates of its receiver, rendered with its data.
 *
 * Promise: all renderings of a notification share one budget (`TEMPLATE_LIMITS`). A template that fails
 * does not prevent the notification: its text is replaced, and the outcome has the reason.
 */

import type { Notification, NotifiedAlert } from '../../projections/state.ts';
import { labelsObject } from '../../projections/views.ts';
import { finished } from '../../projections/store/steps.ts';
import type { Delivery } from '../ports/notifier.ts';
import type { Clock } from '../ports/system.ts';
import type { Spend } from '../template/alert-texts.ts';
import { allowanceOf, Budget } from '../template/budget.ts';
import { TemplateError } from '../template/errors.ts';
import { TEMPLATE_LIMITS } from '../template/limits.ts';
import { htmlEscaped } from '../template/quoting.ts';
import { routeLabelRenderer } from '../template/route-labels.ts';
import type { Allowance, GoValue, RenderContext, Zones } from '../template/values.ts';
import { byPriority } from './alert-priority.ts';
import { isUrgent, keepsPriority } from './urgency.ts';
import { cutText } from '../lib/text/cut-labels.ts';
import { inParts, turnToRender } from '../lib/long-work.ts';
import {
  onCallData,
  templateData,
  templateDataInSteps,
  templateValue,
  type GroupData,
} from './template-data.ts';
import { DEFAULTS } from '../template/defaults.ts';
import { templatesOf } from './template-set.ts';

export interface NotificationTexts {
  /** What the templates are about. */
  readonly data: GroupData;
  readonly alerts: readonly NotifiedAlert[];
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
  /** See `urgency.ts`. */
  readonly isUrgent: boolean;
  readonly keepsPriority: boolean;
  /** The reasons for replaced texts, so far. */
  readonly faults: readonly string[];
  /** What was cut or defaulted to fit the service, such as "subject cut"; the outcome lists it. */
  readonly adjustments: Set<string>;
}

/** Alerts of a text that takes too long with all of them. */
const SHOWN_MAX = 200;

export interface TextsModules {
  readonly clock: Pick<Clock, 'now'>;
  readonly zones: Zones;
}

type Described = Pick<
  Delivery,
  'ackUrl' | 'definedLabels' | 'externalUrl' | 'notification' | 'routeLabels' | 'templates'
>;

/** The texts of a notification that may be about thousands of alerts. */
export async function preparedTexts(
  delivery: Described,
  modules: TextsModules,
): Promise<NotificationTexts> {
  const { externalUrl, notification } = delivery;
  const data = await inParts(templateDataInSteps(notification, externalUrl));
  await turnToRender();
  return notificationTexts(delivery, modules, data);
}

/** `group` is the data of the notification. */
export function notificationTexts(
  delivery: Described,
  { clock, zones }: TextsModules,
  group = templateData(delivery.notification, delivery.externalUrl),
): NotificationTexts {
  const { notification, templates: files } = delivery;
  const budget = new Budget(TEMPLATE_LIMITS.notification);
  const faults: string[] = [];
  const outside = { nowMs: clock.now(), zones };
  const labelled = withRouteLabels(group, delivery, outside, faults);
  const Tocsin = onCallData(notification, delivery.ackUrl);
  const data = Tocsin === undefined ? labelled : { ...labelled, Tocsin };
  const { RouteLabels } = data;
  const context = { ...outside, routeLabel: (name: string): string => RouteLabels[name] ?? '' };
  /** The allowance of the text that is being rendered. */
  let own: Allowance | undefined;
  const spend = (steps: number): void => void (own && (own.used += steps));
  const rendered = (template: string, steps: number, render: (context: RenderContext) => string) =>
    budget.spendOn(template, steps, (allowance) => {
      own = allowance;
      return render({ ...context, allowance });
    });
  let made: GoValue = null;
  const dot = (): GoValue => {
    // It is not kept while the attempt waits, so that only one of all attempts holds its memory.
    if (made === null) queueMicrotask(() => (made = null));
    return (made ??= templateValue(data, notification.alerts, spend));
  };
  let stepsLeft: number = TEMPLATE_LIMITS.notificationSteps;
  const render = (type: 'text' | 'html', template: string): string => {
    const value = template.includes('{{') ? dot() : null;
    // A title is still rendered after a slow text has taken all steps.
    const steps = Math.max(TEMPLATE_LIMITS.shortSteps, Math.floor(stepsLeft));
    try {
      return rendered(template, steps, (each) => templatesOf(files)[type](template, value, each));
    } finally {
      stepsLeft -= own?.used ?? 0;
    }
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
  let someAlerts: GoValue = null;
  /** A group of thousands of alerts: shows some of them, with one of each name. */
  const shortened = (type: 'text' | 'html', template: string): string => {
    if (someAlerts === null) queueMicrotask(() => (someAlerts = null));
    const some = (someAlerts ??= valueOfSome(notification, data, spend));
    try {
      const text = rendered(template, TEMPLATE_LIMITS.shownSteps, (each) =>
        templatesOf(files)[type](template, some, each),
      );
      return `Shows ${SHOWN_MAX} of ${notification.alerts.length} alerts.\n${text}`;
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      return summary(type, error);
    }
  };
  let title: string | undefined;
  const summary = (type: 'text' | 'html', { message }: TemplateError): string => {
    const link = Tocsin?.ackURL === undefined ? '' : ` Acknowledge: ${Tocsin.ackURL}`;
    title ??= cutText(DEFAULTS.text(SUMMARY, dot(), context), SUMMARY_PART_MAX);
    const text = `${title} (${cutText(message, SUMMARY_PART_MAX)})${link}`;
    return type === 'html' ? htmlEscaped(text) : text;
  };
  return {
    data,
    alerts: notification.alerts,
    text: lenient('text'),
    html: lenient('html'),
    exact: (template) => render('text', template),
    faults,
    adjustments: new Set(),
    isUrgent: isUrgent(notification),
    keepsPriority: keepsPriority(notification),
  };
}

/** The dot of a template that shows {@link SHOWN_MAX} alerts of a notification. */
function valueOfSome(
  notification: Notification,
  { ExternalURL, RouteLabels, Tocsin }: GroupData,
  spend: Spend,
): GoValue {
  const { alerts } = notification;
  const chosen = new Set(finished(byPriority(alerts)).slice(0, SHOWN_MAX));
  const shown = alerts.filter((alert) => chosen.has(alert));
  const data = { ...templateData(notification, ExternalURL, shown), RouteLabels, Tocsin };
  return templateValue(data, shown, spend);
}

/** As in Alertmanager, labels do not know the reason of the notification, and one that fails is left out. */
function withRouteLabels(
  data: GroupData,
  { definedLabels = [], notification, routeLabels = [], templates }: Described,
  context: RenderContext,
  faults: string[],
): GroupData {
  const RouteLabels = labelsObject(routeLabels);
  if (!routeLabels.some((text) => text.includes('{{'))) return { ...data, RouteLabels };
  const ofFile = allowanceOf(TEMPLATE_LIMITS.routeLabels);
  const ofDefinition = allowanceOf(TEMPLATE_LIMITS.alert);
  let allowance = ofFile;
  const dot = templateValue(
    { ...data, RouteLabels, NotificationReason: 'unknown' },
    notification.alerts,
    (steps) => void (allowance.used += steps),
  );
  const defined = new Set(definedLabels);
  const render = routeLabelRenderer(RouteLabels, dot, (name) => ({
    // A template file may hold a secret, which the author of a definition must not be able to print.
    templates: defined.has(name) ? DEFAULTS : templatesOf(templates),
    context: { ...context, allowance: defined.has(name) ? ofDefinition : ofFile },
  }));
  const rendered = Object.keys(RouteLabels).flatMap((name) => {
    allowance = defined.has(name) ? ofDefinition : ofFile;
    try {
      return [name, render(name)];
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      faults.push(`route label ${JSON.stringify(name)}: ${error.message}`);
      return [];
    }
  });
  return { ...data, RouteLabels: labelsObject(rendered) };
}

/** Characters of the title, and of the fault, in the line that replaces a failed text. */
const SUMMARY_PART_MAX = 1_024;

const SUMMARY = '{{ template "__title" . }}';
