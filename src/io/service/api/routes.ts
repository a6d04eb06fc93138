/** Lists the operations by method and path, as types only. The browser calls the API by this list, and so loads no schema. */

import type { z } from 'zod';
import type { SignInMethods } from './administration.ts';
import type { API_V2 } from './api-v2.ts';
import type { KindTables } from './definitions.ts';
import type { API } from './operations.ts';

type Values<Table> = Table extends object ? Table[keyof Table] : never;

/** The operation with its root as the start of its path. */
type WithRoot<Op> = Op extends { root: infer Root extends string; path: infer Path extends string }
  ? Omit<Op, 'path'> & { path: `${Root}${Path}` }
  : never;

/** The routes outside `/tocsin/v1` that the browser may use. */
type OtherOperation =
  | WithRoot<Values<typeof API_V2>>
  | {
      method: 'GET';
      path: '/login/methods';
      answer: { 'application/json': z.ZodType<SignInMethods> };
    };

type AnyOperation = Values<Values<typeof API> | KindTables> | OtherOperation;

/** The operations by route, such as `DELETE /tokens/{name}`. */
export type Routes = { [Op in AnyOperation as `${Op['method']} ${Op['path']}`]: Op };

/** The operations that read, by path. */
export type Reads = { [Op in Extract<AnyOperation, { method: 'GET' }> as Op['path']]: Op };
