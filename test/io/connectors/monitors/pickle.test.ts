import { once } from 'node:events';
import net from 'node:net';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { CarbonLines } from '../../../../src/io/connectors/monitors/carbon/carbon-lines.ts';
import { listenCarbon } from '../../../../src/io/connectors/monitors/carbon/carbon.ts';
import {
  FRAME_BYTES_MAX,
  PickleFrames,
  PickleWork,
} from '../../../../src/io/connectors/monitors/carbon/pickle-frames.ts';
import { pickledInteger } from '../../../../src/io/connectors/monitors/carbon/pickle-values.ts';
import { piecesOf } from '../../../../src/io/connectors/monitors/carbon/reading-turns.ts';
import { SeriesTable } from '../../../../src/io/connectors/monitors/carbon/series-table.ts';
import { IngestCounters } from '../../../../src/io/connectors/monitors/ingest-counters.ts';
import { ReadingBatch } from '../../../../src/io/connectors/monitors/reading-batch.ts';
import { thorough } from '../../../support/thorough.ts';
import { frame, frameOf, item, PICKLED_READINGS, PICKLES } from './pickles.ts';
import { KeepingIngest, KeepingLogger, realClock, StandingClock } from './world.ts';

const table = new SeriesTable();

function port() {
  const clock = new StandingClock();
  const ingest = new KeepingIngest();
  const work = new PickleWork();
  const ingestCounters = new IngestCounters({ clock, logger: new KeepingLogger() });
  const batch = new ReadingBatch({ source: 'carbon' }, { clock, ingest, ingestCounters });
  /** The most readings and drops of one call. */
  let longest = 0;
  const sender = () => {
    const lines = new CarbonLines({ lateAfterMs: 60_000 }, { table, batch, ingestCounters, clock });
    const close = vi.fn<() => void>();
    const frames = new PickleFrames({ work, lines, ingestCounters, host: 'a', close });
    const send = (...chunks: readonly Buffer[]): void => {
      for (const piece of chunks.flatMap(piecesOf)) {
        do {
          const before = ingestCounters.received;
          frames.read(piece);
          batch.flush();
          longest = Math.max(longest, ingestCounters.received - before);
        } while (frames.isUnfinished);
      }
    };
    return { close, frames, send };
  };
  const result = () => ({
    readings: ingest.readings(),
    ...Object.fromEntries(Object.entries(ingestCounters.dropped).filter(([, count]) => count > 0)),
  });
  return { longest: () => longest, result, sender, work };
}

function read(...chunks: readonly Buffer[]) {
  const { result, sender } = port();
  sender().send(...chunks);
  return result();
}

const GOOD = frameOf(item('good'));
const readings = [['good', 1]];
const BODIES = PICKLES.map(([, text]) => Buffer.from(text, 'base64'));

describe('a pickle frame', () => {
  it.for(PICKLES)('of %s gives its readings, also byte by byte', ([, text]) => {
    const bytes = frame(Buffer.from(text, 'base64'));
    expect(read(bytes)).toEqual({ readings: PICKLED_READINGS });
    expect(read(...[...bytes].map((byte) => Buffer.of(byte)))).toEqual(read(bytes));
  });

  it.for([
    ['bytes', 'C\x02\xc3\xa9', 'é'],
    ['a bytearray', '\x96\x01\0\0\0\0\0\0\0a', 'a'],
    ['a literal of Python 2', "S'\\xc3\\251\\''\n", "é'"],
    ['a character outside the first plane', 'V\\U0001f514\n', '🔔'],
    ['tags', 'Vcpu;b=2;a=1\n', 'cpu;a=1;b=2'],
  ] as const)('may have %s as a name', ([, opcode, name]) => {
    expect(read(frameOf(`(${opcode}(I-1\nI1\ntt`))).toEqual({ readings: [[name, 1]] });
  });

  it.for([
    ['a call', "(cbuiltins\nlen\n(S'a'\ntRl."],
    ['a global of protocol 4', '\x80\x04\x8c\x01a\x8c\x01b\x93.'],
    ['a persistent id after a good item', `(${item('a')}P1\nl.`],
    ['a buffer outside of the stream', '\x80\x05]\x97a.'],
    ['protocol 6', '\x80\x06].'],
    ['no end', `(${item('a')}l`],
    ['no bytes', ''],
    ['no list', '}.'],
    ['an unknown entry of the memo', ']h\x05a.'],
    ['an append to a tuple', ')K\x01a.'],
    ['a value below its mark', 'K\x01(\x85l.'],
    ['a length beyond its end', '\x8d\xff\xff\xff\xff\xff\xff\xff\xff.'],
    ['too many items', `]${'Na'.repeat(300_001)}.`],
    ['too many lists', `${']'.repeat(300_001)}.`],
    ['a long name ten thousand times', `(${item('n'.repeat(4_000))}${'2'.repeat(10_000)}l.`],
  ] as const)('with %s is dropped, and the next one is read', ([, body]) => {
    expect(read(frame(body), GOOD)).toEqual({ readings, 'bad-pickle': 1 });
  });

  it.for([
    ['bad-point', 'N'],
    ['bad-point', '(Va\nI1\nd'],
    ['bad-point', '(Va\n(I1\nI2\nI3\ntt'],
    ['bad-point', '(I5\n(I-1\nI1\ntt'],
    ['bad-point', item('a', 'N')],
    ['bad-point', item('a', 'V\n')],
    ['bad-point', item('a', 'V1 -1\\u000ab 2\n')],
    ['bad-point', ']q\x01h\x01ah\x01a'],
    ['bad-line', item('a', 'Vhigh\n')],
    ['bad-line', item('a', 'I1\n', 'I-5\n')],
    ['bad-name', item('a 1\\u000ab')],
    ['bad-name', item('')],
    ['bad-name', item('  ')],
    ['bad-name', item('a\tb')],
    ['bad-line', item('a b', 'Vhigh\n')],
    ['not-a-number', item('a b', 'Fnan\n')],
    ['late', item('a b', 'I1\n', 'I1600000000\n')],
    ['bad-name', item('\\ud800')],
    ['bad-name', '(C\x01\xff(I-1\nI1\ntt'],
    ['too-long', item('a'.repeat(9_000))],
    ['not-a-number', item('a', 'Fnan\n')],
    ['not-a-number', item('a', `L${'9'.repeat(400)}L\n`)],
    ['not-a-number', item('a', `\x8b\0\0\x01\0${'\x01'.repeat(65_536)}`)],
    ['late', item('a', 'I1\n', 'I1600000000\n')],
  ] as const)('loses only an item that is %s: case %#', ([reason, bad]) => {
    expect(read(frameOf(bad, item('good')))).toEqual({ readings, [reason]: 1 });
  });

  it('may have spaces in a name, as in carbon, and keeps the order of its items', () => {
    const names = ['a', 'disk.Local Disk.free', 'a 2', 'b;mount=My Files', 'a'];
    const items = names.map((name) => item(name));
    expect(read(frameOf(...items))).toEqual({ readings: names.map((name) => [name, 1]) });
  });

  it('may nest deeply, and double a value again and again', () => {
    const deep = `N${'\x85'.repeat(200_000)}`;
    const doubled = `N${'2\x86'.repeat(1_000)}`;
    expect(read(frameOf(deep, doubled, item('good')))).toEqual({ readings, 'bad-point': 2 });
  });

  it('has integers of any size', async () => {
    expect(read(frameOf(item('a', '\x8a\x02\x00\x80'), item('a', '\x8a\0')))).toEqual({
      readings: [
        ['a', -32_768],
        ['a', 0],
      ],
    });
    await fc.assert(
      fc.property(fc.bigInt({ min: -(2n ** 1_030n), max: 2n ** 1_030n }), (value) => {
        const hex = BigInt.asUintN(1_040, value).toString(16).padStart(260, '0');
        expect(pickledInteger(Buffer.from(hex, 'hex').reverse())).toBe(Number(value));
      }),
    );
  });

  it('of 1 MiB is read in short steps, and a longer one closes the connection', () => {
    const { longest, result, sender } = port();
    const { close, send } = sender();
    const body = `(${item('a')}${'2'.repeat(20_000)}l.`;
    send(frame(body.padEnd(FRAME_BYTES_MAX)));
    expect(close).not.toHaveBeenCalled();
    expect(longest()).toBeLessThan(1_000);
    send(frame(body.padEnd(FRAME_BYTES_MAX + 1)), GOOD);
    expect(close).toHaveBeenCalledOnce();
    expect(result()).toMatchObject({ readings: { length: 20_001 }, 'bad-pickle': 1 });
  });

  it('that waits longest gives way when unfinished frames take too much memory', () => {
    const { result, sender, work } = port();
    const large = frame(`(${item('good')}l.`.padEnd(FRAME_BYTES_MAX));
    const senders = Array.from({ length: 33 }, sender);
    for (const { send } of senders) send(large.subarray(0, 600_000));
    expect(work.bytes).toBe(32 * FRAME_BYTES_MAX);
    senders[0]?.send(large.subarray(600_000), GOOD);
    for (const { frames } of senders) frames.end();
    expect(result()).toEqual({ readings, 'queue-full': 1, 'bad-pickle': 32 });
    expect(work.bytes).toBe(0);
  });

  it('of any bytes affects no other, wherever the chunks end', async () => {
    const edits = fc.array(fc.tuple(fc.nat(), fc.nat(3), fc.uint8Array({ maxLength: 3 })), {
      maxLength: 4,
    });
    const edited = fc.tuple(fc.constantFrom(...BODIES), edits).map(([body, all]) =>
      all.reduce((bytes, [place, removed, added]) => {
        const at = place % bytes.length;
        return Buffer.concat([bytes.subarray(0, at), added, bytes.subarray(at + removed)]);
      }, body),
    );
    const opcodes = fc.constantFrom(
      ...'( ) ] } 0 1 2 a e l t d s u N . \x85 \x86 \x94 \x88 \x8f \x90 h\0 q\0 K\x01'.split(' '),
      item('a'),
    );
    const program = fc.array(opcodes, { maxLength: 30 }).map((all) => `${all.join('')}.`);
    await fc.assert(
      fc.property(fc.oneof(edited, program), fc.nat(), (body, place) => {
        const bytes = Buffer.concat([frame(body), GOOD]);
        const whole = read(bytes);
        const at = place % bytes.length;
        expect(whole.readings.at(-1)).toEqual(['good', 1]);
        expect(whole.readings.every(([, value]) => Number.isFinite(value))).toBe(true);
        expect(read(bytes.subarray(0, at), bytes.subarray(at))).toEqual(whole);
      }),
      { numRuns: thorough(100_000, 400) },
    );
  }, 600_000);
});

describe('the pickle port', () => {
  async function listener(connectionsMax = 100) {
    const ingest = new KeepingIngest();
    const logger = new KeepingLogger();
    const ingestCounters = new IngestCounters({ clock: realClock, logger });
    const at = { host: '127.0.0.1', port: 0 };
    const modules = { clock: realClock, ingest, ingestCounters, logger };
    const started = await listenCarbon({ ...at, connectionsMax }, modules);
    if (!started.ok) throw new Error(started.message);
    onTestFinished(() => started.listener.stop());
    const pickle = await started.listener.listenPickle(at);
    if (!pickle.ok) throw new Error(pickle.message);
    return { ingest, ingestCounters, lines: started.listener.address, pickle: pickle.address };
  }

  function connect(address: string): net.Socket {
    const socket = net.connect(Number(address.split(':')[1]), '127.0.0.1');
    return socket.on('error', () => undefined).resume();
  }

  const closed = (socket: net.Socket) => new Promise((resolve) => socket.once('close', resolve));

  it('reads large frames of several senders in their order, also after they have closed', async () => {
    const { ingest, pickle } = await listener();
    for (const name of ['a', 'b']) {
      const items = Array.from({ length: 3_000 }, (_, i) => item(name, `I${i}\n`));
      connect(pickle).end(Buffer.concat([frameOf(...items), frameOf(item(name, 'I3000\n'))]));
    }
    await ingest.until(6_002);
    for (const name of ['a', 'b']) {
      const values = ingest.readings().flatMap(([each, value]) => (each === name ? value : []));
      expect(values).toEqual(Array.from({ length: 3_001 }, (_, i) => i));
    }
  });

  it('closes a connection that sends lines', async () => {
    const { ingestCounters, pickle } = await listener();
    const socket = connect(pickle);
    socket.write('servers.a.cpu 99\n');
    await closed(socket);
    expect(ingestCounters.dropped['bad-pickle']).toBe(1);
  });

  it('shares the limit of connections with the port for lines', async () => {
    const { ingest, lines, pickle } = await listener(1);
    const first = connect(lines);
    first.write('a 1\n');
    await ingest.until(1);
    await closed(connect(pickle));
    await once(first.end(), 'close');
  });
});
