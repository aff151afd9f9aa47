import { field, int64, message, type ValueOf } from '../schema.ts';

export const abortedTxn = message({
  name: 'AbortedTxn',
  kind: 'data',
  versions: '0',
  flexibleVersions: 'none',
  fields: () => ({
    producerId: field(int64, '0+'),
    firstOffset: field(int64, '0+'),
    lastOffset: field(int64, '0+'),
    lastStableOffset: field(int64, '0+'),
  }),
});

export type AbortedTxn = ValueOf<typeof abortedTxn>;
