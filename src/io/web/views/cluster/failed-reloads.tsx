/** Says which reloads have failed on the member that serves this page, and why. */

import type { NodeStatusAnswer } from '#service/api/status.ts';
import { Icon } from '../../components/icon.tsx';
import { Time } from '../../components/time/time.tsx';

export function FailedReloads({ failedReloads }: Pick<NodeStatusAnswer, 'failedReloads'>) {
  return (
    <>
      {failedReloads.map(({ at, file, problems, result }) => (
        <div key={file} class="problem failed-reload" role="alert">
          <Icon name="warning" />
          <div>
            <p>
              <strong>
                The last reload of {file === 'config' ? 'the configuration file' : `--${file}`} was{' '}
                {result === 'refused' ? 'refused' : 'not confirmed'}
              </strong>{' '}
              {at !== null && <Time at={at} />}.{' '}
              {result === 'refused' ? (
                <>
                  What was loaded before stays in force. Correct the file, and run{' '}
                  <code>tocsin reload</code>.
                </>
              ) : (
                'It may still be applied.'
              )}
            </p>
            {problems === null ? (
              <p>The reason is in the log of this member. The scope admin shows it here.</p>
            ) : (
              <pre>{problems.join('\n')}</pre>
            )}
          </div>
        </div>
      ))}
    </>
  );
}
