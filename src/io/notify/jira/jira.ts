/**
 * Keeps one issue of Jira for each group of alerts: created when alerts fire, updated after that, and moved
 * through the transitions that the settings name.
 *
 * The issue is found by a label with the key of its incident, so that any attempt may be repeated.
 */

import type { Delivery } from '../../ports.ts';
import { httpDialogue, readUrl, type Ask, type Judgement } from '../http-integration.ts';
import { goJson } from '../go-json.ts';
import { incidentKey } from '../incident.ts';
import { judgeByStatus } from '../http-integration.ts';
import { jsonObject } from '../../lib/json-answer.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { issueFields, type JiraSettings } from './issue.ts';
import { jiraSchema } from './schema.ts';

const MINUTE_MS = 60_000;

export const jira = httpDialogue({
  schema: jiraSchema,
  repeatability: 'freely',
  url: (settings) => readUrl('api_url', settings.api_url, undefined),
  converse: async (ask, delivery, settings, { texts }) => {
    const home = await readUrl('api_url', settings.api_url, undefined);
    try {
      return await keepIssue(new Jira(ask, home, settings), delivery, settings, texts);
    } catch (error) {
      if (error instanceof Refused) return error.judgement;
      throw error;
    }
  },
});

async function keepIssue(
  client: Jira,
  delivery: Delivery,
  settings: JiraSettings,
  texts: NotificationTexts,
): Promise<Judgement> {
  const isFiring = texts.data.Status === 'firing';
  const issue = await client.find(searchFor(delivery, settings, texts));
  if (issue === null && !isFiring) {
    return { result: 'delivered', detail: 'resolved, and there is no issue to change' };
  }
  const fields = issueFields(delivery, settings, texts, issue === null);
  if (issue === null) {
    await client.ask('POST', 'issue', { fields });
    return { result: 'delivered' };
  }
  const path = `issue/${issue.key}`;
  await client.ask('PUT', path, { fields });
  if (isFiring !== issue.isDone) return { result: 'delivered' };
  const transition = isFiring ? settings.reopen_transition : settings.resolve_transition;
  if ((transition ?? '') !== '') await client.move(path, transition ?? '');
  return { result: 'delivered' };
}

/** The query for the issue of a group. Issues that were given up are not touched again. */
function searchFor(
  { notification }: Delivery,
  settings: JiraSettings,
  { data, exact }: NotificationTexts,
): string {
  const { wont_fix_resolution: givenUp = '', reopen_transition: reopen = '' } = settings;
  const minutes = Math.floor((settings.reopen_duration ?? 0) / MINUTE_MS);
  const isReopened = data.Status === 'firing' && reopen !== '' && minutes > 0;
  const conditions = [
    ...(givenUp === '' ? [] : [`(resolution is EMPTY or resolution != ${quoted(givenUp)})`]),
    isReopened
      ? `(resolutiondate is EMPTY OR resolutiondate >= -${minutes}m)`
      : 'statusCategory != Done',
    `project=${quoted(exact(settings.project ?? ''))}`,
    `labels=${quoted(`ALERT{${incidentKey(notification)}}`)}`,
  ];
  return `${conditions.join(' and ')} order by status ASC,resolutiondate DESC`;
}

function quoted(text: string): string {
  return JSON.stringify(text);
}

interface Issue {
  readonly key: string;
  /** Whether its status is one of those that end an issue. */
  readonly isDone: boolean;
}

/** Ends an attempt with what the last response means. */
class Refused extends Error {
  readonly judgement: Judgement;

  constructor(judgement: Judgement) {
    super('refused');
    this.judgement = judgement;
  }
}

/** The requests to Jira's REST API. Each throws {@link Refused} unless it is accepted. */
class Jira {
  readonly #ask: Ask;
  readonly #home: URL;
  readonly #type: string;

  constructor(ask: Ask, home: URL, { api_type: type }: JiraSettings) {
    this.#ask = ask;
    this.#home = home;
    this.#type = type;
  }

  async ask(method: 'GET' | 'POST' | 'PUT', path: string, body: object | null): Promise<string> {
    return this.#request(method, this.#url(path), body);
  }

  /** The first issue of a search, or null. */
  async find(jql: string): Promise<Issue | null> {
    const query = { fields: ['status'], jql, maxResults: 2 };
    const { issues } = objectOf(await this.#request('POST', this.#searchUrl(), query));
    const [issue] = (Array.isArray(issues) ? issues : []) as readonly FoundIssue[];
    if (typeof issue?.key !== 'string') return null;
    return { key: issue.key, isDone: issue.fields?.status?.statusCategory?.key === 'done' };
  }

  /** Moves an issue through the transition of that name. */
  async move(path: string, name: string): Promise<void> {
    const answer = objectOf(await this.ask('GET', `${path}/transitions`, null));
    const { transitions } = answer as { readonly transitions?: readonly Transition[] };
    const id = (transitions ?? []).find((each) => each.name === name)?.id;
    if (id === undefined) {
      const detail = `the issue is up to date, and has no transition "${name}" now`;
      throw new Refused({ result: 'rejected', detail });
    }
    await this.ask('POST', `${path}/transitions`, { transition: { id } });
  }

  async #request(method: 'GET' | 'POST' | 'PUT', url: URL, body: object | null): Promise<string> {
    const answer = await this.#ask({
      url,
      method,
      headers: { 'content-type': 'application/json', 'accept-language': 'en' },
      body: body === null ? null : Buffer.from(goJson(body)),
      isQuestion: method === 'GET' || url.pathname.includes('/search'),
    });
    const result = judgeByStatus(answer);
    if (result !== 'delivered') throw new Refused({ result });
    return answer.body;
  }

  #url(path: string): URL {
    const url = new URL(this.#home);
    url.pathname = `${url.pathname.replace(/\/+$/, '')}/${path}`;
    return url;
  }

  /** Jira Cloud has another search than Jira Data Center, in version 3 of the API alone. */
  #searchUrl(): URL {
    const isCloud =
      this.#type === 'cloud' ||
      (this.#type !== 'datacenter' && this.#home.hostname.endsWith('atlassian.net'));
    const url = this.#url(isCloud ? 'search/jql' : 'search');
    if (isCloud) url.pathname = url.pathname.replace('/rest/api/2/', '/rest/api/3/');
    return url;
  }
}

interface FoundIssue {
  readonly key?: unknown;
  readonly fields?: { readonly status?: { readonly statusCategory?: { readonly key?: unknown } } };
}

interface Transition {
  readonly id?: string;
  readonly name?: string;
}

function objectOf(body: string): Readonly<Record<string, unknown>> {
  const object = jsonObject(body);
  if (object !== null) return object;
  throw new Refused({ result: 'rejected', detail: 'Jira answered something that is no JSON' });
}
