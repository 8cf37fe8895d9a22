import { z } from 'zod';
import type { Bytes, Millicores } from '../../api/quantity.ts';
import type { PhaseName } from '../../domain/state/phase.ts';

/** A type without `readonly`, in which each field is required and says whether it was optional. */
type Fields<T> = T extends readonly unknown[]
  ? { -readonly [Index in keyof T]: Fields<T[Index]> }
  : T extends object
    ? { -readonly [Key in keyof T]-?: [value: Fields<Required<T>[Key]>, isOptional: {} extends Pick<T, Key> ? true : false] }
    : T;

type SameAs<T, Output> = [Fields<T>, Fields<Output>] extends [Fields<Output>, Fields<T>]
  ? unknown
  : { readonly 'the schema must have exactly the fields and values of': T };

/** Ties a schema to a type. It does not compile if either has a field or a value that the other lacks. */
export function exactly<T>(): <Schema extends z.ZodType<T>>(schema: Schema & SameAs<T, z.output<Schema>>) => z.ZodType<T> {
  return (schema) => schema;
}

/** Like `exactly`, for a strict object with these fields. */
export function objectOf<T>(): <Shape extends z.ZodRawShape>(
  shape: Shape & Record<keyof T, unknown> & SameAs<T, z.output<z.ZodObject<Shape, z.core.$strict>>>,
) => z.ZodType<T>;
export function objectOf(): (shape: z.ZodRawShape) => z.ZodType {
  return (shape) => z.strictObject(shape);
}

/** A field that is true or absent. */
export const flag = z.literal(true).exactOptional();
export const lines = z.array(z.string());
export const texts = z.record(z.string(), z.string());
export const numbers = z.record(z.string(), z.number());

/** Gives a schema a narrower type than it checks. */
export function typedAs<T>(schema: z.ZodType): z.ZodType<T>;
export function typedAs(schema: z.ZodType): z.ZodType {
  return schema;
}

export const millicores = typedAs<Millicores>(z.number());
export const bytes = typedAs<Bytes>(z.number());
/** Any text, so that a step can get or lose a phase without a migration. */
export const phaseName = typedAs<PhaseName>(z.string());
