import { field, int32, message, type ValueOf } from '../schema.ts';

export const unregisterControllerRecord = message({
  name: 'UnregisterControllerRecord',
  kind: 'metadata',
  apiKey: 29,
  versions: '0',
  flexibleVersions: '0+',
  fields: () => ({
    controllerId: field(int32, '0+'),
  }),
});

export type UnregisterControllerRecord = ValueOf<typeof unregisterControllerRecord>;
