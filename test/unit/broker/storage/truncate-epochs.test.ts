import { describe, expect, it } from 'vitest'
import { createTestLog, testStorage } from '../../../helpers/fakes/storage-env.ts'

describe('truncation and the epoch cache', () => {
  it('DISK-34: an epoch without records at the log end is removed when the log is truncated to that end', () => {
    const { log } = createTestLog(testStorage())
    log.beginLeaderEpoch(0)
    log.beginLeaderEpoch(3)
    expect(log.latestEpoch).toBe(3)
    log.truncateTo(log.logEndOffset)
    expect(log.latestEpoch).toBeUndefined()
  })
})
