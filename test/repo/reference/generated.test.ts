/** The generated files of docs are current. `npm run docs` runs this file with `--update`. */

import { expect, test } from 'vitest';
import { apiPage, apiParametersPage } from './api-page.ts';
import {
  alertmanagerFlagsPage,
  cliPage,
  historyCommandsPage,
  onCallCommandsPage,
} from './cli-page.ts';
import { dashboardText } from './dashboards.ts';
import { metricsPage } from './metrics-page.ts';
import { CONFIGURATION, schemaText, WEB_CONFIGURATION } from './schemas.ts';

test.each([
  ['reference/cli.md', cliPage],
  ['reference/cli-history.md', historyCommandsPage],
  ['reference/cli-on-call.md', onCallCommandsPage],
  ['reference/cli-alertmanager.md', alertmanagerFlagsPage],
  ['reference/api.md', apiPage],
  ['reference/api-parameters.md', apiParametersPage],
  ['reference/metrics.md', metricsPage],
  ['grafana/tocsin.json', () => dashboardText('prometheus')],
  ['grafana/tocsin-graphite.json', () => dashboardText('graphite')],
  ['schema/configuration.json', () => `${schemaText(CONFIGURATION.schema)}\n`],
  ['schema/web-configuration.json', () => `${schemaText(WEB_CONFIGURATION.schema)}\n`],
])('docs/%s is what `npm run docs` writes', async (name, generate) => {
  await expect(await generate()).toMatchFileSnapshot(`../../../docs/${name}`);
});
