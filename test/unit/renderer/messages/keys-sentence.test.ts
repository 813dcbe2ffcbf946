import { expect, it } from 'vitest'
import type { KeysProgress } from '../../../../src-main/contract/views/keys.ts'
import { changeSentence, detectRemoval } from '../../../../src-renderer/features/messages/keys/keys-sentence.ts'

const none = { present: 125, deleted: 0, added: 0, changed: 0, removed: 0 }

it.each([
  [{ added: 95 }, null, '95 of 220 keys changed. 95 are new.'],
  [{ added: 95 }, 'compaction', '95 of 220 keys were written. Compaction may have removed earlier values.'],
  [{ added: 1 }, 'retention', '1 of 126 keys was written. Earlier values may have been deleted.'],
  [{ added: 95, changed: 3, removed: 1 }, 'compaction', '4 of 224 keys changed. 1 is deleted. 95 more were written.'],
  [{ changed: 3 }, 'compaction', '3 of 128 keys changed.'],
  [{}, null, 'No key changed.'],
] as const)('calls keys new only if no earlier value can be missing: %o after %s', (counts, removal, expected) => {
  const { main, rest } = changeSentence({ ...none, ...counts }, removal)
  expect(`${main} ${rest}`.trim()).toBe(expected)
})

it.each([
  [100, 0, 'compact', null],
  [60, 0, 'compact,delete', 'compaction'],
  [60, 0, null, 'compaction'],
  [60, 0, 'delete', null],
  [100, 5, 'delete', 'retention'],
])(
  'knows what may have removed values, with %i records in 100 offsets, %i deleted, policy %s',
  (records, offsetsDeleted, policy, expected) =>
    expect(detectRemoval({ isDone: true, records, offsetsTotal: 100, offsetsDeleted } as KeysProgress, policy)).toBe(expected),
)
