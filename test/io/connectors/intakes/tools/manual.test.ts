/** Every configuration in the manual's pages about intakes loads without a problem and without a warning. */

import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { problemText } from '../../../../../src/io/config/problems.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { toolNamed } from '../../../../../src/io/web/views/definitions/intakes/tools.ts';
import { blocksOf, intakeOf, sectionOf, zabbixParameters } from './manual-blocks.ts';

const guide = blocksOf('guides/intakes.md', 'yaml');
const { escalations } = parse(blocksOf('guides/intakes.md', 'yaml', 'Routing')[0] ?? '');
const headings = sectionOf('guides/intake-recipes.md').match(/(?<=^## ).*/gm) ?? [];
const recipes = headings.map((each) =>
  stringify({ escalations, intakes: [intakeOf(each, 'KEY')] }),
);

it.for([...guide, ...recipes].map((yaml, i) => [i + 1, yaml] as const))(
  'example %i loads when it replaces its sections in the working example',
  ([, yaml]) => {
    const sections = parse(yaml.replaceAll('KEY', '0123456789abcdef0123456789abcdef'));
    const text = stringify({ ...parse(guide[0] ?? ''), ...sections });

    const read = readConfig(text, { file: 'tocsin.yml', localZone: 'UTC' });

    expect((read.ok ? read.warnings : read.problems).map(problemText)).toEqual([]);
    expect(sections).toHaveProperty('intakes');
  },
);

it.for([
  ['zabbix', 'Zabbix'],
  ['cloudwatch', 'CloudWatch'],
  ['uptime-kuma', 'Uptime Kuma'],
  ['pagerduty', 'Sensu'],
] as const)('the web interface gives %s the labels of the recipe for %s', ([tool, heading]) => {
  expect(intakeOf(heading, 'KEY')).toHaveProperty('labels', toolNamed(tool)?.labels ?? {});
});

it('the web interface gives Zabbix the parameters of its recipe', () => {
  const settings = toolNamed('zabbix')?.settings('https://tocsin.example.com', 'KEY') ?? [];
  expect(Object.fromEntries(settings)).toEqual(zabbixParameters());
});
