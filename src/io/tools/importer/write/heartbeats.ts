/**
 * Writes the heartbeats of an account. A heartbeat gets the name that Tocsin derives from the vendor's ping URL, so its
 * job needs only another host. A saved name wins over that name. The heartbeat of an intake has no saved name, because
 * it must follow the name of the intake.
 */

import { fits, inUnits, truncate } from '#base/lib/text/truncate.ts';
import { durationText, SECOND_MS, YEAR_MS } from '#base/lib/time/durations.ts';
import { HEARTBEAT_NAME_MAX } from '#commands/input/heartbeats.ts';
import { heartbeatNameOf } from '#connectors/intakes/opsgenie.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Heartbeat } from '../account.ts';
import type { Definition, UrlChange } from '../conversion.ts';
import { notesAbout, subjectOf } from '../notes.ts';
import { acceptedDuration } from './acceptance.ts';
import { withRouting, type SourceContext } from './alert-sources.ts';
import type { WrittenIntake } from './intakes.ts';
import { takeWithSuffix, withSuffix, type NameMap, type SavedNames } from './names.ts';

export interface WrittenHeartbeat {
  readonly id: string;
  readonly definition: Definition;
  readonly urlChange: UrlChange;
}

/** How late a ping may be. Without a grace, a job that pings once in each interval would often be a moment late. */
const GRACE = '1m';

/** The interval of a heartbeat whose real interval is unknown. Pings then succeed and are listed, but nobody is woken. */
const STAND_IN_INTERVAL_MS = YEAR_MS;

/** The longest summary, in characters. A longer summary is cut. */
const SUMMARY_LIMIT = inUnits(1_024);

/** A heartbeat that cannot have the name in its URL keeps this many characters of that name, before a suffix. */
const STEM_LENGTH_MAX = 40;

export function writeHeartbeats(
  heartbeats: readonly Heartbeat[],
  intakes: readonly WrittenIntake[],
  saved: SavedNames,
  context: SourceContext,
): readonly WrittenHeartbeat[] {
  const intakeById = new Map(intakes.map(({ id, urlChange }) => [id, urlChange]));
  const keys = { exist: intakes.length > 0, areNew: intakes.every((it) => it.urlChange.hasNewKey) };
  const pinged = heartbeats.map((heartbeat) => {
    const intake = heartbeat.intake === undefined ? undefined : intakeById.get(heartbeat.intake);
    return { heartbeat, intake, wanted: intake?.name ?? heartbeatNameOf(heartbeat.name) };
  });
  const known = saved.of('heartbeat');
  const owners = ownersOfNames(pinged, known);
  const taken = new Set(owners.keys());
  return pinged.map((each) => {
    const { heartbeat, wanted } = each;
    const subject = subjectOf('heartbeat', heartbeat);
    const note = notesAbout(context.notes, subject);
    const stem = wanted.slice(0, STEM_LENGTH_MAX) || 'heartbeat';
    const { id } = heartbeat;
    const name =
      known.get(id) ?? (owners.get(wanted) === id ? wanted : takeWithSuffix(stem, id, taken));
    if (each.intake === undefined) saved.keep(subject, name);
    if (name.startsWith(withSuffix(stem, id)))
      note('action', owners.has(wanted) ? NAME_TAKEN : NAME_INVALID);
    const { intervalMs, summary = '' } = heartbeat;
    note('action', intervalMs === null ? INTERVAL_UNKNOWN : FIRES_WITHOUT_PINGS);
    const base = {
      name,
      interval: durationText(
        Math.max(SECOND_MS, acceptedDuration(intervalMs ?? STAND_IN_INTERVAL_MS)),
      ),
      grace: GRACE,
      ...(summary !== '' && { annotations: { summary: templateOf(summary) } }),
    };
    return {
      id,
      definition: withRouting('heartbeat', heartbeat, base, context),
      urlChange: urlChangeOf(each, name, keys),
    };
  });
}

interface Pinged {
  readonly heartbeat: Heartbeat;
  /** The intake by whose URL the job pings, if any. */
  readonly intake: UrlChange | undefined;
  /** The name that Tocsin derives from the job's URL. */
  readonly wanted: string;
}

/**
 * Returns the id of the heartbeat that gets each valid name. If several heartbeats could have one name, a saved name
 * wins, then the heartbeat of an intake, and then a heartbeat that has exactly this name at the vendor.
 */
function ownersOfNames(pinged: readonly Pinged[], saved: NameMap): ReadonlyMap<string, string> {
  const rank = ({ heartbeat, intake, wanted }: Pinged): number =>
    intake !== undefined ? 0 : heartbeat.name === wanted ? 1 : 2;
  const owners = new Map([...saved].map(([id, name]) => [name, id]));
  const ranked = pinged.toSorted(
    (a, b) => rank(a) - rank(b) || compareStrings(a.heartbeat.id, b.heartbeat.id),
  );
  for (const { heartbeat, wanted } of ranked) {
    const isValid = wanted !== '' && wanted.length <= HEARTBEAT_NAME_MAX;
    if (isValid && !owners.has(wanted)) owners.set(wanted, heartbeat.id);
  }
  return owners;
}

function urlChangeOf(
  { heartbeat, intake, wanted }: Pinged,
  name: string,
  keys: { readonly exist: boolean; readonly areNew: boolean },
): UrlChange {
  const common = { kind: 'heartbeat', name } as const;
  const below = (url: string): string => `${url.replace(/\/$/, '')}/heartbeat/`;
  const inUrl = encodeURIComponent(heartbeat.name.toWellFormed());
  const oldUrl = intake === undefined ? `/v2/heartbeats/${inUrl}/ping` : below(intake.oldUrl);
  if (intake !== undefined && name === wanted) {
    return { ...common, oldUrl, path: below(intake.path), hasNewKey: intake.hasNewKey };
  }
  // Opsgenie's URL works only with the key of an intake.
  if (heartbeat.intake !== undefined || !keys.exist) {
    const advice =
      'This URL takes no key. If the node has users or tokens, the job needs a token with the scope push.';
    return { ...common, oldUrl, path: `/ping/${name}`, hasNewKey: false, advice };
  }
  return {
    ...common,
    oldUrl,
    path: `/in/opsgenie/v2/heartbeats/${name}/ping`,
    hasNewKey: keys.areNew,
    advice: 'The job must send the key of an intake. The key of any intake works.',
  };
}

/** Returns the template of an annotation that prints `text` as it is. */
function templateOf(text: string): string {
  const short = fits(text, SUMMARY_LIMIT) ? text : truncate(text, SUMMARY_LIMIT);
  return short.toWellFormed().replaceAll('{{', '{{ "{{" }}');
}

const FIRES_WITHOUT_PINGS = `The heartbeat starts to count when you apply it, and fires if its job does not ping Tocsin within the interval and a grace of ${GRACE}. Point the job at Tocsin as soon as you have applied the definitions, or silence the heartbeat until you have done so.`;
const INTERVAL_UNKNOWN =
  'The heartbeat does not notice a dead sender until you set its interval. The vendor does not reveal the interval, so the import wrote 1y. Set the interval that the vendor shows in its web interface, or delete the heartbeat if nothing pings it.';
const NAME_TAKEN =
  "In Tocsin, the name in the job's URL leads to another heartbeat, so this heartbeat has a new name. Put the new name into the job's URL. Otherwise this heartbeat fires, and its job hides a failure of the other job. To choose the name yourself, edit names.yml and convert again.";
const NAME_INVALID =
  "The name in the job's URL cannot be the name of a heartbeat in Tocsin, so the heartbeat has a new name. Put the new name into the job's URL. To choose the name yourself, edit names.yml and convert again.";
