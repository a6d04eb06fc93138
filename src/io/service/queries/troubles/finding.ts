/** Declares a finding: something that is wrong with Tocsin now, and that becomes the alert `TocsinTrouble` if it lasts. */

import { listText } from '#base/lib/text/message-words.ts';
import type { Trouble } from '#base/ports/troubles.ts';
import type { Config } from '#commands/config/config.ts';
import type { Labels } from '#commands/labels.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import type { AlertTally } from '#fold/sources/conditions/check-census.ts';
import type { State } from '#state/state.ts';

/** Every {@link Trouble} of a node is a finding. Findings with the same kind and subject are one alert. */
export interface Finding extends Pick<
  Trouble,
  'consequence' | 'isCritical' | 'problem' | 'remedy'
> {
  readonly kind: string;
  /** What is broken, such as the name of a check. The default is the kind. */
  readonly subject?: string;
  /** The labels of what is broken. The alert inherits the labels that name a place, so a silence of that place covers the alert. */
  readonly labels?: Labels;
  /** How long the finding must last before its alert fires. The default is five minutes. */
  readonly waitMs?: number;
  /** True while another finding explains this one. It then raises no alert, but an alert that it has raised goes on. */
  readonly isCovered?: boolean;
  /** True if the finding ends only because time passes. Its end is then no recovery. */
  readonly expires?: boolean;
}

/** What the leader's finders examine. */
export interface Scene extends StateAtTime<State> {
  readonly config: Config;
  /** The pending and the firing alerts of each check. */
  readonly alertTally: AlertTally;
  /** Whether the alert of a finding fires already. */
  readonly isRaised: (kind: string, subject: string) => boolean;
}

/** Beyond this number of findings of one kind, the others share one alert. */
const SUBJECTS_MAX = 10;
export const OTHERS = '(others)';

/** Returns at most {@link SUBJECTS_MAX} of the findings, and one finding for the rest. All must have the same kind. */
export function withOthers(
  { isRaised }: Pick<Scene, 'isRaised'>,
  findings: readonly Finding[],
  nouns: string,
): readonly Finding[] {
  if (findings.length <= SUBJECTS_MAX) return findings;
  // Alerts that fire keep their places. Otherwise a new finding would end the alert of a problem that remains.
  const rank = ({ isCovered, isCritical, kind, subject = '' }: Finding): number =>
    isRaised(kind, subject) ? 0 : isCovered === true ? 3 : isCritical === true ? 1 : 2;
  const ranks = findings.map(rank);
  const ranked = [0, 1, 2, 3].flatMap((each) => findings.filter((_, i) => ranks[i] === each));
  const [first, ...more] = ranked.slice(SUBJECTS_MAX);
  if (first === undefined) return findings;
  const subjects = [first, ...more.slice(0, SUBJECTS_MAX - 1)].map(({ subject = '' }) => subject);
  const problem = `More ${nouns} have the same trouble: ${listText(subjects, more.length + 1)}.`;
  return [...ranked.slice(0, SUBJECTS_MAX), { ...first, subject: OTHERS, problem }];
}
