/**
 * The entry point of the definition editor, which is loaded on demand. Its route is `#/VIEW?edit=KIND&name=NAME`;
 * without a name, it creates a new definition. With `copy=NAME`, the new definition starts as a copy of that one. A new
 * intake begins with the choice of a tool, which adds `tool=NAME`.
 */

import { useLayoutEffect, useState } from 'preact/hooks';
import type { DefinitionItem, DefinitionKind } from '#service/api/definitions.ts';
import { Loading, Problem } from '../../../components/notices.tsx';
import { loadAccess } from '../../../core/access.ts';
import { watchedLink } from '../../../core/attention.ts';
import { messageOf } from '../../../core/data.ts';
import { loadSetup, proposedRoutes } from '../../../core/setup.ts';
import { FormEditor } from '../forms/form-editor.tsx';
import { randomKey } from '../forms/values.ts';
import { proposeIntake, ToolChoice } from '../intakes/new-intake.tsx';
import { toolNamed, type Tool } from '../intakes/tools.ts';
import { KINDS } from '../kinds.ts';
import type { Definition } from '../words.ts';
import { CheckEditor } from './check-editor.tsx';
import { loadTeamWays } from './chosen-team.ts';
import { literalPattern } from './completions.ts';
import { suggestedName } from './draft.ts';
import { useEditing, type Subject } from './editing.ts';
import './editor.css';
import { Frame, TextPanel } from './frame.tsx';
import { maskIn } from './masks.ts';
import { RenameNotice } from './renaming.tsx';
import { readItem } from './requests.ts';
import { useAnswer } from './use-answer.ts';

export interface EditorProps {
  readonly kind: DefinitionKind;
  readonly query: URLSearchParams;
}

/** The initial draft of a monitor. Its URL is empty, so that Tocsin never calls a URL that the user has not typed. */
const NEW_MONITOR: Definition = { name: 'shop', http: { url: '', interval: '30s' } };

export function Editor({ kind, query }: EditorProps) {
  if (kind !== 'intakes' || query.has('name') || query.has('copy'))
    return <LoadedEditor kind={kind} query={query} />;
  const tool = toolNamed(query.get('tool'));
  return tool === undefined ? <ToolChoice query={query} /> : <NewIntake tool={tool} />;
}

function NewIntake({ tool }: { readonly tool: Tool }) {
  const [tries, setTries] = useState(0);
  useLayoutEffect(() => {
    scrollTo({ top: 0 });
  }, []);
  const { error, isBusy, value } = useAnswer(`${tries}`, 0, () =>
    loadAccess().then(
      async () => (await Promise.all([proposeIntake(tool), loadTeamWays('intakes')]))[0],
    ),
  );
  if (isBusy) return <Loading />;
  if (value === null)
    return <Problem message={messageOf(error)} onRetry={() => setTries(tries + 1)} />;
  return <FormEditor kind="intakes" item={null} copy={value} tool={tool} />;
}

function LoadedEditor({ kind, query }: EditorProps) {
  const name = query.get('name') ?? query.get('copy');
  const [tries, setTries] = useState(0);
  useLayoutEffect(() => {
    scrollTo({ top: 0 });
  }, []);
  const position = Number(query.get('position')) || 0;
  const { error, isBusy, value } = useAnswer(`${tries}`, 0, async () => {
    // Whom a new check notifies at first depends on how far the cluster is set up, and on the user's team.
    await Promise.all([
      name === null && loadSetup(),
      !query.has('name') && loadAccess().then(() => loadTeamWays(kind)),
    ]);
    return name === null ? null : readItem(kind, name, position);
  });
  if (isBusy) return <Loading />;
  if (name !== null && value === null) {
    return (
      <div class="page">
        <a class="way-back" href={watchedLink(kind)}>
          ← {KINDS[kind].title}
        </a>
        <h1>
          <bdi>{name}</bdi>
        </h1>
        <Problem
          message={error ? messageOf(error) : `There is no ${KINDS[kind].noun} with this name.`}
          onRetry={() => setTries(tries + 1)}
        />
      </div>
    );
  }
  const item = query.has('name') ? value : null;
  const copy = item === null && value !== null ? copyOf(value) : undefined;
  const first = item?.definition ?? copy;
  if (kind === 'checks')
    return (
      <CheckEditor
        kind={kind}
        item={item}
        first={first ?? newCheck(query)}
        isCopy={copy !== undefined}
      />
    );
  if (kind === 'monitors')
    return <TextEditor kind={kind} item={item} first={first ?? NEW_MONITOR} />;
  // An intake cannot be saved without a key, and a copy lacks the key of its original.
  const start = copy && kind === 'intakes' ? { ...copy, key: randomKey() } : copy;
  return <FormEditor kind={kind} item={item} copy={start} />;
}

/** Returns the draft of a copy. It lacks the secrets, which the page never sees, and the files, which the API refuses. */
function copyOf({ definition, name }: DefinitionItem): Definition {
  const isLeftOut = (key: string, value: unknown): boolean =>
    key.endsWith('_file') || (typeof value === 'string' && maskIn(value) !== undefined);
  const text = JSON.stringify(definition, (key, value: unknown) =>
    isLeftOut(key, value) ? undefined : value,
  );
  // The guided setup has not made the copy, and must not take it for the original.
  const { setup: _setup, ...keys } = JSON.parse(text) as Definition;
  return { ...keys, name: `${name}-copy` };
}

function newCheck(query: URLSearchParams): Definition {
  const series = query.get('pattern') ?? literalPattern(query.get('series') ?? '');
  return { name: suggestedName({ series }), series, above: 90, ...proposedRoutes() };
}

function TextEditor(subject: Subject) {
  const editing = useEditing(subject);
  return (
    <Frame editing={editing}>
      <TextPanel editing={editing} problems={editing.problems.filter(({ key }) => key !== '')}>
        Use the same keys as under <code>{subject.kind}</code> in the configuration file.
        {maskIn(editing.text) !== undefined && (
          <>
            {' '}
            Leave <code>{maskIn(editing.text)}</code> as it is to keep the stored secret.
          </>
        )}
      </TextPanel>
      <RenameNotice editing={editing} />
    </Frame>
  );
}
