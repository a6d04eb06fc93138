/** The page of one past incident. It shows the alert's timeline between `from` and `to`, even if the alert fires again now. */

import { Fact } from '../../../components/fact.tsx';
import { Labels } from '../../../components/labels.tsx';
import { titleOf } from '../../../components/notifications/alert-title.ts';
import { Time } from '../../../components/time/time.tsx';
import { linkTo, route } from '../../../core/router.ts';
import { NoteButton } from '../actions/note-buttons.tsx';
import { Annotations } from './annotations.tsx';
import './detail.css';
import { Timeline, useAlertHistory } from './timeline.tsx';

export function PastIncident() {
  const { path, query } = route.value;
  const fingerprint = path[1] ?? '';
  const from = Date.parse(query.get('from') ?? '');
  const history = useAlertHistory(fingerprint, from, query.get('to'));
  const story = history.value?.stories[0];
  return (
    <>
      <div class="bar">
        <h1>Past incident</h1>
      </div>
      <section class="card gone">
        {story !== undefined && (
          <h2>
            <bdi>{titleOf(story.labels, story.annotations)}</bdi>
          </h2>
        )}
        <p>
          This incident began at <Time at={from} as="exact" />.{' '}
          <a href={linkTo(['alerts', fingerprint])}>Show the alert as it is now</a>
        </p>
        <div class="bar">
          <NoteButton
            alerts={[fingerprint]}
            incident={story?.resolvedAt ?? query.get('from') ?? ''}
            onSaved={history.refresh}
          />
        </div>
        {story !== undefined && (
          <dl class="facts">
            <Annotations annotations={story.annotations} />
            <Fact name="labels">
              <Labels labels={story.labels} />
            </Fact>
          </dl>
        )}
        <Timeline history={history} />
      </section>
    </>
  );
}
