/** A new route that changes the state is an action, which `serveChange` commits. Only earlier handlers commit themselves. */

import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';

const HTTP = path.resolve(import.meta.dirname, '../../../src/io/daemon/http');

/** Matches a call that commits, and the import of a function of `daemon/http` that commits, such as `commitEvents`. */
const COMMIT = /\.propose\(|\bproposeInTurn\(|\bdefinitions\.change[(<]|^import \{[^}]*\bcommit/gm;

/** The files that may commit, each with its number of commits. Never add a file, and never raise a number. */
const ALLOWED: Readonly<Record<string, number>> = {
  'accounts/accounts.ts': 3,
  'accounts/passwords.ts': 1,
  'accounts/tokens.ts': 2,
  'alertmanager/routes.ts': 3,
  'hosted-graphite/alerts.ts': 1,
  'hosted-graphite/changes.ts': 1,
  'hosted-graphite/channels.ts': 1,
  'hosted-graphite/mutes.ts': 1,
  'hosted-graphite/schedules.ts': 1,
  'intakes/commit.ts': 1,
  'intakes/refusals.ts': 1,
  'intakes/requests.ts': 1,
  'me/change-channels.ts': 3,
  'pings.ts': 2,
  'sign-in/routes.ts': 2,
  'tocsin/acks.ts': 3,
  'tocsin/calendar-links.ts': 2,
  'tocsin/definition-changes.ts': 2,
  'tocsin/escalate.ts': 1,
  'tocsin/forget-series.ts': 1,
  'tocsin/import.ts': 1,
  'tocsin/notes.ts': 3,
  'tocsin/pages.ts': 3,
  'tocsin/people/sessions.ts': 1,
  'tocsin/routes.ts': 1,
  'tocsin/senders.ts': 2,
};

it('no further HTTP handler commits a change itself', () => {
  const files = readdirSync(HTTP, { recursive: true, encoding: 'utf8' });
  const counts = new Map(
    files
      .filter((file) => file.endsWith('.ts') && file !== 'serve-change.ts')
      .map((file) => [
        file,
        readFileSync(path.join(HTTP, file), 'utf8').match(COMMIT)?.length ?? 0,
      ]),
  );
  const problems = [...new Set([...counts.keys(), ...Object.keys(ALLOWED)])].flatMap((file) => {
    const found = counts.get(file) ?? 0;
    const allowed = ALLOWED[file] ?? 0;
    if (found === allowed) return [];
    const fix =
      found > allowed
        ? 'Plan the change in src/io/service/actions, and bind it with serveChange: see "An action" in docs/internals/recipes.md.'
        : 'Lower the number in ALLOWED of this test, or remove the line.';
    return [
      `src/io/daemon/http/${file} commits in ${found} places, and ALLOWED permits ${allowed}. ${fix}`,
    ];
  });
  expect(problems).toEqual([]);
});
