import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { LIMITS } from '../../../src/commands/limits.ts';
import { readConfigFile } from '../../../src/io/config/files/file.ts';
import { problemText } from '../../../src/io/config/problems.ts';
import { BASE } from './reading.ts';

const NOBODY = 65_534;

let folder = '';

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tocsin-config-'));
});

afterAll(async () => {
  await rm(folder, { recursive: true, force: true });
});

/** What is printed about a file, without the name of the temporary folder. */
async function printed(name: string): Promise<string[]> {
  const read = await readConfigFile({ file: join(folder, name) });
  const problems = read.ok ? read.warnings : read.problems;
  return problems.map((problem) => problemText(problem).replaceAll(`${folder}/`, ''));
}

test('a file that is not there', async () => {
  expect(await printed('absent.yml')).toEqual([
    'absent.yml:1:1: there is no such file (hint: check the path given with --config)',
  ]);
});

test('a folder', async () => {
  await mkdir(join(folder, 'conf.d'));

  expect(await printed('conf.d')).toEqual([
    'conf.d:1:1: is a directory, not a file (hint: name the file in it)',
  ]);
});

test('a file in another encoding', async () => {
  await writeFile(join(folder, 'latin1.yml'), Buffer.from('# gr\xfc\xdfe\n', 'latin1'));

  expect(await printed('latin1.yml')).toEqual([
    'latin1.yml:1:5: is not UTF-8: it has an invalid byte (hint: save it as plain text in UTF-8)',
  ]);
});

test('a file in UTF-16, as PowerShell writes it, is read', async () => {
  await writeFile(join(folder, 'utf16.yml'), Buffer.from(`\uFEFF${BASE}`, 'utf16le'));

  expect(await printed('utf16.yml')).toEqual([]);
});

test('a file that is too large to be one', async () => {
  await writeFile(join(folder, 'huge.yml'), Buffer.alloc(LIMITS.configText + 1, '#'));

  expect(await printed('huge.yml')).toEqual([
    'huge.yml:1:1: is larger than 4194304 bytes (hint: is it a configuration file?)',
  ]);
});

test('a file of somebody else', async () => {
  await writeFile(join(folder, 'secret.yml'), BASE);
  await chmod(join(folder, 'secret.yml'), 0);
  // Root can read every file, so the test acts as the user `nobody`.
  if (process.geteuid?.() === 0) {
    await chmod(folder, 0o711);
    process.seteuid?.(NOBODY);
    onTestFinished(() => process.seteuid?.(0));
  }

  expect(await printed('secret.yml')).toEqual([
    'secret.yml:1:1: is not readable by this user (hint: check its owner and mode)',
  ]);
});

test('a file that starts with a byte order mark', async () => {
  await writeFile(join(folder, 'bom.yml'), `\uFEFF${BASE}`);

  expect(await printed('bom.yml')).toEqual([]);
});

test('files of secrets that are not there', async () => {
  const secrets = `receivers:
  - name: nobody
    webhook_configs:
      - url: http://a.example.com
        http_config:
          authorization: {credentials_file: secrets/token}
          tls_config: {ca_file: bom.yml}
          http_headers: {x-a: {files: [/nowhere/a]}}
`;
  await writeFile(join(folder, 'secrets.yml'), `route: {receiver: nobody}\n${secrets}`);
  const at = 'receivers[0].webhook_configs[0].http_config';
  const hint = '(hint: each member reads it when it notifies)';
  expect(await printed('secrets.yml')).toEqual([
    `secrets.yml:7:45: ${at}.authorization.credentials_file: secrets/token cannot be read here (ENOENT) ${hint}`,
    `secrets.yml:8:33: ${at}.tls_config.ca_file: bom.yml has no certificate in PEM ${hint}`,
    `secrets.yml:9:40: ${at}.http_headers.x-a.files[0]: /nowhere/a cannot be read here (ENOENT) ${hint}`,
  ]);
});

describe('the files of templates', () => {
  const apply = async (name: string, ...patterns: readonly string[]) => {
    const templates = `templates:\n${patterns.map((each) => `  - '${each}'\n`).join('')}`;
    await writeFile(join(folder, name), BASE + templates);
    return readConfigFile({ file: join(folder, name) });
  };

  beforeAll(async () => {
    await mkdir(join(folder, 'templates', 'chat'), { recursive: true });
    await mkdir(join(folder, 'templates', 'mail'));
    const files = ['page.tmpl', 'alarm.tmpl', '.hidden.tmpl', 'chat/slack.tmpl', 'mail/page.tmpl'];
    for (const each of files) await writeFile(join(folder, 'templates', each), `{{/* ${each} */}}`);
  });

  test.each([
    ['templates/*.tmpl', ['templates/.hidden.tmpl', 'templates/alarm.tmpl', 'templates/page.tmpl']],
    ['templates/*/*.tmpl', ['templates/chat/slack.tmpl', 'templates/mail/page.tmpl']],
    ['templates/[a-m]*.tmpl', ['templates/alarm.tmpl']],
    ['templates/[^a-m.]*.tmp?', ['templates/page.tmpl']],
    ['templates/page.tmpl', ['templates/page.tmpl']],
    ['./templates//page.tmpl', ['./templates/page.tmpl']],
  ])('"%s" matches what Go matches, in its order', async (pattern, names) => {
    const read = await apply('patterns.yml', pattern);

    expect(read.ok && read.command.templates).toEqual(
      names.map((name) => {
        const file = name.slice(name.indexOf('templates/') + 10);
        return { name, text: `{{/* ${file} */}}` };
      }),
    );
  });

  test('an absolute pattern, and a file that two patterns match', async () => {
    const read = await apply(
      'twice.yml',
      'templates/page.tmpl',
      `${folder}/templates/a*`,
      'templates/[m-p]*.tmpl',
    );

    const names = read.ok && read.command.templates?.map(({ name }) => name);
    expect(names).toEqual([`${folder}/templates/alarm.tmpl`, 'templates/page.tmpl']);
  });

  test('a pattern without a file is a warning, and nothing is applied', async () => {
    const read = await apply('none.yml', 'nowhere/*.tmpl');

    expect(read.ok && 'templates' in read.command).toBe(false);
    expect(await printed('none.yml')).toEqual([
      'none.yml:6:5: templates[0]: "nowhere/*.tmpl" matches no file (hint: the path is relative to the directory of the configuration file)',
    ]);
  });

  test('a byte of Latin-1 is a warning, and the file is applied', async () => {
    await writeFile(join(folder, 'latin1.tmpl'), Buffer.from('St\xf6rung', 'latin1'));
    const read = await apply('lossy.yml', 'latin1.tmpl');

    expect(read.ok && read.command.templates).toEqual([
      { name: 'latin1.tmpl', text: 'St\uFFFDrung' },
    ]);
    expect(await printed('lossy.yml')).toEqual([
      'latin1.tmpl:1:3: is not UTF-8: it has an invalid byte (hint: save it as plain text in UTF-8)',
    ]);
  });

  test('an invalid pattern, a folder, and a file in UTF-32 are refused', async () => {
    await writeFile(join(folder, 'utf32.tmpl'), Buffer.of(0x61, 0, 0, 0));
    await apply('wrong.yml', 'templates/[a', 'templates/cha*', 'utf32.tmpl');

    expect(await printed('wrong.yml')).toEqual([
      'wrong.yml:6:5: templates[0]: "[a" is not a pattern of file names (hint: write \\[ for a [ in a name)',
      'templates/chat:1:1: is a directory, not a file (hint: name the file in it)',
      'utf32.tmpl:1:2: is not UTF-8: it has a zero byte (hint: save it as plain text in UTF-8)',
    ]);
  });

  test('files that are not templates are refused, all at once, with their lines', async () => {
    await writeFile(
      join(folder, '1.bad'),
      'text\n{{ define "a" }}\n  {{ .Status | upper }}{{ end }}',
    );
    await writeFile(join(folder, '2.bad'), '{{ define "b" }}');
    await apply('bad.yml', '*.bad');

    expect(await printed('bad.yml')).toEqual([
      '1.bad:3:16: function "upper" not defined: use toUpper',
      expect.stringMatching(/^2\.bad:1:/),
    ]);
  });

  test('a template that no file defines is a warning where it is called', async () => {
    await writeFile(
      join(folder, 'calls.ok'),
      '{{ define "mine" }}{{ template "subject" . }}{{ end }}',
    );
    const text = `route: {receiver: a}
receivers:
  - name: a
    slack_configs: [{api_url: 'http://x/', title: '{{ template "mien" . }}', text: '{{ template "mine" . }}'}]
templates: ['calls.ok']
`;
    await writeFile(join(folder, 'calls.yml'), text);

    expect((await printed('calls.yml')).filter((line) => !line.includes('cannot send'))).toEqual([
      'calls.yml:4:51: receivers[0].slack_configs[0].title: calls the template "mien", which no file defines (hint: did you mean "mine"?)',
      'calls.ok:1:20: calls the template "subject", which no file defines (hint: did you mean "__subject"?)',
    ]);
  });

  test('a mail with a value in an unsafe place is refused', async () => {
    await writeFile(
      join(folder, 'mail.html'),
      '{{ define "mail" }}<p title={{ .Status }}"x">{{ end }}',
    );
    const text = `route: {receiver: a}
receivers:
  - name: a
    email_configs: [{to: a@b.c, from: a@b.c, smarthost: 'x:25', html: '{{ template "mail" . }}'}]
templates: ['mail.html']
`;
    await writeFile(join(folder, 'mail.yml'), text);

    expect(await printed('mail.yml')).toEqual([
      'mail.yml:4:71: receivers[0].email_configs[0].html: cannot be made safe HTML: mail.html:1:42: this HTML is ambiguous: " in an attribute without quotes',
    ]);
  });

  test('files that are too long together are refused', async () => {
    const part = 'x'.repeat(LIMITS.templateText / 5 + 1);
    for (const i of [1, 2, 3, 4, 5]) await writeFile(join(folder, `${i}.long`), part);
    await apply('long.yml', '*.long');

    expect(await printed('long.yml')).toEqual([
      'long.yml:1:1: commands[0].config.templates: have 1048580 characters together, at most 1048576 fit',
    ]);
  });
});
