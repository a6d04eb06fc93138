/** Pickles that Python has made, and helpers to write others. */

/**
 * In base64: `pickle.dumps(items, protocol)` of Python 2.7 (cPickle) and 3.11, with `p = (1700000000, 1.5)` and
 *
 *     items = [('a.b', p), (u'caf\xe9.\u6e29', p), ["it's\\", [1700000000.5, -2]], ('a.b', (-1, True)),
 *              ('big', ('1700000000', -10**20)), ('text', (1700000000000, ' 7e2 '))]
 */
export const PICKLES = [
  [
    'Python 2, protocol 0',
    'KGxwMQooUydhLmInCnAyCihJMTcwMDAwMDAwMApGMS41CnRwMwp0cDQKYShWY2Fm6S5cdTZlMjkKcDUKZzMKdHA2CmEobHA3ClMiaXQnc1xcIgpwOAphKGxwOQpGMTcwMDAwMDAwMC41CmFJLTIKYWFhKGcyCihJLTEKSTAxCnR0cDEwCmEoUydiaWcnCnAxMQooUycxNzAwMDAwMDAwJwpwMTIKTC0xMDAwMDAwMDAwMDAwMDAwMDAwMDBMCnR0cDEzCmEoUyd0ZXh0JwpwMTQKKEkxNzAwMDAwMDAwMDAwClMnIDdlMiAnCnAxNQp0cDE2CnRwMTcKYS4=',
  ],
  [
    'Python 2, protocol 1',
    'XXEBKChVA2EuYnECKEoA8VNlRz/4AAAAAAAAdHEDdHEEKFgJAAAAY2Fmw6ku5ripcQVoA3RxBl1xByhVBWl0J3NccQhdcQkoR0HZVPxAIAAASv7///9lZShoAihK/////0kwMQp0dHEKKFUDYmlncQsoVQoxNzAwMDAwMDAwcQxMLTEwMDAwMDAwMDAwMDAwMDAwMDAwMEwKdHRxDShVBHRleHRxDihJMTcwMDAwMDAwMDAwMApVBSA3ZTIgcQ90cRB0cRFlLg==',
  ],
  [
    'Python 2, protocol 2',
    'gAJdcQEoVQNhLmJxAkoA8VNlRz/4AAAAAAAAhnEDhnEEWAkAAABjYWbDqS7muKlxBWgDhnEGXXEHKFUFaXQnc1xxCF1xCShHQdlU/EAgAABK/v///2VlaAJK/////4iGhnEKVQNiaWdxC1UKMTcwMDAwMDAwMHEMigkAAPCc0qE4lPqGhnENVQR0ZXh0cQ5JMTcwMDAwMDAwMDAwMApVBSA3ZTIgcQ+GcRCGcRFlLg==',
  ],
  [
    'Python 3, protocol 0',
    'KGxwMAooVmEuYgpwMQooSTE3MDAwMDAwMDAKRjEuNQp0cDIKdHAzCmEoVmNhZukuXHU2ZTI5CnA0CmcyCnRwNQphKGxwNgpWaXQnc1x1MDA1YwpwNwphKGxwOApGMTcwMDAwMDAwMC41CmFJLTIKYWFhKGcxCihJLTEKSTAxCnRwOQp0cDEwCmEoVmJpZwpwMTEKKFYxNzAwMDAwMDAwCnAxMgpMLTEwMDAwMDAwMDAwMDAwMDAwMDAwMEwKdHAxMwp0cDE0CmEoVnRleHQKcDE1CihMMTcwMDAwMDAwMDAwMEwKViA3ZTIgCnAxNgp0cDE3CnRwMTgKYS4=',
  ],
  [
    'Python 3, protocol 1',
    'XXEAKChYAwAAAGEuYnEBKEoA8VNlRz/4AAAAAAAAdHECdHEDKFgJAAAAY2Fmw6ku5ripcQRoAnRxBV1xBihYBQAAAGl0J3NccQddcQgoR0HZVPxAIAAASv7///9lZShoAShK/////0kwMQp0cQl0cQooWAMAAABiaWdxCyhYCgAAADE3MDAwMDAwMDBxDEwtMTAwMDAwMDAwMDAwMDAwMDAwMDAwTAp0cQ10cQ4oWAQAAAB0ZXh0cQ8oTDE3MDAwMDAwMDAwMDBMClgFAAAAIDdlMiBxEHRxEXRxEmUu',
  ],
  [
    'Python 3, protocol 2',
    'gAJdcQAoWAMAAABhLmJxAUoA8VNlRz/4AAAAAAAAhnEChnEDWAkAAABjYWbDqS7muKlxBGgChnEFXXEGKFgFAAAAaXQnc1xxB11xCChHQdlU/EAgAABK/v///2VlaAFK/////4iGcQmGcQpYAwAAAGJpZ3ELWAoAAAAxNzAwMDAwMDAwcQyKCQAA8JzSoTiU+oZxDYZxDlgEAAAAdGV4dHEPigYAaOXPiwFYBQAAACA3ZTIgcRCGcRGGcRJlLg==',
  ],
  [
    'Python 3, protocol 3',
    'gANdcQAoWAMAAABhLmJxAUoA8VNlRz/4AAAAAAAAhnEChnEDWAkAAABjYWbDqS7muKlxBGgChnEFXXEGKFgFAAAAaXQnc1xxB11xCChHQdlU/EAgAABK/v///2VlaAFK/////4iGcQmGcQpYAwAAAGJpZ3ELWAoAAAAxNzAwMDAwMDAwcQyKCQAA8JzSoTiU+oZxDYZxDlgEAAAAdGV4dHEPigYAaOXPiwFYBQAAACA3ZTIgcRCGcRGGcRJlLg==',
  ],
  [
    'Python 3, protocol 4',
    'gASVlAAAAAAAAABdlCiMA2EuYpRKAPFTZUc/+AAAAAAAAIaUhpSMCWNhZsOpLua4qZRoAoaUXZQojAVpdCdzXJRdlChHQdlU/EAgAABK/v///2VlaAFK/////4iGlIaUjANiaWeUjAoxNzAwMDAwMDAwlIoJAADwnNKhOJT6hpSGlIwEdGV4dJSKBgBo5c+LAYwFIDdlMiCUhpSGlGUu',
  ],
  [
    'Python 3, protocol 5',
    'gAWVlAAAAAAAAABdlCiMA2EuYpRKAPFTZUc/+AAAAAAAAIaUhpSMCWNhZsOpLua4qZRoAoaUXZQojAVpdCdzXJRdlChHQdlU/EAgAABK/v///2VlaAFK/////4iGlIaUjANiaWeUjAoxNzAwMDAwMDAwlIoJAADwnNKhOJT6hpSGlIwEdGV4dJSKBgBo5c+LAYwFIDdlMiCUhpSGlGUu',
  ],
] as const;

/** What each of them means. */
export const PICKLED_READINGS = [
  ['a.b', 1.5],
  ['café.温', 1.5],
  ["it's\\", -2],
  ['a.b', 1],
  ['big', -1e20],
  ['text', 700],
];

/** A text has one character for each byte. */
export function frame(body: Buffer | string): Buffer {
  const bytes = typeof body === 'string' ? Buffer.from(body, 'latin1') : body;
  const head = Buffer.alloc(4);
  head.writeUInt32BE(bytes.length);
  return Buffer.concat([head, bytes]);
}

/** An item in protocol 0; `value` and `time` are opcodes. */
export function item(name: string, value = 'I1\n', time = 'I-1\n'): string {
  return `(V${name}\n(${time}${value}tt`;
}

export function frameOf(...items: readonly string[]): Buffer {
  return frame(`(${items.join('')}l.`);
}
