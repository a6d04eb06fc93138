/** Shows the commands with which a job pings its heartbeat. */

import { curlLine } from '#base/lib/text/curl-line.ts';
import { Command } from '../../components/command.tsx';
import { serverUrl } from '../../core/address.ts';
import type { Definition } from './words.ts';

interface PingCommandProps {
  readonly name: string;
  readonly definition: Definition;
  readonly isSaved: boolean;
}

export function PingCommand({ definition, isSaved, name }: PingCommandProps) {
  const { key = null } = definition;
  const hasKey = key !== null || 'key_file' in definition;
  // The key is known only in the form, and right after saving. The server masks a stored key.
  const typedKey = typeof key === 'string' && key !== '<secret>' ? key : null;
  const url = `${serverUrl('ping/')}${typedKey ?? (hasKey ? 'KEY' : name || 'NAME')}`;
  const word = /^[\w:/.-]+$/.test(url) ? url : `'${url.replaceAll("'", String.raw`'\''`)}'`;
  return (
    <figure class="definition">
      <figcaption>How the job pings</figcaption>
      <Command name="the curl line" text={curlLine(word)} />
      <p class="soft small">
        Run this line when the job has succeeded.{' '}
        {!isSaved && 'It works once the heartbeat is saved. '}
        {typedKey !== null ? (
          <strong>Copy the line now, because you cannot look up the key later.</strong>
        ) : hasKey ? (
          `KEY is the key of this heartbeat, which cannot be shown again. With the scope push, /ping/${name} works too.`
        ) : (
          'If this server asks for credentials, the job needs the scope push, or the heartbeat needs a key.'
        )}
      </p>
      <p class="soft small">To report the start and the exit status too:</p>
      <Command
        name="the three lines"
        text={[curlLine(`${word}/start`), 'your-job', curlLine(`${word}/$?`)].join('\n')}
      />
    </figure>
  );
}
