import { expect, it } from 'vitest'
import type { LogRecord } from '../../../../src-main/formats/log-record.ts'
import { WatchedTerm } from '../../../../src-main/records/query-explanation/watched-term.ts'

it('a term tests each record anew, although a scan reuses the sampled object for the rest of its batch', () => {
  const term = new WatchedTerm({ screen: undefined, parts: [], matches: (_partition, { offset }) => offset === 0 })
  const cursor = { offset: 0 }
  term.sample(0, cursor as LogRecord, 10)
  const results = [0, 1, 2].map(offset => term.filter.matches(0, Object.assign(cursor, { offset }) as LogRecord))
  expect(results).toEqual([true, false, false])
  expect(term).toMatchObject({ scanMatches: 1, estimatedMatches: 10 })
})
