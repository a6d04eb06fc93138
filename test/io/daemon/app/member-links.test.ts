/** The warning that links in messages lead to one member of a cluster. */

import { expect, test } from 'vitest';
import { warnOfMemberLinks } from '../../../../src/io/daemon/app/config/member-links.ts';
import { INITIAL_STATE } from '../../../../src/projections/fold/state/initial.ts';
import { config } from '../../../support/scenario-config.ts';
import { PEOPLE } from '../../../support/schedules.ts';

const PAGING = config({
  receivers: PEOPLE,
  escalations: [{ name: 'ops', steps: [{ notify: ['ana'], waitMs: null }] }],
});
const ALONE = { etcd: null, externalUrl: null, join: [], shadow: false, standalone: false };
const JOINING = { ...ALONE, join: ['127.0.0.1:1'] };

function start(options: Parameters<typeof warnOfMemberLinks>[0], file = PAGING) {
  const seen = { warnings: [] as string[], timers: [] as (() => void)[], members: 1 };
  const view = () => {
    const members = { ...INITIAL_STATE.members, size: seen.members };
    return { state: { ...INITIAL_STATE, members }, index: 0, term: 0, at: 0 };
  };
  const after = (_: number, task: () => void) => {
    seen.timers.push(task);
    return () => undefined;
  };
  const logger = { warn: (message: string) => void seen.warnings.push(message) };
  warnOfMemberLinks(options, file, {
    node: { view },
    clock: { after },
    logger,
    signal: new AbortController().signal,
  });
  return seen;
}

test('a node that is to join a cluster warns at its start', () => {
  expect(start(JOINING)).toMatchObject({
    warnings: [expect.stringContaining('--external-url')],
    timers: [],
  });
});

test('the first node of a cluster warns once, when a second member has joined', () => {
  const seen = start(ALONE);
  seen.timers.pop()?.();
  expect(seen.warnings).toEqual([]);
  seen.members = 2;
  seen.timers.pop()?.();
  expect(seen).toMatchObject({ warnings: [expect.any(String)], timers: [] });
});

test('there is no warning with --external-url, or if messages have no links', () => {
  expect(start({ ...JOINING, externalUrl: 'https://tocsin.example' }).warnings).toEqual([]);
  expect(start(JOINING, config({})).warnings).toEqual([]);
});
