/** The warnings about flags and grants that are accepted, but cannot work as they are written. */

import { writeFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { detailOf } from '../../../../src/io/base/lib/text/form-messages.ts';
import { warnOfLinkPrefix } from '../../../../src/io/daemon/app/config/link-prefix.ts';
import { teamGroupWarnings } from '../../../../src/io/daemon/app/config/login-warnings.ts';
import { reloadFiles } from '../../../../src/io/daemon/app/config/reload-files.ts';
import { WebAccess } from '../../../../src/io/daemon/app/config/web-access.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { scratch } from '../../../system/blackbox/program.ts';

function recorder() {
  const lines: string[] = [];
  const ignore = (): void => undefined;
  const warn = (message: string, fields?: object): void =>
    void lines.push(`${message} ${JSON.stringify(fields)}`);
  return { lines, logger: { warn, info: ignore, debug: ignore, error: ignore } };
}

describe('an external URL', () => {
  function warningsOf(httpPrefix: string, externalUrl: string | null, flagNames = {}): string[] {
    const { lines, logger } = recorder();
    warnOfLinkPrefix(
      { externalUrl, flagNames, http: { host: '::', port: 9093 }, httpPrefix },
      logger,
    );
    return lines;
  }

  it.each([
    ['/pager', 'https://ops.example.com', '--external-url https://ops.example.com/pager'],
    ['/pager', 'https://ops.example.com/mypager', 'the prefix /pager of --http-prefix'],
    ['', 'http://ops.example.com:9093/pager', '--http-prefix is not set'],
  ])('causes a warning with the prefix "%s" if it is %s', (prefix, url, words) => {
    expect(warningsOf(prefix, url)).toEqual([expect.stringContaining(words)]);
  });

  it.each([
    ['/pager', null],
    ['/on call', 'https://ops.example.com/on%20call'],
    ['/pager', 'https://ops.example.com/tools/pager'],
    ['', 'https://ops.example.com/pager'],
    ['', 'http://ops.example.com:9093'],
  ])('causes no warning with the prefix "%s" if it is %s', (prefix, url) => {
    expect(warningsOf(prefix, url)).toEqual([]);
  });

  it('is named by the flags that the user has written', () => {
    const names = { '--http-prefix': '--web.route-prefix' };
    expect(warningsOf('/pager', 'https://ops.example.com', names)[0]).toContain(
      '--web.route-prefix',
    );
  });
});

it.each([
  ['groups_header: X-Groups', 'CN=sre,OU=Groups', 'X-Groups is split at'],
  ['groups_header: X-Authentik-Groups', 'a|b', 'X-Authentik-Groups is split at'],
  ['groups_header: X-Groups', 'sre ', 'ends with a space'],
  ['groups_separator: ";"', 'sre', 'no header is read for groups'],
  ['groups_header: X-Groups, groups_separator: "|"', 'CN=sre,OU=Groups', null],
])(
  'with %s, a grant for "%s" warns at the start and at a reload: %s',
  async (keys, group, words) => {
    const file = `${await scratch()}/web.yml`;
    const grants = `grants: [{group: '${group}', scopes: [read]}]`;
    await writeFile(
      file,
      `proxy_auth: {from: [127.0.0.1], user_header: X-User, ${keys}, ${grants}}`,
    );
    const { lines, logger } = recorder();
    const access = await WebAccess.open(file, { clock: patientClock, logger });
    const config = { path: 'c.yml', reload: () => Promise.resolve({ ok: true } as const) };
    const reloaded = await reloadFiles(config, access);
    const expected = words === null ? undefined : [expect.stringContaining(words)];
    expect(reloaded).toEqual({ ok: true, warnings: expected });
    const teams = [{ name: 'db', people: [], groups: [group] }];
    expect(teamGroupWarnings(teams, access.settings).map(detailOf)).toEqual(expected ?? []);
    const warnings = lines.filter((line) => line.includes('never matches'));
    expect(warnings).toEqual(
      words === null ? [] : [0, 1].map(() => expect.stringContaining(words)),
    );
  },
);
