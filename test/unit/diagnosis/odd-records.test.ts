import { expect, it } from 'vitest'
import { findOddRecord, type Format, type Stop } from '../../../src-main/diagnosis/records/odd-records.ts'

const framed = (state: 'avro' | 'other' | 'unknown'): Format => ({ kind: 'framed', schema: 'schema 1', state })
/** One letter for each value of a partition. */
const formats: Readonly<Record<string, Format>> = {
  j: { kind: 'JSON' },
  m: { kind: 'malformed JSON' },
  t: { kind: 'text' },
  b: { kind: 'binary data' },
  '-': { kind: 'null' },
  a: framed('avro'),
  p: framed('other'),
  u: framed('unknown'),
}

interface Situation {
  /** Absent while the consumer loops or is stuck. */
  readonly commit?: NonNullable<Stop['exit']>['commit']
  readonly hasLeft?: boolean
  readonly missed?: string
  readonly subject?: string
  readonly hasServedIds?: boolean
}

// The bar marks where the consumer has stopped, and a question mark a mere candidate.
it.each<[string, string, Situation, string?]>([
  ['text among JSON', 'jj|tj', {}, '2 has another format than its neighbours'],
  ['the same later in an uncommitted batch', '|jjjt', {}, '3? has another format than its neighbours'],
  ['JSON that the consumer has got past before', 'jtj|tj', {}],
  ['binary data that looks like text', 'bb|t', {}],
  ['malformed JSON from the start', '|mm', {}, '0 is malformed JSON'],
  ['text that begins with a brace', 'tt|m', {}],
  ['a first tombstone', 'jj|-', { commit: 'automatic' }, '2 is a tombstone'],
  ['a tombstone after others', 'j-j|-', {}],
  ['a tombstone far ahead of a consumer that has closed', 'jj|jj-', { commit: 'automatic' }],
  ['a tombstone ahead of a loop', 'jj|jj-', {}, '4? is a tombstone'],
  ['a tombstone ahead of a crash without commits', '|jj-', { commit: 'none' }, '2? is a tombstone'],
  ['a cache loader that has closed', '|-j-', { commit: 'none', hasLeft: true }],
  ['text ahead of a job that has closed', 'jj|jjt', { commit: 'automatic', hasLeft: true }],
  ['text ahead of a crash', 'jj|jjt', { commit: 'automatic' }, '4? has another format than its neighbours'],
  ['an id that was requested', '|au', { commit: 'none', subject: 'a', missed: 'schema 1' }, '1 has an unknown schema id'],
  ['another id that was requested', '|au', { commit: 'none', subject: 'a', missed: 'schema 2' }, '1? has an unknown schema id'],
  ['an invalid last record that was handled', 'jjt|', { commit: 'automatic' }],
  [
    'a record that librdkafka has committed on closing',
    'jjt|j',
    { commit: 'automatic' },
    '2 has another format than its neighbours',
  ],
  ['a tool without a group', '|jjt', { commit: 'no-group' }],
  ['no framing', '|bb', { commit: 'no-group', subject: 'orders-value' }, '0? has no schema framing in its value'],
  ["another topic's subject", '|bb', { subject: 'users-value' }],
  ['an unknown id', 'a|u', { subject: 'users-value' }, '1 has an unknown schema id'],
  ['ids of another registry', '|uu', {}],
  ['Avro whose schema nobody fetches', '|aa', { hasServedIds: false }, "0 is Avro in the registry's wire format"],
  ['an unknown id after Avro that nobody fetches', '|au', { hasServedIds: false, subject: 'a' }, '1? has an unknown schema id'],
  ['Avro whose schema was fetched', '|aa', {}],
  ['Protobuf, which needs no lookup', '|pp', { hasServedIds: false }],
])('%s', (_, partition, { commit, hasLeft = false, missed, subject, hasServedIds = true }, expected) => {
  const letters = partition.replace('|', '').split('')
  const records = letters.map((letter, offset) => ({ offset, key: { kind: 'null' } as const, value: formats[letter] as Format }))
  const stop = {
    topic: 'orders',
    partition: 0,
    offset: partition.indexOf('|'),
    ...(commit && { exit: { commit, hasLeft, end: letters.length } }),
  }
  const setOf = (name?: string) => new Set(name === undefined ? [] : [name])
  const odd = findOddRecord(stop, records, { subjects: setOf(subject), missedSchemas: setOf(missed), hasServedIds })
  expect(odd && `${odd.offset}${odd.isCandidate ? '?' : ''} ${odd.what}`).toBe(expected)
  expect(odd?.fix.startsWith("Check the application's log")).toBe(odd?.isCandidate)
})
