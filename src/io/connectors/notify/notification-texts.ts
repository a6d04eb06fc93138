/**
 * Renders the templates of an integration's settings with the data of one notification.
 *
 * All templates of a notification share one budget for execution and output (`TEMPLATE_LIMITS`). A failing template
 * does not prevent the notification: its output is replaced, and the outcome gives the reason.
 */

import { runInSlices, turnToRender } from '#base/lib/long-work.ts';
import { cutText } from '#base/lib/text/cut-labels.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Spend } from '#base/template/alert-texts.ts';
import { allowanceOf, Budget } from '#base/template/budget.ts';
import { defaultTemplates } from '#base/template/defaults.ts';
import { TemplateError } from '#base/template/errors.ts';
import { TEMPLATE_LIMITS } from '#base/template/limits.ts';
import type { OnCallData } from '#base/template/on-call-data.ts';
import { escapeHtml } from '#base/template/quoting.ts';
import { routeLabelRenderer } from '#base/template/route-labels.ts';
import type { Frame } from '#base/template/summary-data.ts';
import type { Allowance, GoValue, RenderContext, Zones } from '#base/template/values.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import { isSilent } from '#fold/alerting/on-call/urgency.ts';
import type { NotifiedAlert } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { labelsObject } from '#views/views.ts';
import { byPriority } from './alert-priority.ts';
import { shownAlerts } from './shown-alerts.ts';
import { isAcknowledgedDigest } from './summary/digest.ts';
import {
  onCallData,
  templateData,
  templateDataInterruptibly,
  templateValue,
  type GroupData,
  type Summary,
} from './template-data.ts';
import { callsOnlyDefault, summaryTemplatesOf, templatesOf } from './template-set.ts';
import { isUrgent, keepsPriority } from './urgency.ts';

export interface NotificationTexts {
  /** The data about the whole group that templates can read. */
  readonly data: GroupData;
  readonly alerts: readonly NotifiedAlert[];
  /**
   * Renders a template such as `{{ template "slack.default.title" . }}`. If it fails, returns `instead` or, without
   * that, a line that names the group and the error.
   */
  readonly text: (template: string, instead?: string) => string;
  /** Like `text`, but for HTML: each value is escaped according to its context. */
  readonly html: (template: string, instead?: string) => string;
  /**
   * Like `text`, for a channel that reads Markdown although its default text is plain. Tocsin's own texts pass through
   * `escape`, so that a name or a summary in them cannot become a link.
   */
  readonly markdown: (template: string, escape: (text: string) => string) => string;
  /**
   * Renders a template for which no replacement would work, such as a URL or a key. If it fails, throws {@link
   * TemplateError}, and the notification is rejected.
   */
  readonly exact: (template: string) => string;
  /** Calls `render`. The default bodies that it renders leave out what `frame` shows. */
  readonly within: <Result>(frame: Frame, render: () => Result) => Result;
  /** Whether a setting renders one of Tocsin's texts unchanged. Only such a text gets buttons with links. */
  readonly isTocsinText: (template: string) => boolean;
  /** Returns the URL for a button that opens the runbook, or undefined if the text of this setting gets no such button. */
  readonly runbookUrlFor: (template: string) => string | undefined;
  /** See `urgency.ts`. */
  readonly isUrgent: boolean;
  readonly isSilent: boolean;
  readonly keepsPriority: boolean;
  /** What the colour of the message shows. A notice, or an end without a recovery, looks neither like a page nor like a recovery. */
  readonly look: 'firing' | 'resolved' | 'notice';
  /** The errors of the templates that have failed so far. */
  readonly faults: readonly string[];
  /** Notes on what was truncated or replaced to fit the service, such as "subject cut". The outcome lists them. */
  readonly adjustments: Set<string>;
}

/** If a template exceeds its budget with all alerts of the group, it is rendered again with only this many. */
const SHOWN_MAX = 200;

export interface TextsModules {
  readonly clock: Pick<Clock, 'now'>;
  readonly zones: Zones;
}

type Described = Pick<
  Delivery,
  | 'ackUrl'
  | 'definedLabels'
  | 'externalUrl'
  | 'notification'
  | 'routeLabels'
  | 'state'
  | 'templates'
> & {
  /** Present if the default texts are made of a summary. */
  readonly summary?: Summary;
  readonly remarks?:
    | Pick<OnCallData, 'ended' | 'note' | 'reassignedBy' | 'reassignedTo'>
    | undefined;
};

/**
 * Like {@link notificationTexts}, but yields to the event loop while it prepares the data, because a group may have
 * thousands of alerts.
 */
export async function preparedTexts(
  delivery: Described,
  modules: TextsModules,
): Promise<NotificationTexts> {
  const { externalUrl, notification } = delivery;
  const data = await runInSlices(templateDataInterruptibly(notification, externalUrl));
  await turnToRender();
  return notificationTexts(delivery, modules, data);
}

/** Returns the renderers for a notification. Pass `group` if its template data has already been computed. */
export function notificationTexts(
  delivery: Described,
  { clock, zones }: TextsModules,
  group = templateData(delivery.notification, delivery.externalUrl),
): NotificationTexts {
  const { notification, templates: files } = delivery;
  const templates = delivery.summary === undefined ? templatesOf : summaryTemplatesOf;
  const budget = new Budget(TEMPLATE_LIMITS.notification);
  const faults: string[] = [];
  const outside = { nowMs: clock.now(), zones };
  const labelled = withRouteLabels(group, delivery, outside, faults);
  const onCall = onCallData(notification, delivery.ackUrl);
  const Tocsin = delivery.remarks === undefined ? onCall : { ...onCall, ...delivery.remarks };
  const data =
    Tocsin === undefined ? labelled : { ...labelled, Tocsin, shown: shownAlerts(delivery) };
  const { RouteLabels } = data;
  const context = { ...outside, routeLabel: (name: string): string => RouteLabels[name] ?? '' };
  /** The share of the budget for the template that is being rendered. */
  let own: Allowance | undefined;
  const spend = (steps: number): void => {
    if (own !== undefined) own.used += steps;
  };
  const rendered = (template: string, steps: number, render: (context: RenderContext) => string) =>
    budget.spendOn(template, steps, (allowance) => {
      own = allowance;
      return render({ ...context, allowance });
    });
  let made: GoValue = null;
  let frame: Frame | undefined;
  const dot = (): GoValue => {
    // Drop the template data as soon as the attempt awaits anything. So only one attempt at a time holds this memory.
    if (made === null) queueMicrotask(() => (made = null));
    return (made ??= templateValue(
      data,
      notification.alerts,
      spend,
      delivery.summary,
      undefined,
      frame,
    ));
  };
  let stepsLeft: number = TEMPLATE_LIMITS.notificationSteps;
  const render = (type: 'text' | 'html', template: string): string => {
    const value = template.includes('{{') ? dot() : null;
    // Every template gets a minimum budget, so that a title still renders after a slow body has used up the rest.
    const steps = Math.max(TEMPLATE_LIMITS.shortSteps, Math.floor(stepsLeft));
    try {
      return rendered(template, steps, (each) => templates(files)[type](template, value, each));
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
        return replacement(type, error);
      }
    };
  const markdown: NotificationTexts['markdown'] = (template, escape) => {
    // Without Tocsin's data, the message stays as Alertmanager sends it.
    if ((Tocsin ?? delivery.summary) === undefined) return lenient('text')(template);
    if (callsOnlyDefault(template, files)) return escape(lenient('text')(template));
    // The user's template has its own markup, so only the data that Tocsin has worded is escaped.
    const escaped = { ...data, Tocsin: Tocsin && withEscapedTexts(Tocsin, escape) };
    made = templateValue(escaped, notification.alerts, spend, delivery.summary, escape, frame);
    const text = lenient('text')(template);
    made = null;
    return text;
  };
  const within: NotificationTexts['within'] = (around, renderBody) => {
    if (delivery.summary === undefined) return renderBody();
    [frame, made] = [around, null];
    try {
      return renderBody();
    } finally {
      [frame, made] = [undefined, null];
    }
  };
  const isTocsinText = (template: string): boolean =>
    delivery.summary !== undefined && callsOnlyDefault(template, files);
  let someAlerts: GoValue = null;
  /** Renders a template with only {@link SHOWN_MAX} alerts of a large group, preferring one of each alert name. */
  const shortened = (type: 'text' | 'html', template: string): string => {
    if (someAlerts === null) queueMicrotask(() => (someAlerts = null));
    const some = (someAlerts ??= valueOfSome(delivery, data, spend));
    try {
      const text = rendered(template, TEMPLATE_LIMITS.shownSteps, (each) =>
        templates(files)[type](template, some, each),
      );
      return `Shows ${SHOWN_MAX} of ${notification.alerts.length} alerts.\n${text}`;
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      return replacement(type, error);
    }
  };
  let title: string | undefined;
  const replacement = (type: 'text' | 'html', { message }: TemplateError): string => {
    const link = Tocsin?.ackURL === undefined ? '' : ` Acknowledge: ${Tocsin.ackURL}`;
    title ??= cutText(defaultTemplates().text(SUMMARY, dot(), context), SUMMARY_PART_MAX);
    const text = `${title} (${cutText(message, SUMMARY_PART_MAX)})${link}`;
    return type === 'html' ? escapeHtml(text) : text;
  };
  const isNeutral =
    isNotice(notification.reason) ||
    isAcknowledgedDigest(notification) ||
    (data.Status === 'resolved' && Tocsin?.ended !== undefined);
  return {
    data,
    alerts: notification.alerts,
    text: lenient('text'),
    html: lenient('html'),
    markdown,
    exact: (template) => render('text', template),
    within,
    isTocsinText,
    runbookUrlFor: (template) =>
      isTocsinText(template) ? delivery.summary?.runbookUrl?.() : undefined,
    faults,
    adjustments: new Set(),
    isUrgent: isUrgent(notification),
    isSilent: isSilent(notification),
    keepsPriority: keepsPriority(notification),
    look: isNeutral ? 'notice' : data.Status,
  };
}

function withEscapedTexts(data: OnCallData, escape: (text: string) => string): OnCallData {
  const { acknowledged, note, reassignedBy, reassignedTo, shift } = data;
  const authors = Object.entries(acknowledged ?? {}).map(
    ([key, name]) => [key, escape(name)] as const,
  );
  return {
    ...data,
    acknowledged: acknowledged && Object.fromEntries(authors),
    shift: shift && { ...shift, text: escape(shift.text) },
    reassignedBy: reassignedBy && escape(reassignedBy),
    reassignedTo: reassignedTo && escape(reassignedTo),
    note: note && { text: escape(note.text), author: escape(note.author) },
  };
}

/** Returns the template's dot (its root value) with only {@link SHOWN_MAX} of the notification's alerts. */
function valueOfSome(
  { notification, summary }: Described,
  { ExternalURL, RouteLabels, shown, Tocsin }: GroupData,
  spend: Spend,
): GoValue {
  const { alerts } = notification;
  const chosen = new Set(runToCompletion(byPriority(alerts)).slice(0, SHOWN_MAX));
  const some = alerts.filter((alert) => chosen.has(alert));
  const data = { ...templateData(notification, ExternalURL, some), RouteLabels, shown, Tocsin };
  return templateValue(data, some, spend, summary);
}

/**
 * Renders the route labels and adds them to `data`. As in Alertmanager, their templates see `unknown` as the
 * notification reason, and a label whose template fails is left out.
 */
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
    // A route label defined through the API may use only the default templates. A template file may hold a secret,
    // which an API user must not be able to print.
    templates: defined.has(name) ? defaultTemplates() : templatesOf(templates),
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

/** In the line that replaces a failed template, the title and the error are each truncated to this length. */
const SUMMARY_PART_MAX = 1_024;

const SUMMARY = '{{ template "__title" . }}';
