import { expect, it } from 'vitest'
import type { RecordRow, SessionPartition } from '../../../src-main/contract/views/records.ts'
import { findAbsentOffset } from '../../../src-renderer/features/messages/reading/absent-offset.ts'
import { initialChoice } from '../../../src-renderer/features/messages/toolbar/start-choice.ts'
import { topicAddress } from '../../../src-renderer/navigation/topic-address.ts'

it.each([
  ['next', 5, [6], false],
  ['record', 5, [6], true],
  ['next', 6, [], true],
  ['next', 1, [6], true],
])('reports a link to %s/0/%i with the rows %j as absent: %s', (kind, offset, offsets, isAbsent) => {
  const segments = ['orders', 'messages', kind, '0', String(offset)]
  const choice = topicAddress.read(segments)!
  expect(topicAddress.write(choice)).toEqual(segments)
  const partitions = [{ partition: 0, startOffset: 3, endOffset: 7 } as SessionPartition]
  const window = { rows: offsets.map(it => ({ partition: 0, offset: it }) as RecordRow), start: [offset], end: [7] }
  expect(findAbsentOffset(initialChoice(choice.at), partitions, window) !== null).toBe(isAbsent)
})
