/** Warns when a new configuration file moves topics of ntfy to another server, to which no phone listens yet. */

import { linkOf } from '#base/lib/replica-urls.ts';
import { listText } from '#base/lib/text/message-words.ts';
import { PUBLIC_URLS, withProvider, type ProviderSettings } from '#base/schema/providers.ts';
import { isFields, scalarText } from '#base/schema/tree.ts';
import type { Integration, Receiver } from '#commands/config/config.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import { treeOf } from '#config/definitions/tree.ts';
import { settingsOf } from '#state/config/settings.ts';
import type { State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';

/** The most people and receivers that one warning names. */
const NAMED_MAX = 100;

/** Returns one warning for each pair of an old and a new server. `global` belongs to the file that `after` has applied. */
export function* movedTopicWarnings(
  before: State,
  after: State,
  global: ProviderSettings,
): Interruptible<readonly string[]> {
  const former = new Map(receiversOf(before).map((each) => [each.name, each]));
  const namesByMove = new Map<string, string[]>();
  for (const receiver of receiversOf(after)) {
    yield;
    const formerChannels = ntfyChannelsOf(former.get(receiver.name));
    const moves = ntfyChannelsOf(receiver).flatMap((channel) => {
      const to = serverOf(comingUrl(after, receiver, channel, global));
      const servers = formerChannels
        .filter((each) => topicOf(each) === topicOf(channel))
        .map((each) => serverOf(String(settingsOf(each)['api_url'])));
      return servers.length === 0 || servers.includes(to) ? [] : `from ${servers[0]} to ${to}`;
    });
    for (const move of new Set(moves)) addToList(namesByMove, move, receiver.name);
  }
  return [...namesByMove].map(
    ([move, names]) =>
      `the ntfy topics of ${listText(names.slice(0, NAMED_MAX), names.length)} move ${move}, but their phones still listen to the old server (hint: subscribe on the new server in the ntfy app, or write the old api_url into their channels)`,
  );
}

function receiversOf({ config }: State): readonly Receiver[] {
  return config?.command.config.receivers ?? [];
}

function ntfyChannelsOf(receiver: Receiver | undefined): readonly Integration[] {
  return receiver?.integrations.filter(({ type }) => type === 'ntfy') ?? [];
}

function topicOf(channel: Integration): unknown {
  const { topic, topic_file: file } = settingsOf(channel);
  return topic ?? file;
}

/** Returns the URL of a server without the credentials that it may contain. */
function serverOf(url: string): string {
  const parsed = URL.parse(url);
  return parsed === null ? '' : linkOf(parsed);
}

/** Returns the `api_url` of a channel under the new file. A definition of the API gets that URL only after the reload. */
function comingUrl(
  { definitions }: State,
  { isPerson, name }: Receiver,
  channel: Integration,
  global: ProviderSettings,
): string {
  const row = get(definitions, definitionKey(isPerson === true ? 'people' : 'receivers', name));
  if (row === undefined) return String(settingsOf(channel)['api_url']);
  const { ntfy_configs: written } = JSON.parse(row.text) as { ntfy_configs: readonly unknown[] };
  const keys = withProvider('ntfy', treeOf(written[channel.position] ?? null), global);
  return (isFields(keys) && scalarText(keys['api_url'])) || PUBLIC_URLS.ntfy;
}
