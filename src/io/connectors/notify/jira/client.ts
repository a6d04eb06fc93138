/** A client for the parts of Jira's REST API that the integration uses. */

import { jsonObject } from '#base/lib/text/json-values.ts';
import { goJson } from '../go-json.ts';
import {
  classifyByStatus,
  type Ask,
  type HttpAnswer,
  type ResponseOutcome,
} from '../http-integration.ts';

export interface Issue {
  readonly key: string;
  /** The numeric id of the issue, or empty if the response has none. */
  readonly id: string;
  /** Whether the issue's status is in Jira's category "done". */
  readonly isDone: boolean;
}

/** Thrown to end an attempt early. It carries the result of the attempt. */
export class Refused extends Error {
  readonly outcome: ResponseOutcome;

  constructor(outcome: ResponseOutcome) {
    super('refused');
    this.outcome = outcome;
  }
}

/** Matches the hosts of Jira Cloud: a customer's site, or the gateway for scoped tokens and OAuth. */
const CLOUD_HOST = /(?:atlassian\.net|^api\.atlassian\.com)$/;

/** With these statuses a gateway or Jira itself may have failed after the issue was stored. */
const UNCERTAIN_STATUSES = [500, 502, 504];

type Method = 'GET' | 'POST' | 'PUT';
type Fields = ReadonlyMap<string, unknown>;

/** Each method throws {@link Refused} if Jira does not accept one of its requests. */
export class JiraClient {
  readonly #ask: Ask;
  readonly #home: URL;
  readonly #type: string;
  readonly #adjustments: Set<string>;

  /** `type` is the setting `api_type`. */
  constructor(ask: Ask, home: URL, type: string, adjustments: Set<string>) {
    this.#ask = ask;
    this.#home = home;
    this.#type = type;
    this.#adjustments = adjustments;
  }

  /**
   * Returns the first issue that a JQL query finds, or null. Jira Cloud also considers the issue `knownId` if its
   * search index is not up to date yet.
   */
  async find(jql: string, knownId = ''): Promise<Issue | null> {
    const query = { fields: ['status'], jql, maxResults: 2 };
    const mayBeCloud = this.#type !== 'datacenter';
    const isCloud = this.#type === 'cloud' || (mayBeCloud && CLOUD_HOST.test(this.#home.hostname));
    let answer = isCloud ? null : await this.#request('POST', this.#url('search'), query);
    // Jira Cloud has removed the old search endpoint. It may run under a customer's own host name, and is then
    // recognized by the 410.
    if (answer === null || (answer.status === 410 && mayBeCloud)) {
      const url = this.#url('search/jql');
      url.pathname = url.pathname.replace('/rest/api/2/', '/rest/api/3/');
      const reconcileIssues = /^\d{1,15}$/.test(knownId) ? [Number(knownId)] : undefined;
      answer = await this.#request('POST', url, { ...query, reconcileIssues });
    }
    const { issues } = objectOf(answer);
    return issueOf(Array.isArray(issues) ? issues[0] : undefined);
  }

  /** Returns the issue with this key, or null if it was deleted or no longer has `label`. */
  async read(key: string, label: string): Promise<Issue | null> {
    const url = this.#url(`issue/${key}`);
    url.searchParams.set('fields', 'status,labels');
    const answer = await this.#request('GET', url, null);
    if (classifyByStatus(answer) === 'rejected') return null;
    const found: FoundIssue = objectOf(answer);
    const labels = found.fields?.labels;
    return Array.isArray(labels) && !labels.includes(label) ? null : issueOf(found);
  }

  /** Creates an issue and returns it. Returns null if the response does not identify the new issue. */
  async create(fields: Fields): Promise<Issue | null> {
    const answer = await this.#write('POST', 'issue', fields);
    if (UNCERTAIN_STATUSES.includes(answer.status)) throw new Refused({ result: 'unknown' });
    return issueOf(jsonObject(requireSuccess(answer).body));
  }

  async update({ key }: Issue, fields: Fields): Promise<void> {
    requireSuccess(await this.#write('PUT', `issue/${key}`, fields));
  }

  /** Moves an issue through the workflow transition called `name`. */
  async move({ key }: Issue, name: string): Promise<void> {
    const url = this.#url(`issue/${key}/transitions`);
    const answer = objectOf(await this.#request('GET', url, null));
    const { transitions } = answer as { readonly transitions?: readonly Transition[] };
    const id = (transitions ?? []).find((each) => each.name === name)?.id;
    if (id === undefined) {
      const detail = `the issue is up to date, and has no transition "${name}" now`;
      throw new Refused({ result: 'rejected', detail });
    }
    requireSuccess(await this.#request('POST', url, { transition: { id } }));
  }

  /**
   * Creates or updates an issue. If Jira rejects the priority, tries again without it: a project may lack that field,
   * or the priorities that the default template uses.
   */
  async #write(method: Method, path: string, fields: Fields): Promise<HttpAnswer> {
    const answer = await this.#request(method, this.#url(path), { fields });
    if (answer.status !== 400 || !fields.has('priority')) return answer;
    const errors = jsonObject(answer.body)?.['errors'] as { priority?: unknown } | undefined;
    if (errors?.priority === undefined) return answer;
    this.#adjustments.add('priority left out, which Jira refuses');
    return this.#write(method, path, new Map([...fields].filter(([name]) => name !== 'priority')));
  }

  async #request(method: Method, url: URL, body: object | null): Promise<HttpAnswer> {
    const answer = await this.#ask({
      url,
      method,
      headers: { 'content-type': 'application/json', 'accept-language': 'en' },
      body: body === null ? null : Buffer.from(goJson(body)),
      isQuery: method === 'GET' || url.pathname.includes('/search'),
    });
    // With an expired token, Jira treats the request as anonymous: a search succeeds and finds nothing. Only this
    // header reveals the failed login.
    const login = answer.headers.get('x-seraph-loginreason')?.join() ?? '';
    const [failure] = /AUTHENTICATED_FAILED|AUTHENTICATION_DENIED/.exec(login) ?? [];
    if (failure === undefined) return answer;
    const detail = `Jira refuses the login (${failure}); renew the token in http_config`;
    throw new Refused({ result: 'rejected', detail });
  }

  #url(path: string): URL {
    const url = new URL(this.#home);
    url.pathname = `${url.pathname.replace(/\/+$/, '')}/${path}`;
    return url;
  }
}

interface FoundIssue {
  readonly id?: unknown;
  readonly key?: unknown;
  readonly fields?: {
    readonly labels?: unknown;
    readonly status?: { readonly statusCategory?: { readonly key?: unknown } };
  };
}

interface Transition {
  readonly id?: string;
  readonly name?: string;
}

function issueOf(found: unknown): Issue | null {
  const { fields, id, key } = (found ?? {}) as FoundIssue;
  if (typeof key !== 'string') return null;
  const isDone = fields?.status?.statusCategory?.key === 'done';
  return { key, id: typeof id === 'string' ? id : '', isDone };
}

function requireSuccess(answer: HttpAnswer): HttpAnswer {
  const result = classifyByStatus(answer);
  if (result !== 'delivered') throw new Refused({ result });
  return answer;
}

/**
 * Parses the response to a query as a JSON object. A response that broke off is retried, because a query is always safe
 * to repeat.
 */
function objectOf(answer: HttpAnswer): Readonly<Record<string, unknown>> {
  const object = jsonObject(requireSuccess(answer).body);
  if (object !== null) return object;
  if (!answer.isWhole) throw new Refused({ result: 'retry', detail: "Jira's answer broke off" });
  throw new Refused({ result: 'rejected', detail: 'Jira answered something that is no JSON' });
}
