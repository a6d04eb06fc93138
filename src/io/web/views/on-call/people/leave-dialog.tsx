/** The dialog that deletes a person who leaves, and gives their duties to a successor or to the other people in the turns. */

import { useState } from 'preact/hooks';
import type { LeaveAnswer } from '#service/api/people/absences.ts';
import { Button } from '../../../components/button.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { Help } from '../../../components/help.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { Problem } from '../../../components/notices.tsx';
import { useAction } from '../../../components/use-action.ts';
import { watchedLink } from '../../../core/attention.ts';
import { messageOf } from '../../../core/data.ts';
import { namesText } from '../../../core/names.ts';
import { nounOf } from '../../../core/nouns.ts';
import { call } from '../../../core/request.ts';
import { go } from '../../../core/router.ts';
import { useAnswer } from '../../definitions/editor/use-answer.ts';
import { showLateWarnings } from '../../definitions/warnings/warnings.tsx';
import { warningsIn } from '../../definitions/warnings/words.ts';
import { useOnCall } from '../data.ts';
import { ColleagueField, PAUSE_MS, ResultingCalendars, Warnings } from './preview.tsx';

interface LeaveDialogProps {
  readonly person: string;
  readonly onClose: () => void;
}

export function LeaveDialog({ onClose, person }: LeaveDialogProps) {
  const onCall = useOnCall();
  const [successor, setSuccessor] = useState('');
  const { isBusy: isSaving, problem, run } = useAction();
  const [addedKeys, setAddedKeys] = useState(0);
  const body = successor === '' ? {} : { successor };
  const key = `${addedKeys} ${successor}`;
  const { error, isBusy, value } = useAnswer(key, PAUSE_MS, (signal) =>
    call('POST /people/{name}/leave', { name: person, body: { ...body, dryRun: true }, signal }),
  );
  const save = async (): Promise<void> => {
    const answer = await call('POST /people/{name}/leave', { name: person, body });
    showMessage(`${person} has left${successor && `, and ${successor} has taken over`}.`);
    void showLateWarnings(
      `${person} has left`,
      { warnings: warningsIn(answer) },
      value?.warningParts,
    );
    onClose();
    go(watchedLink('people'));
  };
  return (
    <Dialog title={`${person} leaves`} onClose={onClose}>
      <div class="travel absence">
        <p>
          <bdi>{person}</bdi> is deleted at once. This cannot be undone.
          {successor === ''
            ? ' Without a successor, the other people move up in the turns.'
            : ' The successor takes their turns, and everybody else keeps their own turns.'}
        </p>
        <ColleagueField
          title="Who is the successor?"
          person={person}
          onCall={onCall.value}
          value={successor}
          onChange={setSuccessor}
          emptyLabel="No successor"
        />
        {value !== null && !error && (
          <div class="travel" aria-busy={isBusy} aria-live="polite">
            <ul class="effects">
              {effectsOf(value, person, successor).map((text) => (
                <li key={text}>
                  <bdi>{text}</bdi>
                </li>
              ))}
            </ul>
            <Warnings {...value} onKeyAdded={() => setAddedKeys(addedKeys + 1)} />
            <ResultingCalendars calendars={value.schedules} marked={successor} />
          </div>
        )}
        <Problem message={problem ?? (error ? messageOf(error) : onCall.problem)} />
        <div class="actions">
          <Help page="schedules" section="leaving" />
          <Button onClick={onClose}>Cancel</Button>
          <Button
            kind="danger"
            needs="admin"
            disabled={value === null || Boolean(error) || isBusy || isSaving}
            onClick={() => run(save)}
          >
            {successor === '' ? 'Delete' : 'Hand over'}
          </Button>
        </div>
      </div>
    </Dialog>
  );
}

/** Returns one sentence for each kind of thing that the change affects. */
function effectsOf(
  { changed, ended, handedOver }: LeaveAnswer,
  person: string,
  successor: string,
): readonly string[] {
  const counted = (count: number, one: string, many = `${one}s`): readonly string[] =>
    count === 0 ? [] : [`${count} ${count === 1 ? one : many}`];
  const titles = (isTeam: boolean): readonly string[] =>
    changed
      .filter(({ kind }) => (kind === 'teams') === isTeam)
      .map(({ kind, name }) => `the ${nounOf(kind)} ${name}`);
  const sentence = (start: string, items: readonly string[], end = ''): readonly string[] =>
    items.length === 0 ? [] : [`${start} ${namesText(items)}${end}.`];
  return [
    ...sentence(
      successor === ''
        ? `${person} is removed from`
        : `${successor} takes the place of ${person} in`,
      [...titles(false), ...counted(ended.overrides ?? 0, 'override')],
    ),
    ...sentence(`${successor} takes`, [
      ...counted(handedOver.overrides, 'override'),
      ...counted(handedOver.pages, 'open page by hand', 'open pages by hand'),
    ]),
    ...sentence(
      `${person} leaves`,
      titles(true),
      successor && `. The teams of ${successor} stay as they are`,
    ),
    ...counted(ended.acknowledgements, 'acknowledged alert pages', 'acknowledged alerts page').map(
      (text) => `${text} again.`,
    ),
    ...sentence(`${person} loses`, [
      ...(ended.accounts ? ['their account'] : []),
      ...counted(ended.sessions, 'session'),
      ...counted(ended.calendarLinks, 'calendar link'),
    ]),
    `The links in pages that went to ${person} stop working.`,
  ];
}
