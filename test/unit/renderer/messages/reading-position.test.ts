import { describe, expect, it } from 'vitest'
import type { RecordSession } from '../../../../src-main/contract/views/records.ts'
import { positionOfRow, moveAnchor, emptyWindow } from '../../../../src-renderer/features/messages/reading/row-window.ts'
import { row } from '../../../helpers/data/record-rows.ts'

const session: RecordSession = {
  session: 's',
  topic: 'orders',
  anchor: [90, 40],
  firstDirection: 'backward',
  timestampType: 'create',
  note: null,
  startedAtMs: null,
  recordsAtMost: 110,
  partitions: [
    { partition: 0, startOffset: 20, endOffset: 90 },
    { partition: 2, startOffset: 0, endOffset: 40 },
  ],
}
const window = { ...emptyWindow([50, 10]), rows: [row(0, 50), row(2, 10), row(0, 51), row(2, 11)] }

describe('a reading position', () => {
  it('is right before a row, and a later session continues from it', () => {
    const position = positionOfRow(window, row(0, 51), session)
    expect(position).toEqual({ partitions: [0, 2], cut: [51, 11] })
    expect(moveAnchor(session, position)).toMatchObject({ anchor: [51, 11], firstDirection: 'forward' })
  })

  it('moves to existing offsets, and is ignored for other partitions', () => {
    expect(moveAnchor(session, { partitions: [0, 2], cut: [5, 400] }).anchor).toEqual([20, 40])
    expect(moveAnchor(session, { partitions: [0], cut: [51] })).toBe(session)
    expect(positionOfRow(window, row(0, 99), session)).toBeNull()
  })
})
