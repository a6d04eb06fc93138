/**
 * `tocsin template render` renders a notification template. It has the flags and the output of `amtool template
 * render`.
 *
 * The template is rendered as in a real notification, with the default templates available. Stdout gets exactly the
 * rendered bytes and nothing else.
 */

import { Command, Option } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { jsonProblem } from '#base/lib/text/json-syntax.ts';
import { timeZones } from '#base/lib/time/template-zones.ts';
import { dataFromJson } from '#base/template/data-json.ts';
import { DEFAULT_TEMPLATES } from '#base/template/default-texts.ts';
import { TemplateError } from '#base/template/errors.ts';
import type { Source } from '#base/template/parse/ast.ts';
import { routeLabelRenderer, routeLabelsIn } from '#base/template/route-labels.ts';
import { Templates } from '#base/template/templates.ts';
import type { GoValue } from '#base/template/values.ts';
import { BadPattern, matchingPaths } from '#config/files/file-glob.ts';
import { readConfigText } from '#config/files/file.ts';
import { problemText } from '#config/problems.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';

interface Flags {
  readonly 'template.glob': readonly string[];
  readonly 'template.text': string;
  readonly 'template.type': 'text' | 'html';
  readonly 'template.data'?: string;
}

export function templateCommand(io: CommandIo): Command {
  const render = new Command('render')
    .description('render a template as a notification would')
    .addOption(
      new Option('--template.glob <pattern...>', 'glob patterns of template files to load').default(
        [],
        'none',
      ),
    )
    .requiredOption('--template.text <template>', 'text of the template to render')
    .addOption(
      new Option(
        '--template.type <type>',
        'html escapes values for HTML; text leaves them as they are',
      )
        .choices(['text', 'html'])
        .default('text'),
    )
    .option(
      '--template.data <file>',
      'JSON file with the data of a notification (default: example data)',
    )
    .addHelpText('after', HELP)
    .action(async (flags: Flags) => io.finish(await renderTemplate(flags, io)));
  return new Command('template').addCommand(render);
}

const HELP = `
The default templates are built in. A template in a loaded file replaces the default template of the
same name.

Exit codes:
  0  success
  1  a file, the data or a template is invalid
  2  invalid command line

Examples:
  tocsin template render --template.text '{{ template "slack.default.title" . }}'
  tocsin template render --template.glob 'templates/*.tmpl' --template.type html \\
    --template.text '{{ template "email.mine" . }}' --template.data alerts.json > mail.html`;

/** An error in a file, in the data or in a template. */
class Refused extends Error {}

/** Renders one template, and returns the exit code. */
async function renderTemplate(flags: Flags, { stderr, stdout }: Terminals): Promise<ExitCode> {
  const { 'template.data': data, 'template.glob': globs } = flags;
  try {
    const templates = Templates.parse([...DEFAULT_TEMPLATES, ...(await filesOf(globs, stderr))]);
    const context = { nowMs: Date.now(), zones: timeZones };
    const value = data === undefined ? exampleData(context.nowMs) : await readData(data);
    const routeLabel = routeLabelRenderer(routeLabelsIn(value), value, () => ({
      templates,
      context,
    }));
    const { 'template.text': text, 'template.type': type } = flags;
    await new Output(stdout).data(templates[type](text, value, { ...context, routeLabel }));
    return EXIT.ok;
  } catch (error) {
    if (!(error instanceof TemplateError) && !(error instanceof Refused)) throw error;
    return new Output(stderr).fail(EXIT.refused, error.message);
  }
}

/** Reads the template files that match `globs`. Invalid UTF-8 causes only a warning, as it does on a node. */
async function filesOf(
  globs: readonly string[],
  stderr: Terminals['stderr'],
): Promise<readonly Source[]> {
  const files: Source[] = [];
  for (const glob of globs) {
    for (const name of await pathsOf(glob)) {
      const read = await readConfigText(name, 'the command line');
      if (read.ok) {
        files.push({ name, text: read.value });
        continue;
      }
      if (read.lossy === undefined) throw new Refused(problemText(read.problem));
      await new Output(stderr).lines([`warning: ${problemText(read.problem)}`]);
      files.push({ name, text: read.lossy });
    }
  }
  return files;
}

async function pathsOf(glob: string): Promise<readonly string[]> {
  try {
    return await matchingPaths(glob, '.');
  } catch (error) {
    if (error instanceof BadPattern) throw new Refused(`--template.glob: ${error.message}`);
    throw error;
  }
}

async function readData(file: string): Promise<GoValue> {
  const read = await readConfigText(file, 'the command line');
  if (!read.ok) throw new Refused(problemText(read.problem));
  const problem = jsonProblem(read.value, { mayQuote: true });
  if (problem !== null) throw new Refused(`${file}: ${problem}`);
  try {
    return dataFromJson(read.value);
  } catch (error) {
    throw new Refused(`${file}: ${(error as Error).message}`);
  }
}

const COMMON = { commonlabelkey1: 'commonlabelvalue1', commonlabelkey2: 'commonlabelvalue2' };
const COMMON_TEXTS = {
  commonannotationkey1: 'commonannotationvalue1',
  commonannotationkey2: 'commonannotationvalue2',
};

/** Returns the example notification of amtool, which has one firing alert and one resolved alert. */
function exampleData(nowMs: number): GoValue {
  const minutesAgo = (minutes: number): string => new Date(nowMs - minutes * 60_000).toISOString();
  const alert = { endsAt: minutesAgo(0), generatorURL: 'https://generatorurl.com' };
  const data = {
    receiver: 'receiver',
    status: 'alertstatus',
    alerts: [
      {
        ...alert,
        status: 'firing',
        labels: { ...COMMON, label1: 'value1', label2: 'value2', instance: 'foo.bar:1234' },
        annotations: { ...COMMON_TEXTS, annotation1: 'value1', annotation2: 'value2' },
        startsAt: minutesAgo(5),
        fingerprint: 'fingerprint1',
      },
      {
        ...alert,
        status: 'resolved',
        labels: { ...COMMON, foo: 'bar', baz: 'qux' },
        annotations: { ...COMMON_TEXTS, aaa: 'bbb', ccc: 'ddd' },
        startsAt: minutesAgo(10),
        fingerprint: 'fingerprint2',
      },
    ],
    groupLabels: { grouplabelkey1: 'grouplabelvalue1', grouplabelkey2: 'grouplabelvalue2' },
    commonLabels: COMMON,
    commonAnnotations: COMMON_TEXTS,
    externalURL: 'https://example.com',
  };
  return dataFromJson(JSON.stringify(data));
}
