/** Reads the requests of Opsgenie's Alert API: the creation of an alert, and the actions on an alert. */

import { byCodePoint } from '#commands/labels.ts';
import { fieldsOf, firstText, itemsOf, textOf, wordOf, type Fields, type Read } from './draft.ts';

/** What the path `/v2/alerts/ALIAS/ACTION` says. */
export interface OpsgenieAction {
  readonly alias: string;
  /** The last segment of the path, such as `close`. */
  readonly action: string;
}

/** The severity of each of Opsgenie's priorities. */
export const SEVERITIES: ReadonlyMap<string, string> = new Map([
  ['P1', 'critical'],
  ['P2', 'error'],
  ['P3', 'warning'],
  ['P4', 'info'],
  ['P5', 'info'],
]);

export function readOpsgenieAlert(body: Fields): Read {
  const summary = wordOf(body['message']);
  if (summary === '') return { refusal: 'message is missing: an alert must say what is wrong' };
  const details = fieldsOf(body['details']);
  const priority = priorityOf(body);
  return [
    {
      action: 'trigger',
      id: wordOf(body['alias']),
      data: body,
      labels: [
        ['priority', priority],
        ['tags', tagsOf(body['tags'])],
        ['team', teamOf(body)],
      ],
      severity: SEVERITIES.get(priority) ?? wordOf(details['severity']),
      summary,
      description: textOf(body['description']),
      source: textOf(body['source']),
      // Opsgenie has no field for an address. Grafana sends the detail `url`, Zabbix the detail `Problem`, and
      // Alertmanager its own address as `source`.
      urls: [details['url'], details['Problem'], body['source']].map(wordOf),
      details: { entity: body['entity'], note: body['note'], ...details },
    },
  ];
}

function priorityOf(body: Fields): string {
  const written = wordOf(body['priority']);
  return /^p[1-5]$/.test(written) ? written.toUpperCase() : written;
}

function tagsOf(tags: unknown): string {
  const all = itemsOf(typeof tags === 'string' ? tags.split(',', 256) : tags).map(wordOf);
  return [...new Set(all)]
    .filter((tag) => tag !== '')
    .sort(byCodePoint)
    .join(',');
}

/** Returns the first team that has a name or an id. ElastAlert sends its teams in `teams`, not in `responders`. */
function teamOf(body: Fields): string {
  const responders = itemsOf(body['responders']).map(fieldsOf);
  const teams = [
    ...responders.filter(({ type }) => wordOf(type).toLowerCase() === 'team'),
    ...itemsOf(body['teams']).map(fieldsOf),
  ];
  return firstText(...teams.map(({ id, name }) => firstText(name, id)));
}

/**
 * Reads an action on an existing alert. The path always holds the alias, whatever the parameter `identifierType` says.
 * The request's `user` becomes the author of an acknowledgement; without `user`, the author is the intake's name.
 */
export function readOpsgenieAction(data: Fields, { action, alias }: OpsgenieAction): Read {
  const id = alias.trim();
  if (id === '') return { refusal: 'the path has no alias: write /v2/alerts/ALIAS/ACTION' };
  const note = textOf(data['note']).trim();
  const user = wordOf(data['user']);
  switch (action) {
    case 'close':
      return [{ action, id, data, ...(note !== '' && { note, user }) }];
    case 'acknowledge':
    case 'unacknowledge':
      return [{ action, id, data, note, user }];
    case 'message':
      return [{ action: 'update', id, data, summary: wordOf(data['message']) }];
    case 'description':
      return [{ action: 'update', id, data, description: textOf(data['description']) }];
    case 'priority': {
      const priority = priorityOf(data);
      const severity = SEVERITIES.get(priority);
      if (severity === undefined)
        return { refusal: 'priority is missing or unknown: send P1 to P5' };
      return [{ action: 'update', id, data, labels: Object.entries({ priority, severity }) }];
    }
    case 'notes':
      return note === '' ? [] : [{ action: 'update', id, data, note, user }];
    default:
      return {
        refusal:
          'the path ends in an unknown action: use close, acknowledge, unacknowledge, notes, message, description or priority',
      };
  }
}

/** Returns the name of the heartbeat that the path `/v2/heartbeats/NAME/ping` pings. */
export function heartbeatNameOf(nameInPath: string): string {
  return nameInPath.replace(/[^\w-]/gu, '_');
}
