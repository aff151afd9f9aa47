import { field, int16, int32, message, string, type ValueOf } from '../schema.ts';

export const unregisterControllerRequest = message({
  name: 'UnregisterControllerRequest',
  kind: 'request',
  apiKey: 94,
  listeners: ['broker', 'controller'],
  versions: '0',
  flexibleVersions: '0+',
  fields: () => ({
    controllerId: field(int32, '0+'),
  }),
});

export type UnregisterControllerRequest = ValueOf<typeof unregisterControllerRequest>;

export const unregisterControllerResponse = message({
  name: 'UnregisterControllerResponse',
  kind: 'response',
  apiKey: 94,
  versions: '0',
  flexibleVersions: '0+',
  fields: () => ({
    throttleTimeMs: field(int32, '0+'),
    errorCode: field(int16, '0+'),
    errorMessage: field(string, '0+', { nullable: '0+' }),
  }),
});

export type UnregisterControllerResponse = ValueOf<typeof unregisterControllerResponse>;
