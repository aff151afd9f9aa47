// `npm run typecheck` runs this test. Each mistake in an operation must be a compile error.
import * as v from 'valibot';
import { OUTPUTS } from '../../../src/toolkit/control-api/http/outputs.generated.ts';
import type { TrueOutputs } from '../../../src/toolkit/control-api/http/true-outputs.ts';
import type { Complete } from '../../../src/toolkit/control-api/operation.ts';
import { IMPLEMENTATIONS } from '../../../src/toolkit/control-api/operations.ts';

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
