import { expect, it } from 'vitest'
import { versionStates } from '../../../../src-renderer/features/inspector/key-history/key-versions.ts'

const versions = [90, 60, 30].map(offset => ({ offset, timestampMs: 0, isDeletion: false }))

it.each([
  ['a topic that is not compacted', { isCompacted: false, activeFrom: 50 }, ['latest', 'replaced', 'replaced']],
  [
    'a compacted topic, whose active segment is not cleaned',
    { isCompacted: true, activeFrom: 50 },
    ['latest', 'kept', 'superseded'],
  ],
  [
    'a compacted topic whose files are not on this computer',
    { isCompacted: true, activeFrom: null },
    ['latest', 'superseded', 'superseded'],
  ],
])('%s', (_name, facts, expected) => {
  expect(versionStates(versions, facts)).toEqual(expected)
})
