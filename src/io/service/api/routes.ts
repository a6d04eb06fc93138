/** Lists the operations by method and path, as types only. The browser calls the API by this list, and so loads no schema. */

import type { z } from 'zod';
import type { SignInMethods } from './administration.ts';
import type { AlertAnswer, PostedSilence, SilenceAnswer, SilenceIdAnswer } from './alertmanager.ts';
import type { KindTables } from './definitions.ts';
import type { API } from './operations.ts';

type Values<Table> = Table extends object ? Table[keyof Table] : never;

type Json<Value> = { 'application/json': z.ZodType<Value, Value> };

/** The routes outside `/tocsin/v1` that the browser uses. */
type OtherOperation =
  | { method: 'GET'; path: '/login/methods'; answer: Json<SignInMethods> }
  | {
      method: 'GET';
      path: '/api/v2/alerts';
      parameters: { in: 'query'; name: 'filter' | 'owners' }[];
      answer: Json<AlertAnswer[]>;
    }
  | { method: 'GET'; path: '/api/v2/silences'; answer: Json<SilenceAnswer[]> }
  | {
      method: 'POST';
      path: '/api/v2/silences';
      body: Json<PostedSilence>;
      answer: Json<SilenceIdAnswer>;
    }
  | { method: 'GET'; path: '/api/v2/silence/{id}'; answer: Json<SilenceAnswer> }
  | { method: 'DELETE'; path: '/api/v2/silence/{id}'; answer: Json<null> };

type AnyOperation = Values<Values<typeof API> | KindTables> | OtherOperation;

/** The operations by route, such as `DELETE /tokens/{name}`. */
export type Routes = { [Op in AnyOperation as `${Op['method']} ${Op['path']}`]: Op };

/** The operations that read, by path. */
export type Reads = { [Op in Extract<AnyOperation, { method: 'GET' }> as Op['path']]: Op };
