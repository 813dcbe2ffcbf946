import { expect, it } from 'vitest'
import { isListUnchanged, isStatusUnchanged } from '../../../src-main/api/handlers/skip-unchanged.ts'
import type { ClusterStatus } from '../../../src-main/contract/views/cluster.ts'
import type { TopicListPart } from '../../../src-main/contract/views/topics.ts'

it('counts a newer time as a change only in a status with progress', () => {
  const small = { connection: 'local', reachable: true, asOfMs: 1, memoryBytes: 1 } as ClusterStatus
  const large = { ...small, progress: { groups: 300, unreadGroups: 0, lagAsOfMs: 1, topicsAsOfMs: 1 } }
  expect(isStatusUnchanged({ ...small, asOfMs: 2 }, small)).toBe(true)
  expect(isStatusUnchanged({ ...large, asOfMs: 2 }, large)).toBe(false)
})

it('counts a removal as a change of a list', () => {
  const part: TopicListPart = { asOfMs: 1, changed: [], removed: [], isWhole: true, missing: [], failure: null }
  expect(isListUnchanged({ ...part, asOfMs: 2 }, part)).toBe(true)
  expect(isListUnchanged({ ...part, asOfMs: 2, removed: ['orders'] }, part)).toBe(false)
})
