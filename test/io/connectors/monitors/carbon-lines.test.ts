import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  CarbonLines,
  LINE_BYTES_MAX,
} from '../../../../src/io/connectors/monitors/carbon/carbon-lines.ts';
import { SeriesTable } from '../../../../src/io/connectors/monitors/carbon/series-table.ts';
import { IngestCounters } from '../../../../src/io/connectors/monitors/ingest-counters.ts';
import { ReadingBatch } from '../../../../src/io/connectors/monitors/reading-batch.ts';
import { thorough } from '../../../support/thorough.ts';
import { KeepingIngest, KeepingLogger, StandingClock } from './world.ts';

function sender({ lateAfterMs = 0 } = {}) {
  const clock = new StandingClock();
  const ingest = new KeepingIngest();
  const logger = new KeepingLogger();
  const ingestCounters = new IngestCounters({ clock, logger });
  const batch = new ReadingBatch({ source: 'carbon' }, { clock, ingest, ingestCounters });
  const table = new SeriesTable();
  const lines = new CarbonLines({ lateAfterMs }, { table, batch, ingestCounters, clock });
  const read = (text: string): void => void lines.read(Buffer.from(text));
  return { clock, ingest, logger, ingestCounters, batch, table, lines, read };
}

/** The result of a text: the readings, and the reasons for dropped lines. */
function outcomeOf(text: string) {
  const { read, batch, ingest, ingestCounters } = sender();
  read(text);
  batch.flush();
  const dropped = Object.entries(ingestCounters.dropped).filter(([, count]) => count > 0);
  return { readings: ingest.readings(), dropped: Object.fromEntries(dropped) };
}

describe('a line of carbon', () => {
  it.each([
    ['three fields', 'servers.a.cpu 99.5 1700000000\n', 'servers.a.cpu', 99.5],
    ['two fields, as Hosted Graphite takes', 'servers.a.cpu 99\n', 'servers.a.cpu', 99],
    [
      'tabs, runs of blanks and CRLF',
      ' \tservers.a.cpu \t -1.5e3\t 1700000000 \r\n',
      'servers.a.cpu',
      -1500,
    ],
    ['the time -1, which means now', 'x 1 -1\n', 'x', 1],
    ['a time with a fraction', 'x 1 1700000000.25\n', 'x', 1],
    ['a name that is not ASCII', 'größe.bücher 3 1700000000\n', 'größe.bücher', 3],
    ['tags, sorted by key', 'cpu;host=b;dc=a 1\n', 'cpu;dc=a;host=b', 1],
    ['tags as in OpenMetrics', 'cpu{host="b.x",dc="a,\\"1\\""} 1\n', 'cpu;dc=a,"1";host=b.x', 1],
    ['braces that hold no tags', 'cpu{host=b,dc="a} 1\n', 'cpu{host=b,dc="a}', 1],
    ['a byte order mark', '\uFEFFx 1\n', 'x', 1],
    ['a byte order mark and an empty line before it', '\uFEFF\r\nx 1\n', 'x', 1],
    ['minus zero, which is zero', 'x -0 1\n', 'x', 0],
    ['the time N, which means now', 'x 1 N\n', 'x', 1],
    ['a time in milliseconds', 'x 1 1700000000123\n', 'x', 1],
    ['a time ahead of ours', 'x 1 1800000000\n', 'x', 1],
    ['an empty path element', 'n2..a.b 5\n', 'n2.a.b', 5],
    ['dots around its name', '.n2.a...b. 5\n', 'n2.a.b', 5],
    ['dots in a tag, which is no path', 'n2..a;v=1..2;w=.x. 5\n', 'n2.a;v=1..2;w=.x.', 5],
    ['a slash, which carbon hands on as it is', 'n2/a//b 5\n', 'n2/a//b', 5],
  ])('with %s is a reading', (_story, line, name, value) => {
    expect(outcomeOf(line)).toEqual({ readings: [[name, value]], dropped: {} });
  });

  it.each([
    ['one field', 'servers.a.cpu\n', 'bad-line'],
    ['four fields', 'x 1 1700000000 extra\n', 'bad-line'],
    ['a value that is not a number', 'x one 1700000000\n', 'bad-line'],
    ['letters behind the value', 'x 5ms 1700000000\n', 'bad-line'],
    ['an invalid time', 'x 5 yesterday\n', 'bad-line'],
    ['a time before 1970', 'x 5 -7\n', 'bad-line'],
    ['a time after the log ends', 'x 5 1700000000000000\n', 'bad-line'],
    ['a hexadecimal value', 'x 0x10 1700000000\n', 'bad-line'],
    ['NaN', 'x NaN 1700000000\n', 'not-a-number'],
    ['an infinity', 'x -inf 1700000000\n', 'not-a-number'],
    ['a value too large for a double', 'x 1e999 1700000000\n', 'not-a-number'],
    ['a control character in the name', 'a\u0001b 1\n', 'bad-line'],
    ['a delete character in the name', 'a\u007fb 1\n', 'bad-name'],
    ['a zero-width character in the name', 'a\u200bb 1\n', 'bad-name'],
    ['a tag twice', 'cpu;host=a;host=b 1\n', 'bad-name'],
    ['a tag without a value', 'cpu;host= 1\n', 'bad-name'],
    ['a tag without a key', 'cpu;=a 1\n', 'bad-name'],
    ['tags and no name', ';host=a 1\n', 'bad-name'],
    ['dots and no name', '... 1\n', 'bad-name'],
    ['tags and dots for a name', '..;host=a 1\n', 'bad-name'],
    ['a word behind N', 'x 1 Never\n', 'bad-line'],
    ['a time in microseconds', 'x 5 1700000000000000\n', 'bad-line'],
    ['a name over its limit', `${'a'.repeat(4_097)} 1\n`, 'bad-name'],
  ])('with %s is dropped and counted', (_story, line, reason) => {
    expect(outcomeOf(`${line}good 1\n`)).toEqual({
      readings: [['good', 1]],
      dropped: { [reason]: 1 },
    });
  });

  it('without valid UTF-8 is dropped: another name could be meant', () => {
    const { lines, batch, ingest, ingestCounters } = sender();
    lines.read(Buffer.from('gr\xf6sse 1\ngood 2\n', 'latin1'));
    batch.flush();
    expect(ingest.readings()).toEqual([['good', 2]]);
    expect(ingestCounters.dropped['bad-name']).toBe(1);
  });

  it('that is no reading counts as slow, so that other work runs between many of them', () => {
    const { lines } = sender();
    expect(lines.read(Buffer.from('a b c\n\nx nan\n'.repeat(100)))).toBe(300);
  });

  it('that is empty gives neither a reading nor a loss', () => {
    expect(outcomeOf('\n\r\n   \nx 1\n')).toEqual({ readings: [['x', 1]], dropped: {} });
  });

  it('may be exactly as long as the limit, and a byte more drops it and not the next', () => {
    const longest = `${'a'.repeat(4_000)} 1`.padEnd(LINE_BYTES_MAX, ' ');
    expect(outcomeOf(`${longest}\nx 2\n`).readings).toHaveLength(2);
    expect(outcomeOf(`${longest} \nx 2\n`)).toEqual({
      readings: [['x', 2]],
      dropped: { 'too-long': 1 },
    });
  });
});

describe('a stream of lines', () => {
  const texts = fc
    .array(
      fc.oneof(
        { weight: 6, arbitrary: fc.stringMatching(/^[a-c]{1,3} -?\d{1,3}(\.\d)? 1700000000$/) },
        fc.constantFrom('', '\r', 'x', 'x nan', 'x 1 2 3', 'cpu;b=1;a=2 7', 'é 1'),
        fc.constantFrom(
          `long ${'1'.repeat(LINE_BYTES_MAX)}`,
          `y 3${' '.repeat(LINE_BYTES_MAX - 3)}`,
        ),
      ),
      { maxLength: 12 },
    )
    .map((lines) => lines.map((line) => `${line}\n`).join(''));

  it('gives the same readings and losses however it is cut into chunks', async () => {
    await fc.assert(
      fc.property(texts, fc.array(fc.nat(), { maxLength: 30 }), (text, cuts) => {
        const { lines, batch, ingest, ingestCounters } = sender();
        const bytes = Buffer.from(text);
        const places = cuts.map((cut) => cut % (bytes.length + 1)).sort((a, b) => a - b);
        [0, ...places].forEach((start, i) => lines.read(bytes.subarray(start, places[i])));
        batch.flush();
        const whole = outcomeOf(text);
        expect(ingest.readings()).toEqual(whole.readings);
        for (const [reason, count] of Object.entries(ingestCounters.dropped)) {
          expect([reason, count]).toEqual([reason, whole.dropped[reason] ?? 0]);
        }
      }),
      { numRuns: thorough(500, 150) },
    );
  });

  it('accepts any bytes, and reads the valid line after them', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => {
        const { lines, read, batch, ingest } = sender();
        lines.read(Buffer.from(bytes));
        read('\ngood 1\n');
        batch.flush();
        expect(ingest.readings().at(-1)).toEqual(['good', 1]);
      }),
      { numRuns: thorough(2_000, 500) },
    );
  });

  it('without a newline is one long line, however many megabytes come', () => {
    const { lines, read, batch, ingest, ingestCounters } = sender();
    const chunk = Buffer.alloc(65_536, 'a');
    for (let i = 0; i < 1_000; i++) lines.read(chunk);
    expect(ingestCounters.dropped['too-long']).toBe(1);
    read('\nx 1\n');
    batch.flush();
    expect(ingest.readings()).toEqual([['x', 1]]);
  });

  it('that breaks in the middle of a line loses it: 12 may have been 1234', () => {
    const { read, lines, batch, ingest, ingestCounters } = sender();
    read('x 1\ny 12');
    lines.abort();
    batch.flush();
    expect(ingest.readings()).toEqual([['x', 1]]);
    expect(ingestCounters.dropped['cut-off']).toBe(1);
  });

  it.each([
    ['x 1\ny 12', [['x', 1]], 1],
    ['x 1\ny 12 17000', [['x', 1]], 1],
    ['x 1\n \r', [['x', 1]], 0],
    ['y 12', [['y', 12]], 0],
  ])(
    'that ends in order with %j needs a last newline only after a first',
    (text, readings, cut) => {
      const { read, lines, batch, ingest, ingestCounters } = sender();
      for (const character of text) read(character);
      lines.end();
      batch.flush();
      expect([ingest.readings(), ingestCounters.dropped['cut-off']]).toEqual([readings, cut]);
    },
  );

  it('may end a datagram without a newline, because a datagram is complete', () => {
    const { lines, batch, ingest } = sender();
    lines.readDatagram(Buffer.from('x 1\ny 12'));
    lines.readDatagram(Buffer.from('z 3\n'));
    batch.flush();
    expect(ingest.readings()).toEqual([
      ['x', 1],
      ['y', 12],
      ['z', 3],
    ]);
  });
});

describe('a series', () => {
  it('is offered by name until the node knows it, and then by id', () => {
    const { read, batch, ingest, table } = sender();
    read('b 1\na 2\nb 3\n');
    batch.flush();
    expect(ingest.offered[0]).toMatchObject({ names: ['b', 'a'], ids: Int32Array.of(-1, -2, -1) });

    ingest.apply();
    read('a 4\nb 5\n');
    batch.flush();
    expect(ingest.offered[1]).toMatchObject({ names: [], ids: Int32Array.of(1, 0) });
    expect(table.size).toBe(2);

    const asked = ingest.asked;
    read('b 6\na 7\nb 8\n');
    batch.flush();
    expect(ingest.offered[2]).toMatchObject({ names: [], ids: Int32Array.of(0, 1, 0) });
    expect(ingest.asked).toBe(asked);
  });

  it('is the same under two spellings of its tags', () => {
    const { read, batch, ingest } = sender();
    read('cpu;a=1;b=2 1\ncpu;b=2;a=1 2\n');
    batch.flush();
    ingest.apply();
    read('cpu;a=1;b=2 3\ncpu;b=2;a=1 4\n');
    batch.flush();
    read('cpu;a=1;b=2 5\ncpu;b=2;a=1 6\n');
    batch.flush();
    expect(ingest.readings()).toEqual([1, 2, 3, 4, 5, 6].map((i) => ['cpu;a=1;b=2', i]));
  });
});

describe('a line with its own time, with a limit of ten minutes', () => {
  /** The test clock is at 1,700,000,000 seconds. */
  const limit = { lateAfterMs: 600_000 };

  it.each([
    ['now', '1700000000', true],
    ['exactly at the limit', '1699999400', true],
    ['a second behind it', '1699999399', false],
    ['half an hour ago', '1699998200', false],
    ['half an hour ago in milliseconds', '1699998200000', false],
    ['the year 1970', '0', false],
    ['ahead of ours', '1700009999', true],
    ['-1', '-1', true],
    ['N', 'N', true],
    ['none', '', true],
  ])('%s: is judged or late', (_story, time, isJudged) => {
    const { read, batch, ingest, ingestCounters } = sender(limit);
    read(`l.a 95 ${time}\n`);
    batch.flush();
    expect(ingest.readings()).toEqual(isJudged ? [['l.a', 95]] : []);
    expect(ingestCounters.dropped.late).toBe(isJudged ? 0 : 1);
  });

  it('makes its series known although it is late, because the series may be missing', () => {
    const { read, batch, ingest, ingestCounters } = sender(limit);
    read('l.a 95 1699998200\nl.b 5 1700000000\nl.a 95 1699998201\n');
    batch.flush();
    expect(ingest.offered[0]).toMatchObject({ names: ['l.a', 'l.b'], ids: Int32Array.of(-2) });
    ingest.apply();
    read('l.a 95 1699998202\n');
    batch.flush();
    expect(ingest.offered).toHaveLength(1);
    expect(ingestCounters).toMatchObject({ received: 4, dropped: { late: 3 } });
  });

  it('costs no more than other lines however many new names come late', () => {
    const { read, batch, ingest } = sender(limit);
    for (let i = 0; i < 20_000; i++) read(`l.${i} 1 5\n`);
    batch.flush();
    expect(ingest.offered.flatMap(({ names }) => names)).toHaveLength(20_000);
    for (const { names } of ingest.offered) expect(names.length).toBeLessThanOrEqual(8_192);
  });

  it('is judged by the present time, not by that of the start', () => {
    const { read, batch, clock, ingest } = sender(limit);
    clock.pass(3_600_000);
    read('l.a 95 1700000000\nl.a 5 1700003600\n');
    batch.flush();
    expect(ingest.readings()).toEqual([['l.a', 5]]);
  });
});

describe('a batch', () => {
  it('is offered after a few milliseconds', () => {
    const { read, clock, ingest } = sender();
    read('x 1\n');
    expect(ingest.offered).toHaveLength(0);
    clock.pass(5);
    expect(ingest.readings()).toEqual([['x', 1]]);
    expect(clock.waiting).toBe(0);
  });

  it('is offered when it is full', () => {
    const { read, ingest } = sender();
    for (let i = 0; i < 10; i++) read('x 1\n'.repeat(1_000));
    expect(ingest.offered.map(({ ids }) => ids.length)).toEqual([8_192]);
  });

  it('is offered before its new names exceed an entry', () => {
    const { read, batch, ingest } = sender();
    for (let i = 0; i < 600; i++) read(`${String(i).padStart(4_000, 'n')} 1\n`);
    batch.flush();
    expect(ingest.readings()).toHaveLength(600);
    for (const { names } of ingest.offered) {
      expect(names.join('').length).toBeLessThanOrEqual(1024 * 1024);
    }
  });

  it('that the node refuses is counted, and logged rarely', () => {
    const { read, batch, clock, ingest, ingestCounters, logger } = sender();
    ingest.full = true;
    for (let i = 0; i < 3; i++) {
      read('x 1\nx 2\n');
      batch.flush();
    }
    expect(ingestCounters).toMatchObject({ received: 6, dropped: { 'queue-full': 6 } });
    expect(logger.lines).toHaveLength(1);

    clock.pass(10_000);
    read('x 1\n');
    batch.flush();
    expect(logger.lines[1]?.fields).toMatchObject({ reason: 'queue-full', count: 5, total: 7 });
  });

  it('is logged with the start of an invalid line, so that its sender can be found', () => {
    const { read, logger } = sender();
    read(`servers.a.cpu ninety ${'9'.repeat(500)}\n`);
    expect(logger.lines[0]?.fields['sample']).toMatch(/^servers\.a\.cpu ninety 9{99}$/);
  });
});
