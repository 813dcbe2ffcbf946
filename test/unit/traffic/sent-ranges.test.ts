import { expect, it } from 'vitest'
import { visitSentRanges } from '../../../broker-core/traffic/record-history/sent-ranges.ts'
import { batchAt } from '../../helpers/data/slices.ts'

const first = batchAt(0, ['a', 'b', 'c'])
const second = batchAt(3, ['d'])
const marker = batchAt(4, ['marker'], { control: true })

it.each([
  ['whole batches', [first, second], -1, [[0, 4, 4]]],
  ['only the records from the fetch offset on', [first, second], 2, [[2, 4, 4]]],
  ['no batch that is cut off', [first, second.subarray(0, -1)], 0, [[0, 3, 3]]],
  ['a marker, which is not a record', [second, marker], 3, [[3, 5, 4]]],
  ['nothing without a batch', [], 3, []],
])('a fetch delivers %s', (_, chunks, fetchOffset, expected) => {
  const ranges: number[][] = []
  visitSentRanges({ chunks, sizeBytes: 0 }, fetchOffset, it => ranges.push([it.firstOffset, it.endOffset, it.recordsEndOffset]))
  expect(ranges).toEqual(expected)
})
