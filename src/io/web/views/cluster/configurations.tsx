/** Lists the active and the earlier configurations, who applied them, and what each one changed. */

import { Diff } from '../../components/diff.tsx';
import { Loading, Problem } from '../../components/notices.tsx';
import { Time } from '../../components/time/time.tsx';
import { resource, type AnswerAt, type Resource } from '../../core/api.ts';
import { useData } from '../../core/data.ts';
import { diffLines } from '../../core/diff.ts';
import { linkTo, setQuery } from '../../core/router.ts';

interface ConfigurationsProps {
  /** The log index of the configuration to show, or null for the active configuration. */
  readonly chosen: string | null;
  readonly query: URLSearchParams;
}

export function Configurations({ chosen, query }: ConfigurationsProps) {
  const { value, problem } = useData('/configurations', ['config']);
  if (value === null) return problem === null ? <Loading /> : <Problem message={problem} />;
  const position = Math.max(
    0,
    value.findIndex(({ index }) => String(index) === chosen),
  );
  const shown = value[position];
  const before = value[position + 1];
  if (shown === undefined) return <p class="soft">No configuration has been applied yet.</p>;
  const isWhole = before === undefined || query.get('show') === 'file';
  return (
    <section class="card configurations" id="configuration">
      <h2>Configuration</h2>
      <ol class="applied" aria-label="Applied configurations">
        {value.map(({ actor, at, index, origin }, each) => (
          <li key={index}>
            <a
              href={linkTo(['cluster', 'config', String(index)], query)}
              aria-current={each === position ? 'true' : undefined}
            >
              <strong>
                {each === 0 ? 'in force' : `until ${String(value[each - 1]?.index ?? '')}`}
              </strong>
              , applied <Time at={at} />
              <span class="soft small" title={origin}>
                {origin.split('/').at(-1)}
                {actor !== null && `, by ${actor.name || actor.kind}`}
              </span>
            </a>
          </li>
        ))}
      </ol>
      <div class="shown">
        <div class="bar">
          <div class="choice" role="group" aria-label="What to show">
            <button
              type="button"
              aria-pressed={!isWhole}
              disabled={before === undefined}
              onClick={() => setQuery({ show: null })}
            >
              What it changed
            </button>
            <button type="button" aria-pressed={isWhole} onClick={() => setQuery({ show: 'file' })}>
              Whole file
            </button>
          </div>
        </div>
        {isWhole || before === undefined ? (
          <File index={position === 0 ? null : shown.index} />
        ) : (
          <Change before={before.index} after={position === 0 ? null : shown.index} />
        )}
      </div>
    </section>
  );
}

/**
 * Returns the path for the configuration at a log index. Null means the active configuration, which the server answers
 * without reading the log.
 */
function pathOf(index: number | null): Resource<AnswerAt<'/config'>> {
  return resource('/config', { query: { at: index } });
}

function File({ index }: { readonly index: number | null }) {
  const { isOld, problem, value } = useData(pathOf(index));
  if (problem !== null) return <Problem message={problem} />;
  if (value === null || isOld) return <Loading />;
  return <pre tabIndex={0}>{value.original}</pre>;
}

function Change({ after, before }: { readonly before: number; readonly after: number | null }) {
  const old = useData(pathOf(before));
  const next = useData(pathOf(after));
  const problem = old.problem ?? next.problem;
  if (problem !== null) return <Problem message={problem} />;
  if (old.value === null || next.value === null || old.isOld || next.isOld) return <Loading />;
  const lines = diffLines(old.value.original, next.value.original);
  if (lines.length === 0) {
    return (
      <p class="soft">The same text was applied again; a file that it names may have changed.</p>
    );
  }
  return <Diff lines={lines} />;
}
