// The inputs that all calls which read records share. They are apart from `records.ts`, whose schemas would slow down the start of a scan.
import { z } from 'zod'
import { decodersInMenu, isValidChain } from '../decoders.ts'
import { columnPathCharsMax, columnsMax } from '../fields/column-path.ts'
import { offset, partition, timestampMs } from './common.ts'

/** A built-in decoder. `auto` detects the format. */
const decoderName = z.enum(['auto', ...decodersInMenu])

/** Selects a schema from the user's schema folder, by the name that `schemas.watch` reports: `schema:shop.Payment`. */
type SchemaChoice = `schema:${string}`
const schemaPattern = /^schema:[^>]{1,400}$/
export const schemaChoice = z.custom<SchemaChoice>(
  value => typeof value === 'string' && schemaPattern.test(value),
  'must look like schema:NAME',
)

/** Selects a decoder that the user wrote, by the name that `decoders.watch` reports: `custom:orders`. */
type CustomChoice = `custom:${string}`
const customChoice = z.custom<CustomChoice>(
  value => typeof value === 'string' && /^custom:[^>]{1,400}$/.test(value),
  'must look like custom:NAME',
)

/**
 * Steps that convert the bytes before the last decoder: `base64>gunzip>json`, `skip-5>zstd>schema:shop.Order`. At most 8 steps.
 * `skip-N` drops the first N bytes, `unhex` reads hex digits, `unquote` reads a JSON string. The output of each step is limited to 64 MiB.
 */
export type DecoderChain = `${string}>${string}`
const chain = z.custom<DecoderChain>(
  value => typeof value === 'string' && isValidChain(value),
  'must be a decoder, schema:NAME, or steps and a decoder such as base64>gunzip>json',
)

export const decoder = z.union([decoderName, schemaChoice, customChoice, chain])

/**
 * Payload columns: JSON paths into the decoded value (`total`, `lines[0].price`), into the key (`key:customer.id`), or a header
 * (`header:trace-id`).
 */
export const fields = z.array(z.string().min(1).max(columnPathCharsMax)).max(columnsMax).readonly().default([])

/** Where reading starts. */
export const start = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('newest') }),
  z.object({ kind: z.literal('oldest') }),
  /** The same offset in all selected partitions, clamped to the range of each partition. */
  z.object({ kind: z.literal('offset'), offset }),
  /** A separate offset for each partition. If any has an exclusive end, `untilOffset`, only the listed ranges are read. */
  z.object({
    kind: z.literal('offsets'),
    offsets: z
      .array(z.object({ partition, offset, untilOffset: offset.optional() }))
      .min(1)
      .max(10_000),
  }),
  /** A later offset can have an earlier timestamp. Such a record is left out, unlike by a consumer that seeks to the time. */
  z.object({ kind: z.literal('time'), timestampMs }),
])

/** Reads the records that `start` and the end select from the newest one backwards. The start `newest` implies it. */
export const fromNewest = z.boolean().optional()
