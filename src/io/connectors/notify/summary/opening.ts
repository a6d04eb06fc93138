/** Words the start of a body, which says what is wrong and where. Below the default title, it does not repeat that title. */

import { counted } from '#base/lib/text/counted.ts';
import { HEADLINE_MAX, type Extent } from './phrases.ts';
import { headline, resolvedLine, type Story } from './story.ts';

/**
 * A phone cuts a title that is longer than this. If such a title is all that says what is wrong, as the long summary of
 * an intake's alert is, the body has it again.
 */
const READABLE_TITLE_MAX = 100;

export interface Opening {
  /** The lines that say what is wrong, or what is over. */
  readonly problems: readonly string[];
  /** The lines that name the alerts which the title and `problems` only count. */
  readonly places: readonly string[];
}

export function openingOf(story: Story, extent: Extent, hasTitle: boolean): Opening {
  const { leading, phrases, topic } = story;
  const title = headline(story, { alerts: HEADLINE_MAX, characters: 0 });
  if (topic === 'firing') {
    const lines = phrases.lines(leading, extent, hasTitle);
    const isTitleCut = lines.length === 0 && title.length > READABLE_TITLE_MAX;
    return { problems: isTitleCut ? [title] : lines, places: phrases.placeLines(leading, extent) };
  }
  const isRequest = story.requestEnd !== '';
  if (
    isRequest ||
    topic === 'resolved' ||
    (hasTitle && story.unrecovered.length > 0 && topic !== 'downgraded')
  )
    return endingOf(story, extent, hasTitle);
  const whole = headline(story, extent);
  const rest = hasTitle && whole.startsWith(title) ? whole.slice(title.length) : whole;
  return { problems: rest === '' ? [] : [rest.replace(/^[:.] /, '')], places: [] };
}

function endingOf(story: Story, extent: Extent, hasTitle: boolean): Opening {
  const { phrases, resolved, topic, unrecovered } = story;
  if (unrecovered[0]?.ending === 'test expired')
    return { problems: ['This message needs no answer.'], places: [] };
  const alerts = unrecovered[0]?.alerts ?? resolved;
  const [kind, ...others] = alerts.kinds;
  const problem = kind && others.length === 0 ? phrases.problemSuffix(kind, extent) : '';
  if (story.requestEnd !== '')
    return {
      problems: [hasTitle ? '' : story.requestEnd, `The request was${problem}`],
      places: [],
    };
  const news =
    topic !== 'resolved'
      ? 'No recovery was reported.'
      : hasTitle
        ? `${counted(alerts.count, 'alert is', 'alerts are')} resolved.`
        : `${resolvedLine(story, { ...extent, alerts: HEADLINE_MAX })}.`;
  // A summary is in the present tense. Without these words, it would read as if the alert still fired.
  const past = problem.startsWith(':') ? [`The problem was${problem}`] : [];
  return { problems: [news, ...past], places: phrases.affected(alerts, extent.alerts) };
}
