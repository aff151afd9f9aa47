// Checks that normalising tool output does not replace look-alike values.

import { expect, test } from 'vitest';
import { Side, type ToolTarget } from './comparison.ts';
import { ToolHost } from './tool-host.ts';

test('a port is not replaced inside timestamps, checksums and ids', () => {
  const places = new Map([
    ['broker', '127.0.0.1:10123'],
    ['port', '10123'],
  ]);
  const target: ToolTarget = { kind: 'ottla', bootstrap: '127.0.0.1:10123', places };
  const side = new Side(target, new ToolHost({ classPath: '', hostClassPath: '', programClassPath: '' }));
  expect(side.normalise('CreateTime:1797710123456 crc: 3410123885 1797768010123')).toBe(
    'CreateTime:<time> crc: 3410123885 1797768010123',
  );
  expect(side.normalise('1 127.0.0.1 10123 null, PLAINTEXT://127.0.0.1:10123, localhost:10123')).toBe(
    '1 127.0.0.1 <port> null, PLAINTEXT://<broker>, localhost:<port>',
  );
});
