// `npm run typecheck` runs this test. Each mistake in an operation must be a compile error.
import * as v from 'valibot';
import { OUTPUTS } from '../../../src/toolkit/control-api/http/outputs.generated.ts';
import type { TrueOutputs } from '../../../src/toolkit/control-api/http/true-outputs.ts';
import type { Complete } from '../../../src/toolkit/control-api/operation.ts';
import { IMPLEMENTATIONS } from '../../../src/toolkit/control-api/operations.ts';
import { define } from '../../../src/toolkit/public/definition.ts';

const { deleteTopic, ...missing } = IMPLEMENTATIONS;
// @ts-expect-error An operation has no implementation.
missing satisfies Complete<typeof IMPLEMENTATIONS>;

const withFields = <Fields extends v.ObjectEntries>(fields: Fields) => ({
  ...missing,
  deleteTopic: { ...deleteTopic, input: () => v.strictObject(fields) },
});
const correct = withFields({ topic: v.string() });
correct satisfies Complete<typeof correct>;

const renamed = withFields({ name: v.string() });
// @ts-expect-error A field has another name in the validator.
renamed satisfies Complete<typeof renamed>;

const retyped = withFields({ topic: v.number() });
// @ts-expect-error A field has another type in the validator.
retyped satisfies Complete<typeof retyped>;

const outputs = { ...OUTPUTS, listGroups: OUTPUTS.groupOverviews };
// @ts-expect-error A response schema promises fields that the output does not have.
outputs satisfies TrueOutputs<typeof outputs>;

type Member = { group: string; memberId: string };
const details = { summary: '', needs: [] };
define('GET /groups/{group}/members/{memberId}')<Member, string>(details);
// @ts-expect-error The first parameter is misspelt.
define('GET /groups/{gruop}/members/{memberId}')<Member, string>(details);
// @ts-expect-error A later parameter is misspelt.
define('GET /groups/{group}/members/{memberID}/state')<Member, string>(details);
// @ts-expect-error A path cannot omit a parameter.
define('GET /groups/{group}')<Partial<Member>, string>(details);
// @ts-expect-error The input has no fields.
define('GET /groups/{group}')<Record<string, never>, string>(details);
