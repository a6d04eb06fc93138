/** The description of one operation of the HTTP API, and the helpers that write it. */

import { z } from 'zod';

/** Below the prefix of the server. */
export const TOCSIN_API = '/tocsin/v1';

export interface Parameter {
  readonly name: string;
  readonly in: 'path' | 'query' | 'header';
  readonly description: string;
  readonly schema: z.ZodType;
  readonly required?: boolean;
}

/** A body by its media type; null is a body that has no schema. */
export type Bodies = Readonly<Record<string, z.ZodType | null>>;

export interface Operation {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** Below {@link TOCSIN_API}, with parameters as `{name}`. */
  readonly path: string;
  /** What a credential must allow. */
  readonly scope: 'read' | 'push' | 'silence' | 'define' | 'admin';
  readonly summary: string;
  /** Whether `at=POINT` shows the state at that point. */
  readonly hasPast?: boolean;
  readonly parameters?: readonly Parameter[];
  readonly body?: Bodies;
  /** The bodies of a response with status 200. */
  readonly answer: Bodies;
  /** Whether it answers with the same body and status 201 if the resource is new. */
  readonly creates?: boolean;
}

export const json = (schema: z.ZodType): Bodies => ({ 'application/json': schema });

const parameterIn =
  (location: Parameter['in']) =>
  (name: string, description: string, schema: z.ZodType = z.string()): Parameter => ({
    name,
    in: location,
    description,
    schema,
  });

export const inQuery = parameterIn('query');

export const inHeader = parameterIn('header');

export const required = (parameter: Parameter): Parameter => ({ ...parameter, required: true });

export const inPath = (name: string, description: string): Parameter =>
  required(parameterIn('path')(name, description));

export const limitParameter = (description: string): Parameter =>
  inQuery('limit', description, z.int().min(1));
