/**
 * When the configuration file of a node is applied, while members of the previous build may run and
 * afterwards.
 */

import { describe, expect, it } from 'vitest';
import type { ApplyConfig } from '../../../../src/commands/config/config.ts';
import {
  asReadBy,
  commandFor,
  configHash,
} from '../../../../src/io/daemon/app/config/configuration.ts';
import {
  ignoredWarnings,
  versionRefusal,
} from '../../../../src/io/daemon/app/config/versioned-settings.ts';
import { readableCommands } from '../../../../src/projections/decisions/readable-commands.ts';
import { Projection } from '../../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../../src/projections/fold/state/initial.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import { config } from '../../../support/scenario-config.ts';
import { configOf } from '../../config/reading.ts';

const page = { name: 'page.tmpl', text: '{{ define "page" }}!{{ end }}' };

function file(source: string, templates?: ApplyConfig['templates']): ApplyConfig {
  const command = { origin: 'a.yml', source, externalUrl: null, config: config() };
  return { kind: 'config', ...command, ...(templates === undefined ? {} : { templates }) };
}

/** The state of a cluster with a reducer version and an applied file. */
function applied(version: number, command: ApplyConfig): State {
  const projection = new Projection({ ...INITIAL_STATE, reducers: { version } });
  projection.apply(1, { at: 1, commands: [command] });
  return projection.state;
}

describe('a file with templates', () => {
  const given = file('x', [page]);

  it('is applied without them while a member may not be able to read them, and the reload says so', () => {
    const state = applied(3, file('old'));
    expect(asReadBy(given, state)).toEqual(file('x'));
    expect(ignoredWarnings(given, state)).toHaveLength(1);
    expect(commandFor(given, applied(3, file('x')), null)).toBeNull();
  });

  it('has the hash of the previous build, so that an upgrade applies nothing', () => {
    const state = applied(3, file('x'));
    expect(configHash(given, state)).toBe(configHash(file('x'), state));
  });

  it('is applied with them once all members can read them', () => {
    const state = applied(4, file('x'));
    const before = configHash(file('x'), state);
    expect(configHash(given, state)).not.toBe(before);
    expect(commandFor(given, state, before)).toEqual(given);
    expect(commandFor(given, applied(4, given), before)).toBeNull();
    expect(ignoredWarnings(given, state)).toEqual([]);
  });

  it('does not restore a file that a reload on another member has replaced', () => {
    const state = applied(4, file('newer'));
    expect(commandFor(given, state, configHash(file('x'), state))).toBeNull();
    expect(commandFor(given, state, 'that of an earlier file')).toEqual(given);
  });
});

describe('a file with labels of routes', () => {
  const before = file('x', [page]);
  const given = { ...before, routeLabels: [{ route: 0, labels: ['owner', 'ops'] }] };

  it('is the file of the previous build until every member reads them, and the reload says so', () => {
    const state = applied(7, before);
    expect(configHash(given, state)).toBe(configHash(before, state));
    expect(commandFor(given, state, null)).toBeNull();
    expect(readableCommands(state, [given])).toEqual([before]);
    expect(ignoredWarnings(given, state)).toEqual([
      expect.stringMatching(/^labels of routes .*tocsin members finalize/),
    ]);
  });

  it('is then applied with them, unless another member has reloaded', () => {
    const announced = configHash(given, applied(7, before));
    expect(commandFor(given, applied(8, before), announced)).toEqual(given);
    expect(commandFor(given, applied(8, given), announced)).toBeNull();
    expect(commandFor(given, applied(8, file('other')), announced)).toBeNull();
  });
});

describe('a file with settings that earlier releases ignore', () => {
  const given = { ...file('x', [page]), routeLabels: [{ route: 0, labels: ['owner', 'ops'] }] };
  const state = applied(1, file('x'));

  it('can be reloaded if it had them already, but cannot get them before the switch', () => {
    expect(versionRefusal({ ...given, source: 'edited' }, given, state)).toBeNull();
    expect(versionRefusal(given, file('x', [page]), state)).toMatch(
      /^labels of routes: this needs reducer version 8, .*`tocsin members finalize`[^\n]*$/,
    );
    expect(versionRefusal(given, file('x'), applied(8, file('x')))).toBeNull();
  });

  it('gets all of them after a switch that skips versions, unless another member has reloaded', () => {
    const announced = configHash(given, state);
    expect(commandFor(given, applied(8, file('x')), announced)).toEqual(given);
    expect(commandFor(given, applied(8, file('other')), announced)).toBeNull();
  });
});

describe('a file with settings that earlier releases refuse', () => {
  const limits = { maxSeries: 10, seriesExpiryMs: 60_000, maxAlerts: 10, maxSilences: 10 };
  const given = { ...file('new'), limits };
  const state = applied(1, file('old'));

  it('is refused at a reload, also if the node was started with it', () => {
    expect(versionRefusal(given, given, state)).toMatch(/^max_series.*tocsin members finalize/);
  });

  it('is held back at a start, and applied after the switch', () => {
    expect(commandFor(given, state, configHash(file('old'), state))).toBeNull();
    const [announced, after] = [configHash(given, state), applied(8, file('old'))];
    expect(configHash(given, after)).not.toBe(announced);
    expect(commandFor(given, after, announced)).toEqual(given);
  });

  it('creates a new cluster', () => {
    expect(commandFor(given, INITIAL_STATE, null)).toEqual(given);
  });
});

describe('settings that an earlier leader would not use', () => {
  const url = 'url: "http://127.0.0.1:1/"';
  const graphite = `graphite: {${url}, targets: [a]`;
  const fileWith = (webhook: string, monitor: string): ApplyConfig => ({
    ...file('x'),
    config: configOf(
      `route: {receiver: a}\nreceivers: [{name: a, webhook_configs: [{${url}${webhook}}]}]\n` +
        `monitors: [{name: m, ${monitor}}}]`,
    ),
  });
  const plain = fileWith('', graphite);

  it.each([
    [4, 'payload', fileWith(', payload: {text: hi}', graphite)],
    [8, 'skip_open_step', fileWith('', `${graphite}, skip_open_step: true`)],
    [8, 'http_config', fileWith('', `${graphite}, http_config: {bearer_token: t}`)],
    [8, 'http_config', fileWith('', `http: {${url}, http_config: {bearer_token: t}`)],
  ])('wait for version %i: %s', (version, key, given) => {
    expect(versionRefusal(given, plain, applied(version - 1, plain))).toMatch(
      new RegExp(`${key}.*tocsin members finalize`),
    );
    expect(versionRefusal(given, plain, applied(version, plain))).toBeNull();
  });

  it('are not implied by defaults', () => {
    for (const given of [plain, fileWith('', `http: {${url}`)]) {
      expect(versionRefusal(given, plain, applied(1, plain))).toBeNull();
    }
  });
});
