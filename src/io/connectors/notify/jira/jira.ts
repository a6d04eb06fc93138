/**
 * Maintains one Jira issue for each group of alerts. The issue is created when alerts fire, updated afterwards, and
 * moved through the workflow transitions that the settings name.
 *
 * The issue is found by a label that contains the group's incident key. A new issue takes seconds to appear in Jira's
 * search. To avoid duplicates, the issue's key is stored as the receipt of the delivery, and after an unknown outcome
 * the integration waits before it creates an issue.
 */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import { goJson } from '../go-json.ts';
import { httpDialogue, readUrl, type ResponseOutcome } from '../http-integration.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { readableFrom } from '../readable-message.ts';
import { JiraClient, Refused, type Issue } from './client.ts';
import { incidentLabel, issueFields, type JiraSettings } from './issue.ts';
import { jiraSchema } from './schema.ts';

/**
 * How long after an unknown outcome to wait for the issue to appear in the search. Most changes appear within seconds,
 * and a longer wait would delay an issue that was in fact never created.
 */
const SEARCH_LAG_MS = 30_000;
const SEARCH_PAUSE_MS = 3_000;

export const jira = httpDialogue({
  schema: jiraSchema,
  repeatability: 'freely',
  extractReadable: readableFrom(
    'fields.summary',
    'fields.description',
    'fields.description.content.*.content.*.text',
  ),
  url: (settings) => readUrl('api_url', settings.api_url, undefined),
  // The preview always shows the creation of an issue, because only a search could tell whether one exists.
  preview: (delivery, settings, texts) => ({
    headers: {},
    body: Buffer.from(goJson({ fields: issueFields(delivery, settings, texts, true) })),
  }),
  converse: async (ask, delivery, settings, { texts }) => {
    const home = await readUrl('api_url', settings.api_url, undefined);
    const client = new JiraClient(ask, home, settings.api_type, texts.adjustments);
    try {
      return await keepIssue(client, delivery, settings, texts);
    } catch (error) {
      if (error instanceof Refused) return error.outcome;
      throw error;
    }
  },
});

async function keepIssue(
  client: JiraClient,
  delivery: Delivery,
  settings: JiraSettings,
  texts: NotificationTexts,
): Promise<ResponseOutcome> {
  const isFiring = texts.data.Status === 'firing';
  const project = texts.exact(settings.project ?? '');
  const transition = (isFiring ? settings.reopen_transition : settings.resolve_transition) ?? '';
  const { id, key } = delivery.receipt?.['project'] === project ? delivery.receipt : {};
  let issue = await client.find(searchFor(delivery, settings, texts), id);
  // The search index may still list an issue that has just been closed. Without a reopen transition, a new issue is
  // needed.
  if (isFiring && issue?.isDone === true && transition === '') issue = null;
  if (issue === null && key !== undefined) {
    const known = await client.read(key, incidentLabel(delivery));
    // Use the known issue only if it is open. Whether a closed issue is reopened depends on conditions that only the
    // search applies.
    if (known?.isDone === false) issue = known;
  }
  if (issue !== null) {
    await client.update(issue, issueFields(delivery, settings, texts, false));
    if (isFiring === issue.isDone && transition !== '') await client.move(issue, transition);
    return deliveredOutcome(issue, project);
  }
  if ((delivery.uncertainForMs ?? Infinity) < SEARCH_LAG_MS) {
    const detail =
      'an earlier attempt may have created the issue; waiting for the search to show it';
    return { result: 'retry', detail, retryAfterMs: SEARCH_PAUSE_MS };
  }
  if (!isFiring) {
    return { result: 'delivered', detail: 'resolved, and there is no issue to change' };
  }
  return deliveredOutcome(
    await client.create(issueFields(delivery, settings, texts, true)),
    project,
  );
}

function deliveredOutcome(issue: Issue | null, project: string): ResponseOutcome {
  if (issue === null) return { result: 'delivered' };
  const { id, key } = issue;
  return { result: 'delivered', receipt: { key, project, ...(id === '' ? {} : { id }) } };
}

/** Returns the JQL query for the issue of a group. It excludes issues that were closed with `wont_fix_resolution`. */
function searchFor(
  delivery: Delivery,
  settings: JiraSettings,
  { data, exact }: NotificationTexts,
): string {
  const { wont_fix_resolution: givenUp = '', reopen_transition: reopen = '' } = settings;
  const minutes = Math.floor((settings.reopen_duration ?? 0) / MINUTE_MS);
  const isReopened = data.Status === 'firing' && reopen !== '' && minutes > 0;
  const conditions = [
    ...(givenUp === '' ? [] : [`(resolution is EMPTY or resolution != ${quote(givenUp)})`]),
    isReopened
      ? `(resolutiondate is EMPTY OR resolutiondate >= -${minutes}m)`
      : 'statusCategory != Done',
    `project=${quote(exact(settings.project ?? ''))}`,
    `labels=${quote(incidentLabel(delivery))}`,
  ];
  return `${conditions.join(' and ')} order by status ASC,resolutiondate DESC`;
}

function quote(text: string): string {
  return JSON.stringify(text);
}
