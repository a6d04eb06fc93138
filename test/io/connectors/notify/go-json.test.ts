import { expect, test } from 'vitest';
import {
  goJson,
  goMap,
  goTime,
  unlessEmpty,
} from '../../../../src/io/connectors/notify/go-json.ts';
import { incidentKey, markedText } from '../../../../src/io/connectors/notify/incident.ts';

test('JSON has the escapes of Go, raw letters, and one line break at its end', () => {
  expect(goJson({ text: 'a<b>&"ü\u2028\n\u0001\ud800' })).toBe(
    '{"text":"a\\u003cb\\u003e\\u0026\\"ü\\u2028\\n\\u0001\ufffd"}\n',
  );
});

test('a struct keeps its order without empty keys, and a map is sorted by bytes', () => {
  const map = goMap({ '9': 1, '10': 2, '\ufffd': 3, '😀': 4, b: 5 });
  expect(goJson({ z: map, a: unlessEmpty(''), b: unlessEmpty([]), c: [null, 1.5, true] })).toBe(
    '{"z":{"10":2,"9":1,"b":5,"\ufffd":3,"😀":4},"c":[null,1.5,true]}\n',
  );
});

test.each([
  [0, '0001-01-01T00:00:00Z'],
  [Date.UTC(2026, 2, 29, 0, 58, 7, 120), '2026-03-29T00:58:07.12Z'],
  [Date.UTC(2026, 2, 29, 10, 50, 0), '2026-03-29T10:50:00Z'],
])('the time %d is %s', (atMs, text) => {
  expect(goTime(atMs)).toBe(text);
});

test('an incident has the key that Alertmanager gives it', () => {
  expect(incidentKey({ groupText: '{}:{alertname="HighCpu"}' })).toBe(
    'dbedc24af07ddbe5b3e110e31be183a88273e652d752544a3a4af175be3d5d2e',
  );
});

test('a message is marked only if the same one may have arrived before', () => {
  expect(markedText({ uncertain: false }, 'down')).toBe('down');
  expect(markedText({ uncertain: true }, 'down')).toBe('[possible duplicate] down');
});
