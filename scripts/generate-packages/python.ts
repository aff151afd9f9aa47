/** Generates the Python package's routes, data types and plain methods. */
import type { Api, Files } from './model.ts';
import { HAND_WRITTEN_OPERATIONS } from './python/exceptions.ts';
import { methodName, methodSource } from './python/methods.ts';
import { Models } from './python/models.ts';
import { bracketed, pythonModule } from './python/syntax.ts';

const ROOT = 'packages/python/src/ottla';

export function pythonFiles(api: Api): Files {
  const models = new Models(api);
  const plain = api.operations.filter(({ name }) => !HAND_WRITTEN_OPERATIONS.includes(name));
  const routes = api.operations.map(({ name, method, path }) => `"${name}": ("${method}", "${path}")`);
  const coroutines = plain.map(methodName).map((name) => `    ${name} = awaitable(PlainApi.${name})`);
  return {
    [`${ROOT}/models/__init__.py`]: models.source(),
    [`${ROOT}/_routes.py`]: pythonModule(
      'The method and the path below /api/v1 of each operation.',
      [],
      bracketed('', 'ROUTES = {', routes, '}'),
    ),
    [`${ROOT}/_control/plain.py`]: pythonModule(
      'The methods that send one request and have no logic of their own, and their coroutines.',
      [
        'from collections.abc import Iterable, Mapping',
        'from typing import Any, Literal',
        '',
        'from .. import models',
        'from .._acls import AclRules, encode_acls',
        'from .._conversions import Duration, Time, duration_ms, epoch_ms, exact_settings, names',
        'from .._counterpart import Counterpart, awaitable',
        'from .._event_loop import refuse_to_block',
        'from .._http import NULL',
        'from .._schemas import NewReference, SchemaSource, encode_references, encode_source',
        'from .base import BaseApi',
      ],
      [
        '__tracebackhide__ = True',
        `class PlainApi(BaseApi):\n${plain.map((operation) => methodSource(operation, models)).join('\n\n')}`,
        `class AsyncPlainApi[Target](Counterpart[Target]):\n${coroutines.join('\n')}`,
      ].join('\n\n\n'),
    ),
  };
}
